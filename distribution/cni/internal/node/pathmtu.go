package node

// A node's long datagram may not fit the interface of the pod that another node forwards it to. Linux has one path MTU for each
// destination, so the ICMP error would lower the MTU of the tunnel between both nodes, and all their pods would lose full-size
// packets. A node therefore hides these errors from Linux, and obeys them itself for UDP alone: for ten minutes, it marks such
// datagrams, and a routing table with a lower MTU has them fragmented. TCP has a segment size that fits.

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"heddle.io/cni/internal/linux"
	"heddle.io/cni/internal/ovsdb"
	"heddle.io/cni/internal/podport"
	"heddle.io/cni/internal/wireguard"
)

const (
	narrowTable = 7201
	// narrowPriority comes before the rules of WireGuard's table.
	narrowPriority = 70
	// narrowMark is compared as a whole, and is given only to packets without another program's mark.
	narrowMark uint32 = 0x48000800
)

// pathMTURules lets the errors of the underlay's routers pass.
const pathMTURules = `table %[1]s heddle {
	set node_addresses { type %[2]s; elements = { %[3]s }; }
	set narrow_nodes { type %[2]s; flags dynamic, timeout; timeout 10m; }
	chain error_about_node {
		iifname "%[4]s" drop
		%[1]s saddr @node_addresses update @narrow_nodes { %[1]s saddr }
		%[1]s saddr @node_addresses drop
	}
	chain hide_errors {
		type filter hook input priority -20
		%[5]s { %[6]s } jump error_about_node
	}
	chain mark_long_datagrams {
		type route hook output priority -70
		meta length > %[7]d udp dport != @tunnel_ports %[1]s daddr @narrow_nodes meta mark %[8]d meta mark set %[9]d
	}
}
`

// nodePaths describes the ways to the other nodes.
type nodePaths struct {
	addresses []netip.Addr // of all Nodes and tunnels, sorted
	mtu       int          // of pods; 0 while the node's interface is missing
	mark      uint32       // that the replies to other nodes' pods have
}

func newNodePaths(db *ovsdb.Client, n notes, o options) (nodePaths, error) {
	var texts []string
	for _, row := range db.Rows(rootTable) {
		texts = strings.Split(row.Map("external_ids")["ovn-encap-ip"], ",")
	}
	for _, row := range db.Rows("Interface") {
		texts = append(texts, row.Map("options")["remote_ip"])
	}
	p := nodePaths{addresses: slices.Clone(n.nodeAddresses)}
	for _, text := range texts {
		if address, _ := netip.ParseAddr(strings.TrimSpace(text)); isPlain(address) {
			p.addresses = append(p.addresses, address)
		}
	}
	slices.SortFunc(p.addresses, netip.Addr.Compare)
	p.addresses = slices.Compact(p.addresses)
	if o.encrypt {
		p.mark = wireguard.Mark
	}
	link, err := linux.Link(podport.NodeInterface)
	if link != nil {
		p.mtu = link.Attrs().MTU
	}
	return p, err
}

func (p nodePaths) equal(other nodePaths) bool {
	return p.mtu == other.mtu && slices.Equal(p.addresses, other.addresses)
}

// rules returns a part of the table for the IP version of an address.
func (p nodePaths) rules(like netip.Addr) string {
	// The offsets are those of the destination in the quoted packet.
	kind, tooLong := "ipv4_addr", "icmp type destination-unreachable icmp code frag-needed @th,192,32"
	if like.Is6() {
		kind, tooLong = "ipv6_addr", "icmpv6 type packet-too-big @th,256,128"
	}
	var addresses, numbers []string
	for _, node := range p.addresses {
		if node.Is4() == like.Is4() {
			addresses, numbers = append(addresses, node.String()), append(numbers, fmt.Sprintf("%#x", node.AsSlice()))
		}
	}
	if len(addresses) == 0 || p.mtu == 0 {
		return ""
	}
	return fmt.Sprintf(pathMTURules, family(like), kind, strings.Join(addresses, ", "), podport.NodeInterface,
		tooLong, strings.Join(numbers, ", "), p.mtu, p.mark, p.mark|narrowMark)
}

// setRoutes makes the table a copy of the present routes to the nodes. Without addresses, it removes the table.
func (p nodePaths) setRoutes() error {
	missing := map[netip.Addr]netlink.Route{}
	families := map[int]bool{}
	for _, node := range p.addresses {
		found, _ := netlink.RouteGetWithOptions(node.AsSlice(), &netlink.RouteGetOptions{Mark: p.mark}) // It may be unreachable.
		if len(found) == 0 || found[0].Type != unix.RTN_UNICAST || p.mtu == 0 {
			continue
		}
		route := netlink.Route{
			Table: narrowTable, Protocol: routeProtocol, Dst: linux.IPNet(netip.PrefixFrom(node, node.BitLen())),
			LinkIndex: found[0].LinkIndex, Gw: found[0].Gw, Via: found[0].Via, MTU: p.mtu,
		}
		if route.Gw != nil || route.Via != nil {
			route.SetFlag(netlink.FLAG_ONLINK)
		}
		missing[node], families[found[0].Family] = route, true
	}
	present, err := netlink.RouteListFiltered(netlink.FAMILY_ALL, &netlink.Route{Table: narrowTable}, netlink.RT_FILTER_TABLE)
	way := func(route netlink.Route) string { return fmt.Sprint(route.LinkIndex, route.Gw, route.Via, route.MTU) }
	for _, route := range present {
		node := linux.Prefix(route.Dst).Addr()
		if wanted, kept := missing[node]; !kept {
			err = errors.Join(err, netlink.RouteDel(&netlink.Route{Table: narrowTable, Dst: route.Dst}))
		} else if way(wanted) == way(route) {
			delete(missing, node)
		}
	}
	for _, route := range missing {
		err = first(err, netlink.RouteReplace(&route))
	}
	if err = first(err, p.setRule(unix.AF_INET, families), p.setRule(unix.AF_INET6, families)); err != nil {
		return fmt.Errorf("cannot set the routing table %d, so long datagrams of this node may not reach the pods of other nodes: %w", narrowTable, err)
	}
	return nil
}

func (p nodePaths) setRule(family int, needed map[int]bool) error {
	wanted := netlink.NewRule()
	wanted.Family, wanted.Priority, wanted.Table, wanted.Mark = family, narrowPriority, narrowTable, p.mark|narrowMark
	present, err := netlink.RuleListFiltered(family, wanted, netlink.RT_FILTER_TABLE)
	if err != nil && !needed[family] {
		return nil // The kernel may lack rules, or IPv6.
	}
	missing := needed[family]
	for _, rule := range present {
		if rule.Family = family; missing && rule.Mark == wanted.Mark {
			missing = false
		} else {
			err = first(err, netlink.RuleDel(&rule))
		}
	}
	if missing {
		err = first(err, netlink.RuleAdd(wanted))
	}
	return err
}
