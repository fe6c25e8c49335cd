package node

// The addresses of nodes, which DHCP or an administrator can change.

import (
	"encoding/json"
	"log"
	"net/netip"
	"slices"

	"heddle.io/cni/internal/linux"
)

// addressNotes begins the key of each Node's addresses, the internal ones first.
const addressNotes = notePrefix + "addresses:"

func parseAddresses(text string) ([]netip.Addr, error) {
	var all []netip.Addr
	err := json.Unmarshal([]byte(text), &all)
	return slices.DeleteFunc(all, func(address netip.Addr) bool { return !isPlain(address) }), err
}

// followNode replaces those of --addresses that the Node no longer has, and with them the tunnel address. The note may be from
// before a reboot, so only addresses of the machine count.
func (o *options) followNode(ids map[string]string) error {
	listed, _ := parseAddresses(ids[addressNotes+o.node])
	for i, former := range o.addresses {
		if len(listed) == 0 || slices.Contains(listed, former) {
			continue
		}
		local, err := linux.Addresses(nil)
		if err != nil {
			return err
		}
		next := slices.IndexFunc(listed, func(address netip.Addr) bool {
			return address.Is4() == former.Is4() && slices.ContainsFunc(local, func(one netip.Prefix) bool { return one.Addr() == address })
		})
		if next >= 0 {
			log.Printf("the Node's address has changed from %v to %v", former, listed[next])
			if o.addresses[i] = listed[next]; o.tunnelAddress == former {
				o.tunnelAddress = listed[next]
			}
		}
	}
	return nil
}
