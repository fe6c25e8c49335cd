// Package floating moves addresses between nodes without a controller: those of LoadBalancer services, and egress addresses.
//
// Each address has an ordered list of nodes. These ping each other through the pod network, and the first one that replies
// holds the address. Linux itself replies to pings, ARP and neighbour discovery, so a restart of this program moves nothing.
package floating

import (
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// ringNeighbours is the number of nodes on each side, in the order of their addresses, that a node watches for the controller.
const ringNeighbours = 2

// Address is an address that one of several nodes holds.
type Address struct {
	Address netip.Addr
	Nodes   []netip.Addr // their addresses in the pod network; the preferred node is first
	Layer2  bool         // whether its holder replies to ARP and neighbour discovery
	Former  []netip.Addr // the nodes that may still have its connections
}

// Plan is the controller's instructions for one node.
type Plan struct {
	Self, Router netip.Addr // in the pod network
	Uplink       netip.Addr // its interface serves the addresses that are in no network of the node
	Ring         []netip.Addr
	Addresses    []Address
}

// peers returns the other nodes that this one watches.
func (p Plan) peers() map[netip.Addr]bool {
	peers := map[netip.Addr]bool{}
	ring := slices.SortedFunc(slices.Values(p.Ring), netip.Addr.Compare)
	if own := slices.Index(ring, p.Self); own >= 0 {
		for step := -ringNeighbours; step <= ringNeighbours; step++ {
			peers[ring[(own+step+ringNeighbours*len(ring))%len(ring)]] = true
		}
	}
	for _, one := range p.Addresses {
		for _, node := range slices.Concat(one.Nodes, one.Former) {
			peers[node] = true
		}
	}
	delete(peers, p.Self)
	return peers
}

// Status is the result of the last probes.
type Status struct {
	Known  bool         // whether Missed is valid; it is not in the first moments after a start
	Missed []netip.Addr // the nodes that do not reply, sorted
	Fault  string
}

// Keeper carries out the latest plan. Its zero value is ready for Run.
type Keeper struct {
	lock   sync.Mutex
	plan   Plan
	status Status
}

// Follow replaces the plan.
func (k *Keeper) Follow(plan Plan) {
	k.lock.Lock()
	defer k.lock.Unlock()
	k.plan = plan
}

// Status returns the result of the last probes.
func (k *Keeper) Status() Status {
	k.lock.Lock()
	defer k.lock.Unlock()
	return k.status
}

// Run never returns. It calls changed when the Status has changed.
func (k *Keeper) Run(changed func()) {
	var probes prober
	var held holdings
	// No ticker: after a stall, each probe must still have a whole interval for its reply.
	for ; ; time.Sleep(interval) {
		k.lock.Lock()
		plan, before := k.plan, k.status
		k.lock.Unlock()
		if !plan.Self.IsValid() {
			continue
		}
		err := probes.round(plan)
		now := Status{Known: before.Known || probes.settled(), Missed: probes.missed()}
		if slices.ContainsFunc(before.Missed, func(node netip.Addr) bool { return probes.of(node) == alive }) {
			held.announceAgain() // The other node may have held the same addresses meanwhile.
		}
		if err = errors.Join(err, held.round(plan, probes.of)); err != nil {
			now.Fault = fmt.Sprint("cannot serve the addresses of pools or EgressAddresses: ", err)
		}
		if now.Known != before.Known || now.Fault != before.Fault || !slices.Equal(now.Missed, before.Missed) {
			k.lock.Lock()
			k.status = now
			k.lock.Unlock()
			changed()
		}
	}
}

// wanted returns the addresses that this node must hold. While that is not known of an address, it stays where it is.
func (p Plan) wanted(of func(netip.Addr) state, holds func(netip.Addr) bool) []netip.Addr {
	wanted := map[netip.Addr]bool{}
	for _, one := range p.Addresses {
		first := slices.IndexFunc(one.Nodes, func(node netip.Addr) bool { return node == p.Self || of(node) != dead })
		if !one.Layer2 || first < 0 || of(p.Router) == dead {
			continue
		}
		node := one.Nodes[first]
		if node == p.Self && of(p.Router) == alive || of(node) == unknown && holds(one.Address) {
			wanted[one.Address] = true
		}
	}
	return slices.SortedFunc(maps.Keys(wanted), netip.Addr.Compare)
}
