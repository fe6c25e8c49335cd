package node

// A node's long datagram may not fit the interface of the pod that another node forwards it to. Linux has one path MTU for each
// destination, so the ICMP error would lower the MTU of the tunnel between both nodes, and all their pods would lose full-size
// packets. A node therefore hides these errors from Linux, and obeys them itself for UDP alone: for ten minutes, it marks the
// datagrams to that node with the same source port or destination port, and a routing table with a lower MTU has them fragmented.
// One port is a server's, so the next client gains too. TCP has a segment size that fits.
//
// Rules cannot see whether a socket allows fragments. If it does not, Linux drops the marked datagram and sends an error to
// itself. That exempts the source port, whose datagrams may also be for programs of the other node.

import (
	"errors"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"text/template"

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

// pathsTable is never replaced, because its sets have what the node has learned.
const pathsTable = "heddle_paths"

// pathMTUSets also removes the former rules.
const pathMTUSets = `table %[1]s ` + pathsTable + ` {
	set narrow_senders { typeof %[1]s daddr . @th,224,16; flags dynamic, timeout; timeout 10m; }
	set narrow_receivers { typeof %[1]s daddr . @th,224,16; flags dynamic, timeout; timeout 10m; }
	set whole_senders { typeof @th,224,16; flags dynamic, timeout; timeout 10m; }
	chain error_about_node { }
	chain hide_errors { type filter hook input priority -20; }
	chain long_datagram { }
	chain mark_long_datagrams { type route hook output priority -70; }
}
flush table %[1]s ` + pathsTable + `
`

// pathMTURules lets the errors of the underlay's routers pass.
var pathMTURules = template.Must(template.New("paths").Parse(`table {{.IP}} ` + pathsTable + ` {
	chain error_about_node {
		iifname "` + podport.NodeInterface + `" drop
		iifname "lo" {{.QuotedProtocol}} 17 update @whole_senders { {{.QuotedSourcePort}} }
		iifname "lo" drop
		{{.IP}} saddr != { {{.Addresses}} } return
		{{.QuotedProtocol}} 17 update @narrow_senders { {{.IP}} saddr . {{.QuotedSourcePort}} }
		{{.QuotedProtocol}} 17 update @narrow_receivers { {{.IP}} saddr . {{.QuotedDestinationPort}} }
		drop
	}
	chain hide_errors {
		{{.TooLong}} {{.QuotedDestination}} { {{.Numbers}} } jump error_about_node
	}
	chain long_datagram {
		{{.SourcePort}} @whole_senders return
		{{.IP}} daddr . {{.SourcePort}} @narrow_senders meta mark set {{.NarrowMark}}
		{{.IP}} daddr . {{.DestinationPort}} @narrow_receivers meta mark set {{.NarrowMark}}
	}
	chain mark_long_datagrams {
		meta length > {{.MTU}} udp dport != { {{.TunnelPorts}} } meta mark {{.Mark}} jump long_datagram
	}
}
`))

// pathValues holds the values for pathMTURules.
type pathValues struct {
	IP, TooLong string
	// Offsets in a datagram. nft would not compare `udp sport` with the untyped ports that an error quotes.
	SourcePort, DestinationPort                                                string
	QuotedProtocol, QuotedDestination, QuotedSourcePort, QuotedDestinationPort string
	Addresses, Numbers, TunnelPorts                                            string
	MTU                                                                        int
	Mark, NarrowMark                                                           uint32
}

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

// writeRules writes the table for the IP version of an address.
func (p nodePaths) writeRules(script io.Writer, like netip.Addr, tunnelPorts []uint16) error {
	v := pathValues{
		IP: "ip", TooLong: "icmp type destination-unreachable icmp code frag-needed", SourcePort: "@nh,160,16", DestinationPort: "@nh,176,16",
		QuotedProtocol: "@th,136,8", QuotedDestination: "@th,192,32", QuotedSourcePort: "@th,224,16", QuotedDestinationPort: "@th,240,16",
	}
	if like.Is6() {
		v = pathValues{
			IP: "ip6", TooLong: "icmpv6 type packet-too-big", SourcePort: "@nh,320,16", DestinationPort: "@nh,336,16",
			QuotedProtocol: "@th,112,8", QuotedDestination: "@th,256,128", QuotedSourcePort: "@th,384,16", QuotedDestinationPort: "@th,400,16",
		}
	}
	var addresses, numbers []string
	for _, node := range p.addresses {
		if node.Is4() == like.Is4() {
			addresses, numbers = append(addresses, node.String()), append(numbers, fmt.Sprintf("%#x", node.AsSlice()))
		}
	}
	if _, err := fmt.Fprintf(script, pathMTUSets, v.IP); err != nil || len(addresses) == 0 || p.mtu == 0 {
		return err
	}
	v.Addresses, v.Numbers, v.TunnelPorts = strings.Join(addresses, ", "), strings.Join(numbers, ", "), listed(tunnelPorts)
	v.MTU, v.Mark, v.NarrowMark = p.mtu, p.mark, p.mark|narrowMark
	return pathMTURules.Execute(script, v)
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
