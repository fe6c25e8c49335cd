package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// linkOwners has the UID of the tenant network for each link address. All connections that leave a network have this address
// as their source, and their NAT entries last while the server sends. So the next owner of an address would get the replies.
type linkOwners map[netip.Addr]string

func (owners linkOwners) read(uid, text string) error {
	var addresses []netip.Addr
	err := json.Unmarshal([]byte(text), &addresses)
	for _, address := range addresses {
		owners[address] = uid
	}
	return err
}

// flushLinks deletes the connections of the link addresses that have another owner, or none. That includes the addresses that
// were given up while this program did not run.
func flushLinks(before, after linkOwners, links []netip.Prefix) error {
	changed := len(before) == 0 && len(after) != 0
	for address, owner := range before {
		changed = changed || after[address] != owner
	}
	if !changed {
		return nil
	}
	connections, err := conntrack(nl.IPCTNL_MSG_CT_GET, unix.NLM_F_DUMP, make([]byte, nl.SizeofNfgenmsg))
	for _, connection := range connections {
		ip := attribute(attribute(connection[nl.SizeofNfgenmsg:], nl.CTA_TUPLE_ORIG), nl.CTA_TUPLE_IP)
		source, _ := netip.AddrFromSlice(attribute(ip, nl.CTA_IP_V4_SRC, nl.CTA_IP_V6_SRC))
		stale := after[source] == "" && slices.ContainsFunc(links, func(link netip.Prefix) bool { return link.Contains(source) })
		if owner, known := before[source]; stale || known && owner != after[source] {
			if _, failed := conntrack(nl.IPCTNL_MSG_CT_DELETE, unix.NLM_F_ACK, connection); !errors.Is(failed, unix.ENOENT) {
				err = first(err, failed)
			}
		}
	}
	if err != nil {
		return fmt.Errorf("cannot flush the connections of former tenant networks from conntrack: %w", err)
	}
	return nil
}
