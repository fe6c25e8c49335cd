package wireguard

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"heddle.io/cni/internal/linux"
)

const (
	// Mark is the bit of packets and connections that must leave by the interface. kube-proxy and portmap use others.
	Mark uint32 = 0x1000

	table    = 7200
	priority = 72
	protocol = unix.RTPROT_KERNEL // systemd-networkd deletes other rules and routes when it starts
)

// Divert sends tunnels and marked packets to a routing table that discards them while it has no route to the interface.
func Divert(p Plan) error {
	if err := addRoutes(p, netlink.Route{Type: unix.RTN_BLACKHOLE, Priority: 2}); err != nil {
		return err
	}
	for family := range p.families() {
		if err := setRules(family, rules(family, p.TunnelPorts)); err != nil {
			return fmt.Errorf("cannot add the routing rules for %s: %w", name, err)
		}
	}
	return nil
}

// families returns the default route's destination for each IP version of the node.
func (p Plan) families() map[int]netip.Prefix {
	all := map[int]netip.Prefix{}
	for _, address := range append([]netip.Addr{p.Tunnel}, p.Addresses...) {
		family := unix.AF_INET6
		if address.Is4() {
			family = unix.AF_INET
		}
		all[family] = netip.PrefixFrom(address, 0).Masked()
	}
	return all
}

func rules(family int, tunnelPorts []uint16) []netlink.Rule {
	plain := *netlink.NewRule()
	plain.Family, plain.Priority, plain.Table, plain.Protocol = family, priority, table, protocol
	marked := plain
	marked.Mark, marked.Mask = Mark, new(Mark)
	// With src_valid_mark, which wg-quick sets, rp_filter looks up the way back of a marked packet with its mark.
	back := marked
	back.Priority, back.IifName, back.Table = priority-1, name, unix.RT_TABLE_MAIN
	all := []netlink.Rule{back, marked}
	for _, port := range tunnelPorts {
		tunnel := plain
		tunnel.IifName, tunnel.IPProto, tunnel.Dport = "lo", unix.IPPROTO_UDP, netlink.NewRulePortRange(port, port)
		all = append(all, tunnel)
	}
	return all
}

func setRules(family int, wanted []netlink.Rule) error {
	present, err := netlink.RuleList(family)
	if err != nil {
		return err
	}
	present = slices.DeleteFunc(present, func(rule netlink.Rule) bool { return rule.Table != table && rule.IifName != name })
	has := func(all []netlink.Rule, a netlink.Rule) bool {
		return slices.ContainsFunc(all, func(b netlink.Rule) bool {
			return a.Protocol == b.Protocol && a.IifName == b.IifName && fmt.Sprint(a.Dport) == fmt.Sprint(b.Dport)
		})
	}
	for _, rule := range wanted {
		if !has(present, rule) {
			err = errors.Join(err, netlink.RuleAdd(&rule))
		}
	}
	for _, rule := range present {
		if !has(wanted, rule) {
			rule.Family = family
			err = errors.Join(err, netlink.RuleDel(&rule))
		}
	}
	return err
}

// addRoutes adds a default route for each IP version, unless it exists.
func addRoutes(p Plan, route netlink.Route) error {
	for family, everywhere := range p.families() {
		route.Table, route.Protocol, route.Dst = table, protocol, linux.IPNet(everywhere)
		present, err := netlink.RouteListFiltered(family, &route, netlink.RT_FILTER_TABLE|netlink.RT_FILTER_PROTOCOL)
		if err == nil && !slices.ContainsFunc(present, func(one netlink.Route) bool { return one.Priority == route.Priority }) {
			err = netlink.RouteReplace(&route)
		}
		if err != nil {
			return fmt.Errorf("cannot add the route to %v in table %d: %w", everywhere, table, err)
		}
	}
	return nil
}

// removeRouting touches no rules on a node that was never encrypted, because its kernel may have none.
func removeRouting() error {
	own := &netlink.Route{Table: table, Type: unix.RTN_BLACKHOLE}
	routes, err := netlink.RouteListFiltered(netlink.FAMILY_ALL, own, netlink.RT_FILTER_TABLE|netlink.RT_FILTER_TYPE)
	for _, route := range routes {
		if err := setRules(route.Family, nil); err != nil {
			return fmt.Errorf("cannot delete the routing rules for %s: %w", name, err)
		}
		err = errors.Join(err, netlink.RouteDel(&route))
	}
	return err
}
