package plugin

import (
	"net"
	"time"

	"github.com/containernetworking/cni/pkg/types"

	"heddle.io/cni/internal/linux"
	"heddle.io/cni/internal/ovsdb"
	"heddle.io/cni/internal/podport"
)

// addition connects one veth pair. It reads a fixed number of rows, and none of the notes on the node's interface.
type addition struct {
	*request
	db       *ovsdb.Client
	pod      map[string]string
	pair     *veth
	deadline time.Time
}

func add(r *request) (any, error) {
	pod, err := r.pod()
	if err != nil {
		return nil, err
	}
	if r.Encrypted { // After a reboot, Open vSwitch may have its tunnels earlier.
		if link, _ := linux.Link(podport.EncryptedInterface); link == nil || link.Attrs().Flags&net.FlagUp == 0 {
			return nil, failure(types.ErrTryAgainLater, "this node does not encrypt yet; read the log of `heddle-cni node`")
		}
	}
	namespace, err := r.namespace()
	if err != nil {
		return nil, err
	}
	defer namespace.Close()
	pair := &veth{outer: r.nodeInterface(), inner: r.containerInterface, namespace: namespace}
	if err := pair.refuseExisting(); err != nil {
		return nil, err
	}
	db, err := ovsdb.Dial(r.Socket)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	a := addition{r, db, pod, pair, time.Now().Add(time.Duration(r.Timeout * float64(time.Second)))}
	node, err := readNode(db)
	if err != nil {
		return nil, err
	}
	pair.mtu, pair.userspace = node.mtu, node.userspace
	pairs := []*veth{pair}
	probes, err := a.connect(node.bridge)
	if err == nil && probes != "" {
		// Runtimes take the first addresses for the pod's.
		pairs = []*veth{{outer: r.probeInterface(), inner: r.containerInterface, forProbes: true, namespace: namespace, mtu: node.mtu, userspace: node.userspace}, pair}
		err = a.connectAnother(pairs[0], probes, node.bridge)
	}
	if err != nil {
		_ = podport.Remove(db, r.nodeInterface(), r.probeInterface()) // The first error names the cause, and the runtime calls DEL too.
		return nil, err
	}
	return newResult(r, pairs), nil
}

func (a addition) connectAnother(pair *veth, port, bridge string) (err error) {
	if a.db, err = ovsdb.Dial(a.Socket); err != nil { // Each connection monitors one interface.
		return err
	}
	defer a.db.Close()
	a.pair, a.pod = pair, map[string]string{"iface-id": port, "iface-id-ver": a.pod["iface-id-ver"]}
	_, err = a.connect(bridge)
	return err
}

// removeFormer removes the interfaces of the pod's former sandboxes. Those of other pods with the same name stay, because
// the controller tells them apart, and they may belong to this pod's successor.
func (a addition) removeFormer(port map[string]string) error {
	found, err := a.db.Transact(podport.Select(port))
	if err != nil {
		return err
	}
	var former []string
	for _, row := range found[0] {
		marks := row.Map("external_ids")
		if other := marks[podport.InterfaceKey]; marks[podport.ContainerKey] == a.container && other != a.containerInterface {
			return failure(errConflict, "pod %s already has the interface %s in Heddle, and can have only one without \"switch\" in its configuration", a.pod["iface-id"], other)
		}
		former = append(former, row.String("name"))
	}
	return podport.Remove(a.db, former...)
}

