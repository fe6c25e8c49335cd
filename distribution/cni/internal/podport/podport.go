// Package podport names, finds and removes the ports of pods in Open vSwitch.
//
// A port's veth pair is created before its rows and deleted after them. So rows without an interface are always stale.
package podport

import (
	"cmp"
	"crypto/sha256"
	"fmt"

	"heddle.io/cni/internal/linux"
	"heddle.io/cni/internal/ovsdb"
)

const (
	// Prefix begins the name of each pod's interface on the node.
	Prefix = "hdl-"
	// FirstInterface is the name that runtimes give to a pod's first interface.
	FirstInterface = "eth0"
	// NodeInterface connects the node itself with its pods. The controller creates it.
	NodeInterface = "heddle0"
	// EncryptedInterface is the node's WireGuard interface. Clear text is blocked before it is created.
	EncryptedInterface = "heddle-wg"
)

// Keys of Interface.external_ids.
const (
	Mark         = "heddle-cni" // also marks the node's other rows; the value names the kind of row
	NetworkKey   = "heddle-cni:network"
	ContainerKey = "heddle-cni:container"
	InterfaceKey = "heddle-cni:interface"
	NoteKey      = "heddle-host:pod" // the controller's configuration of the pod
)

// Name returns the name of an attachment's port and interface on the node. Each sandbox of a pod has another one.
func Name(container, containerInterface string) string {
	return fmt.Sprintf("%s%x", Prefix, sha256.Sum256([]byte(container+"/"+containerInterface)))[:15]
}

// LogicalPort returns the name that the controller gives to a pod's port.
func LogicalPort(namespace, pod string) string {
	name := namespace + "/" + pod
	if len(name) <= 255 {
		return name
	}
	return fmt.Sprintf("%s~%x", name[:190], sha256.Sum256([]byte(name)))
}

// Bridge returns the name of the integration bridge, given Open_vSwitch.external_ids.
func Bridge(settings map[string]string) string {
	if name := settings["ovn-bridge"]; name != "" {
		return name
	}
	return "br-int"
}

// Select reads the names and external_ids of the pods' interfaces that have all of these external_ids.
func Select(marks map[string]string) ovsdb.Operation {
	all := map[string]string{Mark: "pod"}
	for key, value := range marks {
		all[key] = value
	}
	return ovsdb.Select("Interface", ovsdb.Marked(all), "name", "external_ids")
}

// Remove removes ports with their veth pairs and connections, as far as they exist.
func Remove(db *ovsdb.Client, names ...string) error {
	ended, err := endingAddresses(db, names)
	for _, name := range names {
		err = cmp.Or(err, RemoveRows(db, name), linux.DeleteLink(name))
	}
	return cmp.Or(err, forgetConnections(ended))
}

// RemoveStale removes the ports whose veth pairs are gone, as after a reboot, and returns their names.
func RemoveStale(db *ovsdb.Client) ([]string, error) {
	found, err := db.Transact(Select(nil))
	if err != nil {
		return nil, err
	}
	var stale []string
	for _, row := range found[0] {
		link, err := linux.Link(row.String("name"))
		if err != nil {
			return nil, err
		}
		if link == nil {
			stale = append(stale, row.String("name"))
		}
	}
	return stale, Remove(db, stale...)
}

// RemoveRows removes a port from its bridge, if it exists.
func RemoveRows(db *ovsdb.Client, name string) error {
	found, err := db.Transact(ovsdb.Select("Port", ovsdb.Equal("name", name), "_uuid"))
	if err == nil && len(found[0]) != 0 {
		_, err = db.Transact(ovsdb.Remove("Bridge", ovsdb.All, "ports", ovsdb.UUID(found[0][0].UUID())))
	}
	return err
}
