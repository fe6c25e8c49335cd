package plugin

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"

	"heddle.io/cni/internal/ovsdb"
	"heddle.io/cni/internal/podport"
)

// podNote is the configuration that the controller writes into the external_ids of a pod's interface.
type podNote struct {
	MAC       string
	Addresses []netip.Prefix
	Gateways  []netip.Addr
	Routes    []netip.Prefix // the networks behind the gateways; none for all
	Topology  string         // of a tenant network, which may leave the addresses to the pod
	MTU       int
	Probes    string // the port that a tenant's pod has in the pod network
	Port      string // the port of the pod's VM, which has the real note
	Guest     bool   // whether only a VM's guest gets the IPv4 address, by the controller's DHCP

	mac net.HardwareAddr
}

func hasNote(row ovsdb.Row) bool { return row.Map("external_ids")[podport.NoteKey] != "" }

func isInstalled(row ovsdb.Row) bool {
	return hasNote(row) && row.Map("external_ids")["ovn-installed"] == "true"
}

func parseNote(row ovsdb.Row) (podNote, error) {
	var note podNote
	text := row.Map("external_ids")[podport.NoteKey]
	err := json.Unmarshal([]byte(text), &note)
	if err == nil && note.Port != "" {
		return note, nil
	}
	if err == nil {
		note.mac, err = net.ParseMAC(note.MAC)
	}
	if err == nil && (len(note.Addresses) == 0 && note.Topology == "" || slices.Contains(note.Addresses, netip.Prefix{}) || slices.Contains(note.Gateways, netip.Addr{})) {
		err = errors.New("an address is missing")
	}
	if err != nil {
		return note, fmt.Errorf("the controller wrote the invalid %s %s: %w; run `heddlectl problems`", podport.NoteKey, text, err)
	}
	return note, nil
}

// behind returns the networks that a gateway leads to.
func (n podNote) behind(gateway netip.Addr) []netip.Prefix {
	if len(n.Routes) == 0 {
		return []netip.Prefix{everywhere(gateway)}
	}
	return slices.DeleteFunc(slices.Clone(n.Routes), func(network netip.Prefix) bool { return network.Addr().Is4() != gateway.Is4() })
}

// isForGuest is true for addresses that the pod's interface must lack. KubeVirt would serve them by DHCP too.
func (n podNote) isForGuest(address netip.Addr) bool { return n.Guest && address.Is4() }

func (n podNote) hasIPv6() bool {
	for _, address := range n.Addresses {
		if address.Addr().Is6() {
			return true
		}
	}
	return false
}
