package floating

import (
	"cmp"
	"errors"
	"fmt"
	"log"
	"net/netip"
	"slices"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"heddle.io/cni/internal/linux"
	"heddle.io/cni/internal/podport"
)

const (
	// routeProtocol marks the routes of held addresses (`ip route show proto 73`); the number is not assigned.
	routeProtocol = 73
	// Linux forgets the entries of an interface that goes down. They are restored within this many rounds.
	repairRounds = 10
)

// announcements lists the rounds after a takeover in which an address is announced.
var announcements = []int{0, 1, 2, 5, 10, 25}

// holdings are the addresses for which this node replies to ARP and neighbour discovery. They are proxy entries, not addresses
// of an interface, so the node's own programs neither listen on them nor take them for the node's address. Each also has a
// route into the node's interface: proxy ARP needs it, and it records the address across restarts.
type holdings struct {
	held   map[netip.Addr]*holding // nil after a start
	wanted []netip.Addr
	repair int // rounds until the next comparison with Linux
	fault  error
}

type holding struct {
	link netlink.Link // nil until the entry exists
	age  int          // in rounds
}

// Release gives up all addresses.
func Release() error { return new(holdings).round(Plan{}, nil) }

func (h *holdings) announceAgain() {
	for _, one := range h.held {
		one.age = 0
	}
}

func (h *holdings) round(plan Plan, of func(netip.Addr) state) error {
	if h.held == nil {
		found, err := routes()
		if err != nil {
			return err
		}
		h.held = map[netip.Addr]*holding{}
		for address := range found {
			h.held[address] = &holding{}
		}
	}
	wanted := plan.wanted(of, func(address netip.Addr) bool { return h.held[address] != nil })
	if len(h.held)+len(plan.Addresses) == 0 {
		return nil
	}
	if h.repair--; h.repair < 0 || !slices.Equal(wanted, h.wanted) {
		h.wanted, h.repair = wanted, repairRounds
		h.fault = h.apply(plan)
	}
	var frames announcer
	defer frames.close()
	for address, one := range h.held {
		if one.link != nil {
			if slices.Contains(announcements, one.age) {
				h.fault = cmp.Or(h.fault, frames.announce(one.link, address))
			}
			one.age++
		}
	}
	return h.fault
}

func routes() (map[netip.Addr]*netlink.Route, error) {
	all, err := netlink.RouteListFiltered(netlink.FAMILY_ALL, &netlink.Route{Protocol: routeProtocol}, netlink.RT_FILTER_PROTOCOL)
	found := map[netip.Addr]*netlink.Route{}
	for i, route := range all {
		found[linux.Prefix(route.Dst).Addr()] = &all[i]
	}
	return found, err
}

// apply changes only what differs, and no entry of an address that this node has never been told of.
func (h *holdings) apply(plan Plan) error {
	present, routesErr := routes()
	entries, entriesErr := netlink.NeighProxyList(0, netlink.FAMILY_ALL)
	networks, err := linux.Networks()
	if err = cmp.Or(routesErr, entriesErr, err); err != nil {
		return err
	}
	links := map[netip.Addr]int{} // 0 for addresses to give up
	for address := range h.held {
		links[address] = 0
	}
	for _, one := range plan.Addresses {
		links[one.Address] = 0
	}
	for _, address := range h.wanted {
		if links[address] = cmp.Or(linkOf(address, networks), linkOf(plan.Uplink, networks)); links[address] == 0 {
			err = cmp.Or(err, fmt.Errorf("no interface is in the network of %v or %v", address, plan.Uplink))
		}
	}
	proxied := map[netip.Addr]bool{}
	for _, entry := range entries {
		address := linux.Addr(entry.IP)
		if index, own := links[address]; own && index != entry.LinkIndex {
			err = cmp.Or(err, netlink.NeighDel(proxy(entry.LinkIndex, address)))
		} else {
			proxied[address] = true
		}
	}
	for address, index := range links {
		switch one := h.held[address]; {
		case index != 0 && (one == nil || one.link == nil || !proxied[address] || present[address] == nil):
			link, failed := take(address, index, present[address] != nil)
			h.held[address], err = &holding{link: link}, cmp.Or(err, failed)
		case index == 0 && one != nil:
			if route := present[address]; route != nil {
				err = cmp.Or(err, netlink.RouteDel(&netlink.Route{Dst: route.Dst, Protocol: routeProtocol}))
			}
			delete(h.held, address)
			log.Print("gave up the address ", address)
		}
	}
	return err
}

// linkOf returns the index of the interface with the smallest network that contains the address, or 0.
func linkOf(address netip.Addr, networks []linux.Network) (index int) {
	longest := -1
	for _, one := range networks {
		// In the mode IPVS, kube-proxy puts single addresses on an interface of its own.
		if one.Contains(address) && !one.IsSingleIP() && one.Bits() > longest {
			longest, index = one.Bits(), one.LinkIndex
		}
	}
	return index
}

func proxy(link int, address netip.Addr) *netlink.Neigh {
	return &netlink.Neigh{LinkIndex: link, IP: address.AsSlice(), Flags: unix.NTF_PROXY}
}

// take leaves an existing route alone, because each change of a route can cost the userspace datapath packets.
func take(address netip.Addr, index int, routed bool) (netlink.Link, error) {
	link, linkErr := netlink.LinkByIndex(index)
	inner, err := netlink.LinkByName(podport.NodeInterface)
	if err = cmp.Or(linkErr, err); err == nil {
		version := "ipv4"
		if address.Is6() { // Unicast solicitations need the setting of "all".
			version, err = "ipv6", linux.SetSysctl("ipv6/conf/all/proxy_ndp", "1")
		}
		single := linux.IPNet(netip.PrefixFrom(address, address.BitLen()))
		if !routed {
			err = errors.Join(err, netlink.RouteReplace(&netlink.Route{LinkIndex: inner.Attrs().Index, Dst: single, Protocol: routeProtocol}))
		}
		err = errors.Join(err, linux.SetSysctl(version+"/neigh/"+link.Attrs().Name+"/proxy_delay", "0"),
			netlink.NeighSet(proxy(index, address)))
	}
	if err != nil {
		return nil, fmt.Errorf("cannot take %v: %w", address, err)
	}
	log.Printf("holding the address %v on %s", address, link.Attrs().Name)
	return link, nil
}
