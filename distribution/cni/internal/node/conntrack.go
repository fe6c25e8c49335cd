package node

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"net/netip"
	"slices"

	"heddle.io/cni/internal/conntrack"
	"heddle.io/cni/internal/linux"
)

// endless lists the protocols whose connections never end while their clients send.
var endless = []string{"udp", "sctp"}

// entryVersion identifies a version of an entry with such a protocol. A connection keeps the translation of its first packet.
// So conntrack must forget it when its entry is added, changed or removed.
type entryVersion struct {
	destination
	digest uint32
}

func versionOf(e entry) entryVersion {
	text, _ := json.Marshal(e)
	return entryVersion{e.destination(), crc32.ChecksumIEEE(text)}
}

func entryVersions(n notes) map[entryVersion]bool {
	all := map[entryVersion]bool{}
	for _, e := range n.entries {
		if _, served := n.network(e.To); served && slices.Contains(endless, e.Protocol) {
			all[versionOf(e)] = true
		}
	}
	return all
}

// installedVersions reads the entries of the previous run from its tables, if those exist.
func installedVersions() map[entryVersion]bool {
	all := map[entryVersion]bool{}
	for _, table := range []string{"ip", "ip6"} {
		for _, protocol := range endless {
			readVersions(table, protocol, all)
		}
	}
	return all
}

func readVersions(table, protocol string, all map[entryVersion]bool) {
	var listing struct {
		Nftables []struct {
			Set struct {
				Elem []struct{ Concat [3]json.RawMessage }
			}
		}
	}
	output, _ := nft("", "-j", "list", "set", table, "heddle", protocol+"_entries")
	_ = json.Unmarshal(output, &listing)
	for _, object := range listing.Nftables {
		for _, element := range object.Set.Elem {
			one, fields := entryVersion{destination: destination{protocol: protocol}}, element.Concat
			if first(json.Unmarshal(fields[0], &one.address), json.Unmarshal(fields[1], &one.port), json.Unmarshal(fields[2], &one.digest)) == nil {
				all[one] = true
			}
		}
	}
}

// flushEntries deletes the connections to the entries that differ.
func flushEntries(before, after map[entryVersion]bool) error {
	changed := map[destination]bool{}
	for _, entries := range []map[entryVersion]bool{before, after} {
		for one := range entries {
			if before[one] != after[one] {
				changed[one.destination] = true
			}
		}
	}
	if len(changed) == 0 {
		return nil
	}
	local := map[netip.Addr]bool{}
	addresses, err := linux.Addresses(nil)
	for _, address := range addresses {
		local[address.Addr()] = true
	}
	err = first(err, conntrack.Delete(func(e conntrack.Entry) bool {
		to := destinationOf(e)
		return changed[to] || local[to.address] && changed[destination{unspecified(to.address), to.protocol, to.port}]
	}))
	if err != nil {
		return fmt.Errorf("cannot flush UDP and SCTP connections from conntrack: %w", err)
	}
	return nil
}

// destinationOf returns the zero value unless the connection's protocol is endless.
func destinationOf(e conntrack.Entry) destination {
	for _, protocol := range endless {
		if e.Protocol == protocolNumbers[protocol] {
			return destination{e.Original.Destination, protocol, e.Original.DestinationPort}
		}
	}
	return destination{}
}
