package node

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"net/netip"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"heddle.io/cni/internal/linux"
)

// udpEntry identifies a version of an entry. A UDP connection never ends while its client sends, and keeps the translation of
// its first packet. So conntrack must forget it when its entry is added, changed or removed.
type udpEntry struct {
	destination
	digest uint32
}

func newUDPEntry(e entry) udpEntry {
	text, _ := json.Marshal(e)
	return udpEntry{e.destination(), crc32.ChecksumIEEE(text)}
}

func udpEntries(n notes) map[udpEntry]bool {
	all := map[udpEntry]bool{}
	for _, e := range n.entries {
		if _, served := n.network(e.To); served && e.Protocol == "udp" {
			all[newUDPEntry(e)] = true
		}
	}
	return all
}

// installedUDPEntries reads the entries of the previous run from its tables, if those exist.
func installedUDPEntries() map[udpEntry]bool {
	all := map[udpEntry]bool{}
	for _, family := range []string{"ip", "ip6"} {
		var listing struct {
			Nftables []struct {
				Set struct {
					Elem []struct{ Concat [3]json.RawMessage }
				}
			}
		}
		output, _ := nft("", "-j", "list", "set", family, "heddle", "udp_entries")
		_ = json.Unmarshal(output, &listing)
		for _, object := range listing.Nftables {
			for _, element := range object.Set.Elem {
				one, fields := udpEntry{destination: destination{protocol: "udp"}}, element.Concat
				if first(json.Unmarshal(fields[0], &one.address), json.Unmarshal(fields[1], &one.port), json.Unmarshal(fields[2], &one.digest)) == nil {
					all[one] = true
				}
			}
		}
	}
	return all
}

// flushUDP deletes the connections to the entries that differ.
func flushUDP(before, after map[udpEntry]bool) error {
	filter := udpFilter{map[destination]bool{}, map[netip.Addr]bool{}}
	families := map[netlink.InetFamily]bool{}
	for _, entries := range []map[udpEntry]bool{before, after} {
		for one := range entries {
			if before[one] == after[one] {
				continue
			}
			filter.changed[one.destination] = true
			if one.address.Is4() {
				families[unix.AF_INET] = true
			} else {
				families[unix.AF_INET6] = true
			}
		}
	}
	if len(families) == 0 {
		return nil
	}
	addresses, err := linux.Addresses(nil)
	for _, address := range addresses {
		filter.local[address.Addr()] = true
	}
	for family := range families {
		_, failed := netlink.ConntrackDeleteFilters(netlink.ConntrackTable, family, filter)
		err = first(err, failed)
	}
	if err != nil {
		return fmt.Errorf("cannot flush UDP connections from conntrack: %w", err)
	}
	return nil
}

type udpFilter struct {
	changed map[destination]bool
	local   map[netip.Addr]bool
}

// MatchConntrackFlow implements netlink.CustomConntrackFilter.
func (f udpFilter) MatchConntrackFlow(flow *netlink.ConntrackFlow) bool {
	address, port := linux.Addr(flow.Forward.DstIP), flow.Forward.DstPort
	return flow.Forward.Protocol == unix.IPPROTO_UDP &&
		(f.changed[destination{address, "udp", port}] || f.local[address] && f.changed[destination{unspecified(address), "udp", port}])
}
