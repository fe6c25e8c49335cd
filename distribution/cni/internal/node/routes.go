package node

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"

	"github.com/vishvananda/netlink"

	"heddle.io/cni/internal/linux"
	"heddle.io/cni/internal/podport"
)

// routeProtocol marks this program's routes (`ip route show proto 72`); the number is not assigned.
const routeProtocol = 72

// loopbackRouting lets the node's translated connections to 127.0.0.1 pass its interface.
const loopbackRouting = "ipv4/conf/" + podport.NodeInterface + "/route_localnet"

// configureInterface gives the node's interface its addresses and routes. It changes only what differs.
func configureInterface(n notes) error {
	link, err := linux.Link(podport.NodeInterface)
	if link == nil {
		return first(err, errors.New("the interface "+podport.NodeInterface+" does not exist; check that ovs-vswitchd runs"))
	}
	if err := setSysctls(n); err != nil {
		return err
	}
	if link.Attrs().Flags&net.FlagUp == 0 {
		if err := netlink.LinkSetUp(link); err != nil {
			return err
		}
	}
	if err := setAddresses(link, n); err != nil {
		return err
	}
	return setRoutes(link, n)
}

func setSysctls(n notes) error {
	_, ipv4 := n.network(netip.IPv4Unspecified())
	_, ipv6 := n.network(netip.IPv6Unspecified())
	err := linux.ConfigureIPv6(podport.NodeInterface, ipv6)
	if ipv4 {
		own := "ipv4/conf/" + podport.NodeInterface
		err = first(err, linux.SetSysctl("ipv4/ip_forward", "1"),
			// The node's ICMP errors about its own connections to services return through the interface.
			linux.SetSysctl(own+"/accept_local", "1"),
			linux.SetSysctl(loopbackRouting, "1"),
			// Redirects would use up the rate of ICMP errors. Other interfaces keep their own setting.
			linux.SetSysctl(own+"/send_redirects", "0"), linux.SetSysctl("ipv4/conf/all/send_redirects", "0"))
	}
	if ipv6 && linux.Sysctl("ipv6/conf/all/forwarding") == "0" {
		// With forwarding and accept_ra=1, Linux would drop the default route that the node has from its router.
		interfaces, _ := os.ReadDir("/proc/sys/net/ipv6/conf")
		for _, one := range interfaces {
			folder := "ipv6/conf/" + one.Name()
			if one.Name() != "default" && one.Name() != "all" && linux.Sysctl(folder+"/accept_ra")+linux.Sysctl(folder+"/forwarding") == "10" {
				err = first(err, linux.SetSysctl(folder+"/accept_ra", "2"))
			}
		}
		if err == nil {
			err = linux.SetSysctl("ipv6/conf/all/forwarding", "1")
		}
	}
	return err
}

func setAddresses(link netlink.Link, n notes) error {
	present, err := linux.Addresses(link)
	if err != nil {
		return err
	}
	missing := map[netip.Prefix]bool{}
	for _, one := range n.networks {
		missing[one.Address] = true
	}
	for _, address := range present {
		if !missing[address] {
			err = first(err, netlink.AddrDel(link, &netlink.Addr{IPNet: linux.IPNet(address)}))
		}
		delete(missing, address)
	}
	for address := range missing {
		err = first(err, linux.AddAddress(link, address))
	}
	return err
}

func setRoutes(link netlink.Link, n notes) error {
	missing := map[netip.Prefix]netip.Addr{}
	for _, networks := range [][]netip.Prefix{n.pods, n.services} {
		for _, target := range networks {
			if own, ok := n.network(target.Addr()); ok && target != own.Address.Masked() {
				missing[target] = own.Gateway
			}
		}
	}
	for _, own := range n.networks {
		for _, source := range []netip.Addr{own.OwnSource, own.ClientSource} {
			missing[netip.PrefixFrom(source, source.BitLen())] = own.Gateway
		}
	}
	index := link.Attrs().Index
	present, err := netlink.RouteListFiltered(netlink.FAMILY_ALL, &netlink.Route{LinkIndex: index, Protocol: routeProtocol},
		netlink.RT_FILTER_OIF|netlink.RT_FILTER_PROTOCOL)
	if err != nil {
		return err
	}
	for i, route := range present {
		if target := linux.Prefix(route.Dst); missing[target] == linux.Addr(route.Gw) {
			delete(missing, target)
		} else {
			err = first(err, netlink.RouteDel(&present[i]))
		}
	}
	for target, gateway := range missing {
		route := netlink.Route{LinkIndex: index, Protocol: routeProtocol, Dst: linux.IPNet(target), Gw: gateway.AsSlice()}
		if failed := netlink.RouteReplace(&route); failed != nil {
			err = first(err, fmt.Errorf("cannot add a route to %v: %w", target, failed))
		}
	}
	return err
}
