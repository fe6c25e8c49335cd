package floating

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// announcer sends gratuitous ARP (RFC 5227 section 2.3) and unsolicited neighbour advertisements (RFC 4861 section 7.2.6). It
// opens each socket once, because closing a packet socket takes milliseconds.
type announcer struct{ arp, icmp int }

func (a *announcer) announce(link netlink.Link, address netip.Addr) error {
	send := a.sendAdvertisement
	if address.Is4() {
		send = a.sendARP
	}
	err := errors.New("it is no Ethernet interface")
	if mac := link.Attrs().HardwareAddr; len(mac) == 6 {
		err = send(link.Attrs().Index, mac, address.AsSlice())
	}
	if err != nil {
		return fmt.Errorf("cannot announce %v on %s: %w", address, link.Attrs().Name, err)
	}
	return nil
}

func (a *announcer) sendARP(link int, mac, ip []byte) (err error) {
	if a.arp <= 0 {
		if a.arp, err = unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0); err != nil {
			return err
		}
	}
	request := []byte{0, 1, 8, 0, 6, 4, 0, 1} // for Ethernet and IPv4
	all := unix.SockaddrLinklayer{Ifindex: link, Protocol: nl.Swap16(unix.ETH_P_ARP), Halen: 6, Addr: [8]byte{255, 255, 255, 255, 255, 255}}
	return unix.Sendto(a.arp, slices.Concat(request, mac, ip, make([]byte, 6), ip), 0, &all)
}

func (a *announcer) sendAdvertisement(link int, mac, ip []byte) (err error) {
	if a.icmp <= 0 {
		if a.icmp, err = unix.Socket(unix.AF_INET6, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.IPPROTO_ICMPV6); err != nil {
			return err
		}
	}
	const advertisement, override, targetMAC = 136, 0x20, 2
	message := slices.Concat([]byte{advertisement, 0, 0, 0, override, 0, 0, 0}, ip, []byte{targetMAC, 1}, mac)
	all := unix.SockaddrInet6{Addr: netip.IPv6LinkLocalAllNodes().As16(), ZoneId: uint32(link)}
	return errors.Join(unix.SetsockoptInt(a.icmp, unix.IPPROTO_IPV6, unix.IPV6_MULTICAST_HOPS, 255), unix.Sendto(a.icmp, message, 0, &all))
}

func (a *announcer) close() {
	for _, socket := range []int{a.arp, a.icmp} {
		if socket > 0 {
			unix.Close(socket)
		}
	}
}
