package node

// The notes about addresses that move between nodes, and the report about silent nodes.

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"net"
	"net/netip"
	"slices"
	"strings"

	"heddle.io/cni/internal/conntrack"
	"heddle.io/cni/internal/floating"
	"heddle.io/cni/internal/ovsdb"
	"heddle.io/cni/internal/podport"
)

const (
	// missesOption begins the element of ovn-cms-options from which the controller learns of silent nodes.
	missesOption = "heddle-misses="
	// The controller reads 4096 characters of these options.
	mostMisses = 64
	// The conntrack zones of egress addresses. Routers of Heddle get these last.
	firstZone, zones = 64000, 1000
)

// egress is the source address for the packets that the router sends from one MAC address.
type egress struct {
	MAC     string
	Address netip.Addr
}

func (n *notes) readFloating(text string) error {
	var all []struct {
		Address   netip.Addr
		Nodes     []netip.Addr
		Layer2    bool
		EgressMAC string
		Former    []formerHolder
	}
	if err := json.Unmarshal([]byte(text), &all); err != nil {
		return err
	}
	for _, one := range all {
		if !isPlain(one.Address) || !one.Address.IsGlobalUnicast() {
			return fmt.Errorf("%q is no unicast address", one.Address)
		}
		if one.EgressMAC != "" {
			mac, _ := net.ParseMAC(one.EgressMAC)
			taken := func(e egress) bool { return e.MAC == mac.String() && e.Address.Is4() == one.Address.Is4() }
			if len(mac) != 6 || slices.ContainsFunc(n.egress, taken) {
				return errors.New("its MAC address is invalid, or that of an earlier note")
			}
			n.egress = append(n.egress, egress{mac.String(), one.Address})
		}
		address := floating.Address{Address: one.Address, Nodes: one.Nodes, Layer2: one.Layer2}
		for _, holder := range one.Former {
			if !isPlain(holder.Node) || !isPlain(holder.Gateway) || holder.Gateway.Is4() != one.Address.Is4() {
				return fmt.Errorf("%q cannot have held %v", holder.Gateway, one.Address)
			}
			address.Former = append(address.Former, holder.Node)
		}
		if len(one.Former) != 0 {
			n.formerHolders[one.Address] = one.Former
		}
		n.floating = append(n.floating, address)
	}
	return nil
}

// closure lists pods that must not be masqueraded, because the router lacks the rows of their egress address.
type closure struct {
	Pods         []netip.Prefix
	Destinations []netip.Prefix
}

func (n *notes) readClosure(text string) error {
	var one closure
	if err := json.Unmarshal([]byte(text), &one); err != nil {
		return err
	}
	if len(one.Destinations) == 0 {
		one.Destinations = []netip.Prefix{netip.MustParsePrefix("0.0.0.0/0"), netip.MustParsePrefix("::/0")}
	}
	n.closed = append(n.closed, one)
	return nil
}

func (n *notes) readPeer(text string) error {
	var peer netip.Addr
	err := json.Unmarshal([]byte(text), &peer)
	if err == nil {
		n.peers = append(n.peers, peer)
	}
	return err
}

func (n notes) floatingPlan(uplink netip.Addr) floating.Plan {
	own := n.networks[0]
	return floating.Plan{Self: own.Address.Addr(), Router: own.Gateway, Uplink: uplink, Ring: n.peers, Addresses: n.floating}
}

// Pause is the command pause.
func Pause(arguments []string) error {
	o, err := parseOptions("pause", arguments)
	if err != nil {
		return err
	}
	db, err := ovsdb.Dial(o.socket)
	if err != nil {
		return err
	}
	defer db.Close()
	found, err := db.Transact(ovsdb.Select("Interface", ovsdb.Equal("name", podport.NodeInterface), "name", "external_ids"))
	if err != nil {
		return err
	}
	n, err := parseNotes(nodeNotes(found[0]), nil)
	if err != nil {
		return nil // Such a node holds no address.
	}
	return floating.AnnouncePause(n.floatingPlan(netip.Addr{}))
}

// withMisses puts the silent nodes into ovn-cms-options.
func withMisses(options string, status floating.Status) string {
	if !status.Known {
		return options
	}
	if len(status.Missed) == 0 {
		return withElement(options, missesOption, "")
	}
	var nodes []string
	for _, node := range status.Missed[:min(len(status.Missed), mostMisses)] {
		nodes = append(nodes, node.String())
	}
	return withElement(options, missesOption, missesOption+strings.Join(nodes, ";"))
}

// egressZones gives each address a zone that does not depend on the others. Two addresses may share one.
func egressZones(all []egress) map[string]uint32 {
	byMAC := map[string]uint32{}
	for _, one := range all {
		byMAC[one.MAC] = firstZone + crc32.ChecksumIEEE([]byte(one.MAC))%zones
	}
	return byMAC
}

// flushEgress deletes the connections that have a former egress address as their source.
func flushEgress(before, after []egress) error {
	former := map[netip.Addr]bool{}
	for _, one := range before {
		former[one.Address] = true
	}
	for _, one := range after {
		delete(former, one.Address)
	}
	if len(former) == 0 {
		return nil
	}
	if err := conntrack.Delete(func(e conntrack.Entry) bool { return former[e.Reply.Destination] }); err != nil {
		return fmt.Errorf("cannot flush the connections of former egress addresses from conntrack: %w", err)
	}
	return nil
}
