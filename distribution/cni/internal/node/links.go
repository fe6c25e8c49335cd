package node

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"heddle.io/cni/internal/conntrack"
)

// owners has the UID of the owner of each source address that this node translates for other nodes: the link address of a
// tenant network, or the address of a VM. NAT entries last while the server sends. So the next owner of an address would get
// the replies.
type owners map[netip.Addr]string

func (o owners) read(uid, text string) error {
	var addresses []netip.Addr
	err := json.Unmarshal([]byte(text), &addresses)
	for _, address := range addresses {
		o[address] = uid
	}
	return err
}

// lost returns the addresses that have another owner afterwards, or none.
func (o owners) lost(after owners) map[netip.Addr]bool {
	lost := map[netip.Addr]bool{}
	for address, owner := range o {
		if after[address] != owner {
			lost[address] = true
		}
	}
	return lost
}

// endedSince returns the addresses of the pods with an EgressAddress that have ended between two versions of the notes. After a
// start that is unknown, and later pods may have the addresses.
func (n notes) endedSince(before notes) map[netip.Addr]bool {
	ended := map[netip.Addr]bool{}
	for _, one := range n.ended {
		text, _, _ := strings.Cut(one, " ")
		if address, err := netip.ParseAddr(text); err == nil && before.networks != nil && !slices.Contains(before.ended, one) {
			ended[address] = true
		}
	}
	return ended
}

// flushSources deletes the connections of the sources that have lost their owner. That includes the link addresses that were
// given up while this program did not run.
func flushSources(before, after notes) error {
	sources, egress := before.sources.lost(after.sources), after.endedSince(before)
	if len(sources)+len(egress) == 0 && (len(before.sources) != 0 || len(after.sources) == 0) {
		return nil
	}
	err := conntrack.Delete(func(e conntrack.Entry) bool {
		source := e.Original.Source
		stale := after.sources[source] == "" && contains(after.links, source)
		// Egress addresses have zones of one direction.
		return e.Zone == 0 && (stale || sources[source] || egress[source] && e.Original.Zone != 0)
	})
	if err != nil {
		return fmt.Errorf("cannot flush the connections of former tenant networks, VMs and pods from conntrack: %w", err)
	}
	return nil
}
