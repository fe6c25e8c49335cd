package plugin

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netns"
	"golang.org/x/sys/unix"

	"heddle.io/cni/internal/linux"
)

// veth is the pair of interfaces between a pod and Open vSwitch.
type veth struct {
	outer, inner string // the names of the ends in the node and the pod
	forProbes    bool
	namespace    netns.NsHandle
	mtu          int
	userspace    bool // whether the bridge has the userspace datapath

	nodeMAC net.HardwareAddr
	note    podNote
	routes  []map[string]any // for the result
}

// refuseExisting fails if the pod's interface exists, as the specification requires.
func (v *veth) refuseExisting() error {
	return linux.Inside(v.namespace, func() error {
		link, err := linux.Link(v.inner)
		if link != nil {
			return failure(errConflict, "the container already has an interface %s", v.inner)
		}
		return err
	})
}

// create adds the pair, with the node's end up. The userspace datapath leaves that end connected to the node's IP stack,
// which must neither answer the pod's ARP requests nor follow its router advertisements.
func (v *veth) create() error {
	link := &netlink.Veth{LinkAttrs: netlink.NewLinkAttrs(), PeerName: v.inner, PeerNamespace: netlink.NsFd(v.namespace)}
	link.Name, link.MTU = v.outer, v.mtu
	// udev replaces MAC addresses that the kernel has chosen.
	link.HardwareAddr = append(net.HardwareAddr{0xfe}, link.Name[len(link.Name)-5:]...)
	v.nodeMAC = link.HardwareAddr
	err := netlink.LinkAdd(link)
	if err == nil {
		err = linux.SetSysctl("ipv6/conf/"+link.Name+"/disable_ipv6", "1")
	}
	if err == nil {
		err = netlink.LinkSetARPOff(link)
	}
	if err == nil {
		err = netlink.LinkSetUp(link)
	}
	if err != nil {
		return fmt.Errorf("cannot create the veth pair %s: %w", link.Name, err)
	}
	return nil
}

// configure sets up the pod's end.
func (v *veth) configure(note podNote) error {
	v.note = note
	if err := v.setMTU(); err != nil {
		return err
	}
	return linux.Inside(v.namespace, func() error {
		link, err := netlink.LinkByName(v.inner)
		if err == nil && v.userspace { // That datapath does not complete checksums.
			err = linux.DisableChecksumOffload(v.inner)
		}
		if err == nil {
			err = linux.ConfigureIPv6(v.inner, note.hasIPv6())
		}
		if err == nil {
			err = netlink.LinkSetHardwareAddr(link, note.mac)
		}
		if err == nil {
			err = netlink.LinkSetUp(link)
		}
		if err != nil {
			return fmt.Errorf("cannot set up %s in the container: %w", v.inner, err)
		}
		if v.forProbes {
			return v.answerOnly(link)
		}
		for _, address := range note.Addresses {
			if note.isForGuest(address.Addr()) {
				continue
			}
			if err := linux.AddAddress(link, address); err != nil {
				return err
			}
		}
		return v.addRoutes(link)
	})
}

func (v *veth) addRoutes(link netlink.Link) error {
	for _, gateway := range slices.DeleteFunc(slices.Clone(v.note.Gateways), v.note.isForGuest) {
		for _, network := range v.note.behind(gateway) {
			route := netlink.Route{LinkIndex: link.Attrs().Index, Dst: linux.IPNet(network), Gw: gateway.AsSlice()}
			// A fixed address is a network of its own, without the gateway.
			if slices.ContainsFunc(v.note.Addresses, netip.Prefix.IsSingleIP) {
				route.SetFlag(netlink.FLAG_ONLINK)
			}
			err := netlink.RouteAdd(&route)
			if err == nil {
				v.routes = append(v.routes, map[string]any{"dst": network, "gw": gateway})
			} else if !errors.Is(err, unix.EEXIST) { // The route of another network stays.
				return fmt.Errorf("cannot add a route to %v via %v: %w", network, gateway, err)
			}
		}
	}
	return nil
}

// compare fails if the pod's end differs from the note, or lacks a route of the earlier result by one of its gateways.
func (v *veth) compare(note podNote, earlier *result) error {
	return linux.Inside(v.namespace, func() error {
		name := v.inner
		link, err := linux.Link(name)
		switch {
		case err != nil:
			return err
		case link == nil:
			return differs("the container has no interface %s", name)
		case link.Attrs().Flags&net.FlagUp == 0:
			return differs("%s is down", name)
		case !bytes.Equal(link.Attrs().HardwareAddr, note.mac):
			return differs("%s has the MAC address %v instead of %v", name, link.Attrs().HardwareAddr, note.mac)
		}
		addresses, err := linux.Addresses(link)
		if err != nil {
			return err
		}
		for _, address := range note.Addresses {
			if !slices.Contains(addresses, address) && !note.isForGuest(address.Addr()) {
				return differs("%s lacks the address %v", name, address)
			}
		}
		// A later plugin may have moved the routes into another table.
		routes, err := netlink.RouteListFiltered(netlink.FAMILY_ALL, &netlink.Route{LinkIndex: link.Attrs().Index}, netlink.RT_FILTER_OIF|netlink.RT_FILTER_TABLE)
		if err != nil {
			return err
		}
		var gateways []netip.Addr
		for _, route := range routes {
			gateways = append(gateways, linux.Addr(route.Gw))
		}
		for _, route := range earlier.Routes {
			gateway, _ := netip.ParseAddr(fmt.Sprint(route["gw"]))
			if slices.Contains(note.Gateways, gateway) && !slices.Contains(gateways, gateway) {
				return differs("%s lacks the route via %v", name, gateway)
			}
		}
		return nil
	})
}

func differs(format string, values ...any) error {
	return failure(errCheck, format+"; recreate the pod", values...)
}

func everywhere(gateway netip.Addr) netip.Prefix { return netip.PrefixFrom(gateway, 0).Masked() }
