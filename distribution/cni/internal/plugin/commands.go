package plugin

import (
	"encoding/json"
	"errors"

	"github.com/containernetworking/cni/pkg/types"

	"heddle.io/cni/internal/linux"
	"heddle.io/cni/internal/ovsdb"
	"heddle.io/cni/internal/podport"
)

// del succeeds without Open vSwitch too, so that pods can always end. `heddle-cni node` removes the rows later.
func del(r *request) (any, error) {
	db, err := ovsdb.Dial(r.Socket)
	if err == nil {
		defer db.Close()
		err = podport.Remove(db, r.nodeInterface(), r.probeInterface())
	}
	if errors.Is(err, ovsdb.ErrUnavailable) {
		err = errors.Join(linux.DeleteLink(r.nodeInterface()), linux.DeleteLink(r.probeInterface()))
	}
	return nil, err
}

func check(r *request) (any, error) {
	if r.Previous == nil {
		return nil, failure(types.ErrInvalidNetworkConfig, "CHECK needs prevResult")
	}
	namespace, err := r.namespace()
	if err != nil {
		return nil, err
	}
	defer namespace.Close()
	db, err := ovsdb.Dial(r.Socket)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	found, err := db.Transact(ovsdb.Select("Interface", ovsdb.Equal("name", r.nodeInterface()), "external_ids"))
	switch {
	case err != nil:
		return nil, err
	case len(found[0]) == 0:
		return nil, differs("Open vSwitch has no port %s", r.nodeInterface())
	case !isInstalled(found[0][0]):
		return nil, failure(errCheck, "the flows of port %s are not installed; run `heddlectl problems`", r.nodeInterface())
	}
	note, err := parseNote(found[0][0])
	if err != nil {
		return nil, err
	}
	pair := veth{inner: r.containerInterface, namespace: namespace}
	if probes, _ := linux.Link(r.probeInterface()); probes != nil {
		pair.inner = tenantInterface
	}
	return nil, pair.compare(note, r.Previous)
}

// collect is GC: it removes the network's ports that the runtime does not list.
func collect(r *request) (any, error) {
	var listed []struct{ ContainerID, IfName string }
	if err := json.Unmarshal(r.Attachments, &listed); err != nil {
		return nil, failure(types.ErrInvalidNetworkConfig, "GC needs the list cni.dev/valid-attachments")
	}
	valid := map[string]bool{}
	for _, one := range listed {
		a := attachment{one.ContainerID, one.IfName}
		valid[a.nodeInterface()], valid[a.probeInterface()] = true, true
	}
	db, err := ovsdb.Dial(r.Socket)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	found, err := db.Transact(podport.Select(map[string]string{podport.NetworkKey: r.Network}))
	if err != nil {
		return nil, err
	}
	var stale []string
	for _, row := range found[0] {
		if !valid[row.String("name")] {
			stale = append(stale, row.String("name"))
		}
	}
	return nil, podport.Remove(db, stale...)
}

// status ignores the controller. An error makes the node NotReady, so a controller's outage would evict all pods, although
// they keep their network.
func status(r *request) (any, error) {
	db, err := ovsdb.Dial(r.Socket)
	if err == nil {
		defer db.Close()
		_, err = readNode(db)
	}
	if err != nil {
		return nil, failure(errNotAvailable, "%s", coded(err).Msg)
	}
	return nil, nil
}

// node holds the settings of the node that its pods need.
type node struct {
	bridge    string
	userspace bool
	mtu       int
}

func readNode(db *ovsdb.Client) (node, error) {
	found, err := db.Transact(
		ovsdb.Select("Open_vSwitch", ovsdb.All, "external_ids"),
		ovsdb.Select("Bridge", ovsdb.All, "name", "datapath_type"),
		ovsdb.Select("Interface", ovsdb.Equal("name", podport.NodeInterface), "mtu_request"))
	if err != nil {
		return node{}, err
	}
	roots, bridges, interfaces := found[0], found[1], found[2]
	for _, bridge := range bridges {
		name := bridge.String("name")
		if len(interfaces) == 1 && interfaces[0].Int("mtu_request") > 0 && name == podport.Bridge(roots[0].Map("external_ids")) {
			return node{name, bridge.String("datapath_type") == "netdev", interfaces[0].Int("mtu_request")}, nil
		}
	}
	return node{}, failure(types.ErrTryAgainLater,
		"the controller has not created the interface %s on this node; see the log of `heddle-cni node`, and run `heddlectl problems`", podport.NodeInterface)
}
