package node

// The set-up of a node on which another program is the pod network.

import (
	"errors"
	"fmt"
	"time"

	"github.com/vishvananda/netlink"

	"heddle.io/cni/internal/linux"
	"heddle.io/cni/internal/ovsdb"
	"heddle.io/cni/internal/podport"
)

// secondaryRules has the two protections of rules.nft that still apply: against the packets of pods that the userspace datapath
// passes to the node, and against tunnel packets of pods, which masquerading would make look genuine.
const secondaryRules = `table %[1]s heddle {
	set tunnel_ports { type inet_service; elements = { %[3]s }; }
	chain check_interface { type filter hook prerouting priority -310; iifname "%[2]s*" drop; }
	chain check_forwarded { type filter hook forward priority -10; udp dport @tunnel_ports drop; }
}
`

func (d *daemon) applySecondary(db *ovsdb.Client, tunnelPorts []uint16) error {
	script := deleteTables
	for _, version := range []string{"ip", "ip6"} {
		script += fmt.Sprintf(secondaryRules, version, podport.Prefix, listed(tunnelPorts))
	}
	if script != d.firewall.script || time.Since(d.inspected) >= inspectionInterval {
		_, rulesErr := nft(script+"list set ip heddle tunnel_ports\n", "-f", "-") // See rules for the listing.
		if _, err := podport.RemoveStale(db); first(rulesErr, err) != nil {
			return first(rulesErr, err)
		}
		d.firewall.script, d.inspected = script, time.Now()
	}
	link, err := linux.Link(podport.NodeInterface)
	if link == nil {
		return first(err, errors.New("waiting for the controller to configure this node; check that it runs"))
	}
	return first(setRoutes(link, notes{}), setAddresses(link, notes{}), netlink.LinkSetUp(link))
}