// connect returns the port for probes, if the pod needs one.
func (a addition) connect(bridge string) (probes string, err error) {
	if err := a.removeFormer(a.pod); err != nil {
		return "", err
	}
	if err := a.pair.create(); err != nil {
		return "", err
	}
	name := a.pair.outer
	marks := map[string]string{
		podport.Mark: "pod", podport.NetworkKey: a.Network, podport.ContainerKey: a.container, podport.InterfaceKey: a.containerInterface,
	}
	for key, value := range a.pod {
		marks[key] = value
	}
	if _, err := a.db.Transact(
		ovsdb.Insert("Interface", "interface", ovsdb.Columns{"name": name, "external_ids": ovsdb.Map(marks)}),
		ovsdb.Insert("Port", "port", ovsdb.Columns{"name": name, "interfaces": ovsdb.Inserted("interface")}),
		ovsdb.Add("Bridge", ovsdb.Equal("name", bridge), "ports", ovsdb.Inserted("port")),
	); err != nil {
		return "", err
	}
	watch := ovsdb.Watch{Columns: []string{"external_ids", "ofport", "error"}, Where: []ovsdb.Condition{ovsdb.Equal("name", name)}}
	if err := a.db.Monitor(map[string]ovsdb.Watch{"Interface": watch}); err != nil {
		return "", err
	}
	row, note, err := a.awaitNote("")
	probes = note.Probes
	if err == nil && note.Port != "" {
		row, note, err = a.follow(note.Port, row)
	}
	if err == nil && probes != "" {
		err = a.pair.rename(tenantInterface)
	}
	// The connections of a VM outlast its pod, and other networks may have the addresses of the pod network.
	if err == nil && a.Switch+a.Tenant+note.Topology == "" && !note.Guest {
		err = podport.RecordAddresses(a.db, name, note.Addresses)
	}
	if err == nil { // while the controller installs the flows
		err = a.pair.configure(note)
	}
	if err != nil {
		return "", err
	}
	last, err := a.await(isInstalled)
	if err == nil && last.Map("external_ids")[podport.NoteKey] != row.Map("external_ids")[podport.NoteKey] {
		err = failure(types.ErrTryAgainLater, "the addresses of pod %s changed during its start; kubelet will try again", a.pod["iface-id"])
	}
	return probes, err
}

// follow makes the interface claim the port of the pod's VM.
func (a addition) follow(port string, row ovsdb.Row) (ovsdb.Row, podNote, error) {
	claim, own := map[string]string{"iface-id": port}, ovsdb.Equal("name", a.pair.outer)
	first := row.Map("external_ids")[podport.NoteKey]
	err := a.removeFormer(claim)
	if err == nil {
		_, err = a.db.Transact(
			ovsdb.Remove("Interface", own, "external_ids", ovsdb.Set("iface-id", "ovn-installed")),
			ovsdb.Add("Interface", own, "external_ids", ovsdb.Map(claim)))
	}
	if err != nil {
		return nil, podNote{}, err
	}
	return a.awaitNote(first)
}

func (a addition) awaitNote(outdated string) (ovsdb.Row, podNote, error) {
	row, err := a.await(func(row ovsdb.Row) bool { return hasNote(row) && row.Map("external_ids")[podport.NoteKey] != outdated })
	if err != nil {
		return nil, podNote{}, err
	}
	note, err := parseNote(row)
	return row, note, err
}

func (a addition) await(done func(ovsdb.Row) bool) (ovsdb.Row, error) {
	for {
		rows := a.db.Rows("Interface")
		switch {
		case len(rows) == 0:
			return nil, failure(types.ErrTryAgainLater, "another program removed the port %s from Open vSwitch; kubelet will try again", a.pair.outer)
		case done(rows[0]):
			return rows[0], nil
		case time.Now().After(a.deadline):
			return nil, a.missingStep(rows[0])
		}
		if err := a.db.Await(nil, time.Until(a.deadline)); err != nil {
			return nil, err
		}
	}
}

// missingStep explains why the controller has not finished.
func (a addition) missingStep(row ovsdb.Row) error {
	connected, err := a.db.Transact(ovsdb.Select("Manager", ovsdb.Equal("is_connected", true), "target"))
	if err != nil {
		return err
	}
	cause := "the controller has not installed its flows; run `heddlectl problems`, and check that this node reaches the controller's OpenFlow port"
	switch {
	case row.String("error") != "":
		cause = "Open vSwitch cannot open its interface: " + row.String("error") + "; see the log of ovs-vswitchd"
	case len(connected[0]) == 0:
		cause = "no controller is connected to this node; check that Heddle's controller runs, and that `ovs-vsctl show` names its address"
	case row.Int("ofport") <= 0:
		cause = "ovs-vswitchd has not added its interface; check that it runs on this node"
	case !hasNote(row):
		cause = "the controller does not know this pod (UID " + a.pod["iface-id-ver"] + "); see the pod's events and `heddlectl problems`," +
			" and check that the controller reaches the API server"
	}
	return failure(types.ErrTryAgainLater, "pod %s has no network after %v s: %s", a.pod["iface-id"], a.Timeout, cause)
}
