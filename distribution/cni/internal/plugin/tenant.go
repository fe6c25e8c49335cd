package plugin

// What the interfaces of a pod need for a tenant network.

import (
	"errors"
	"fmt"
	"net/netip"

	"github.com/containernetworking/cni/pkg/types"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"heddle.io/cni/internal/linux"
)

const (
	// tenantInterface is in the pod's primary network. ovn-kubernetes has the same name.
	tenantInterface = "ovn-udn1"
	// probeTable has the routes of the interface that such a pod keeps in the pod network.
	probeTable = 72
)

// rename frees the name of the pod's end, which is still down.
func (v *veth) rename(name string) error {
	return linux.Inside(v.namespace, func() error {
		link, err := netlink.LinkByName(v.inner)
		if err != nil {
			return err
		}
		v.inner = name
		return netlink.LinkSetName(link, name)
	})
}

func (v *veth) setMTU() error {
	if v.note.MTU == 0 {
		return nil
	}
	if v.note.MTU > v.mtu && v.note.Topology != "localnet" {
		return failure(types.ErrInvalidNetworkConfig, "the network has the mtu %d, but this node's tunnels carry only %d; create it without mtu", v.note.MTU, v.mtu)
	}
	v.mtu = v.note.MTU
	set := func(name string) error {
		return netlink.LinkSetMTU(&netlink.Device{LinkAttrs: netlink.LinkAttrs{Name: name}}, v.mtu)
	}
	return errors.Join(set(v.outer), linux.Inside(v.namespace, func() error { return set(v.inner) }))
}

// answerOnly routes by the source address. So only replies leave by the interface, and no route competes with the tenant network.
func (v *veth) answerOnly(link netlink.Link) error {
	for _, address := range v.note.Addresses {
		own := netip.PrefixFrom(address.Addr(), address.Addr().BitLen())
		if err := linux.AddAddress(link, own); err != nil {
			return err
		}
		rule := netlink.NewRule()
		rule.Src, rule.Table, rule.Priority = linux.IPNet(own), probeTable, probeTable
		if err := netlink.RuleAdd(rule); err != nil && !errors.Is(err, unix.EEXIST) {
			return fmt.Errorf("cannot add a routing rule for %v: %w", own, err)
		}
	}
	for _, gateway := range v.note.Gateways {
		route := netlink.Route{LinkIndex: link.Attrs().Index, Table: probeTable, Dst: linux.IPNet(everywhere(gateway)), Gw: gateway.AsSlice()}
		route.SetFlag(netlink.FLAG_ONLINK)
		if err := netlink.RouteAdd(&route); err != nil {
			return fmt.Errorf("cannot add a route via %v: %w", gateway, err)
		}
	}
	return nil
}
