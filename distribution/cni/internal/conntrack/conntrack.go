// Package conntrack deletes entries of Linux's connection tracking, and sets its limits.
package conntrack

import (
	"encoding/binary"
	"errors"
	"net/netip"
	"slices"

	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// tupleZone is CTA_TUPLE_ZONE.
const tupleZone = 3

// Entry is a tracked connection. The netlink library's own type lacks the ports of SCTP, and the zones of one direction.
type Entry struct {
	Protocol        uint8
	Original, Reply Tuple
	// Zone is 0 for the node's own entries. The others are those of Open vSwitch, whose networks may have the same addresses.
	Zone uint16
}

// Tuple is one direction of a connection.
type Tuple struct {
	Source, Destination netip.Addr
	DestinationPort     uint16
	Zone                uint16 // of this direction alone
}

// Delete deletes the chosen entries.
func Delete(chosen func(Entry) bool) error {
	var found [][]byte
	err := request(nl.IPCTNL_MSG_CT_GET, unix.NLM_F_DUMP, make([]byte, nl.SizeofNfgenmsg)).ExecuteIter(unix.NETLINK_NETFILTER, 0, func(message []byte) bool {
		if chosen(parse(message[nl.SizeofNfgenmsg:])) {
			found = append(found, slices.Clone(message))
		}
		return true
	})
	for _, message := range found {
		_, failed := request(nl.IPCTNL_MSG_CT_DELETE, unix.NLM_F_ACK, message).Execute(unix.NETLINK_NETFILTER, 0)
		if err == nil && !errors.Is(failed, unix.ENOENT) {
			err = failed
		}
	}
	return err
}

func request(operation, flags int, message []byte) *nl.NetlinkRequest {
	request := nl.NewNetlinkRequest(unix.NFNL_SUBSYS_CTNETLINK<<8|operation, flags)
	request.AddRawData(message)
	return request
}

func parse(data []byte) Entry {
	entry := Entry{Zone: number(attribute(data, nl.CTA_ZONE))}
	entry.Original, entry.Protocol = parseTuple(attribute(data, nl.CTA_TUPLE_ORIG))
	entry.Reply, _ = parseTuple(attribute(data, nl.CTA_TUPLE_REPLY))
	return entry
}

func parseTuple(data []byte) (tuple Tuple, protocol uint8) {
	ip, transport := attribute(data, nl.CTA_TUPLE_IP), attribute(data, nl.CTA_TUPLE_PROTO)
	tuple.Source, _ = netip.AddrFromSlice(attribute(ip, nl.CTA_IP_V4_SRC, nl.CTA_IP_V6_SRC))
	tuple.Destination, _ = netip.AddrFromSlice(attribute(ip, nl.CTA_IP_V4_DST, nl.CTA_IP_V6_DST))
	tuple.DestinationPort, tuple.Zone = number(attribute(transport, nl.CTA_PROTO_DST_PORT)), number(attribute(data, tupleZone))
	if value := attribute(transport, nl.CTA_PROTO_NUM); len(value) == 1 {
		protocol = value[0]
	}
	return tuple, protocol
}

func number(value []byte) uint16 {
	if len(value) != 2 {
		return 0
	}
	return binary.BigEndian.Uint16(value)
}

// attribute returns the value of the first netlink attribute with one of these types. It allocates nothing, because a table
// can have millions of entries.
func attribute(data []byte, types ...uint16) []byte {
	for len(data) >= unix.SizeofNlAttr {
		length := int(binary.NativeEndian.Uint16(data))
		if length < unix.SizeofNlAttr || length > len(data) {
			break
		}
		if slices.Contains(types, binary.NativeEndian.Uint16(data[2:])&nl.NLA_TYPE_MASK) {
			return data[unix.SizeofNlAttr:length]
		}
		data = data[min(len(data), (length+unix.NLA_ALIGNTO-1)&^(unix.NLA_ALIGNTO-1)):]
	}
	return nil
}
