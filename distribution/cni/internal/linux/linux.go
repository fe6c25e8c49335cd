// Package linux has the operations on network namespaces and interfaces that the netlink library lacks.
package linux

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"runtime"
	"strings"
	"unsafe"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netns"
	"golang.org/x/sys/unix"
)

// Inside runs a function in a network namespace. Goroutines that it starts are not in the namespace.
func Inside(namespace netns.NsHandle, run func() error) error {
	result := make(chan error)
	go func() {
		runtime.LockOSThread()
		origin, err := netns.Get()
		if err == nil {
			defer origin.Close()
			err = netns.Set(namespace)
		}
		if err == nil {
			err = run()
			// A thread that cannot return stays locked, and so ends with the goroutine.
			if netns.Set(origin) == nil {
				runtime.UnlockOSThread()
			}
		}
		result <- err
	}()
	return <-result
}

// Sysctl returns a setting below /proc/sys/net, or "" if it does not exist.
func Sysctl(path string) string {
	value, _ := os.ReadFile("/proc/sys/net/" + path)
	return strings.TrimSpace(string(value))
}

// SetSysctl changes a setting below /proc/sys/net. It skips absent ones, because a kernel may lack IPv6.
func SetSysctl(path, value string) error {
	if present := Sysctl(path); present == "" || present == value {
		return nil
	}
	return os.WriteFile("/proc/sys/net/"+path, []byte(value), 0)
}

// ConfigureIPv6 prepares an interface for static addresses that work at once, and ignores router advertisements.
func ConfigureIPv6(name string, enable bool) error {
	settings := []string{"accept_ra", "accept_dad"}
	if enable {
		settings = append(settings, "disable_ipv6")
	}
	for _, setting := range settings {
		if err := SetSysctl("ipv6/conf/"+name+"/"+setting, "0"); err != nil {
			return err
		}
	}
	return nil
}

// AddAddress adds an address without duplicate address detection.
func AddAddress(link netlink.Link, address netip.Prefix) error {
	request := &netlink.Addr{IPNet: IPNet(address)}
	if address.Addr().Is6() {
		request.Flags = unix.IFA_F_NODAD
	}
	if err := netlink.AddrAdd(link, request); err != nil {
		return fmt.Errorf("cannot add %v to %s: %w", address, link.Attrs().Name, err)
	}
	return nil
}

// Addresses returns the addresses of an interface, or of all interfaces for nil, except link-local IPv6 addresses.
func Addresses(link netlink.Link) ([]netip.Prefix, error) {
	all, err := listAddresses(link)
	var addresses []netip.Prefix
	for _, one := range all {
		if address := Prefix(one.IPNet); address.Addr().Is4() || !address.Addr().IsLinkLocalUnicast() {
			addresses = append(addresses, address)
		}
	}
	return addresses, err
}

// LinksWith returns the interfaces that have an address.
func LinksWith(address netip.Addr) ([]netlink.Link, error) {
	all, err := listAddresses(nil)
	var links []netlink.Link
	for _, one := range all {
		if Addr(one.IP) == address {
			link, err := netlink.LinkByIndex(one.LinkIndex)
			if err != nil {
				return nil, err
			}
			links = append(links, link)
		}
	}
	return links, err
}

// Network is an address of an interface.
type Network struct {
	netip.Prefix
	LinkIndex int
}

// Networks returns the addresses of all interfaces.
func Networks() ([]Network, error) {
	all, err := listAddresses(nil)
	var networks []Network
	for _, one := range all {
		networks = append(networks, Network{Prefix(one.IPNet), one.LinkIndex})
	}
	return networks, err
}

func listAddresses(link netlink.Link) ([]netlink.Addr, error) {
	for {
		// EINTR means that an address has changed during the listing.
		if all, err := netlink.AddrList(link, netlink.FAMILY_ALL); !errors.Is(err, unix.EINTR) {
			return all, err
		}
	}
}

// Link returns an interface, or nil if it does not exist.
func Link(name string) (netlink.Link, error) {
	link, err := netlink.LinkByName(name)
	if errors.As(err, &netlink.LinkNotFoundError{}) {
		return nil, nil
	}
	return link, err
}

// DeleteLink deletes an interface if it exists.
func DeleteLink(name string) error {
	link, err := Link(name)
	if link != nil {
		err = netlink.LinkDel(link)
	}
	if err != nil && !errors.Is(err, unix.ENODEV) {
		return fmt.Errorf("cannot delete the interface %s: %w", name, err)
	}
	return nil
}

// DisableChecksumOffload does what `ethtool -K NAME tx off` does.
func DisableChecksumOffload(name string) error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(socket)
	request := struct { // struct ifreq
		name [unix.IFNAMSIZ]byte
		data *[2]uint32
		_    [24]byte
	}{data: &[2]uint32{unix.ETHTOOL_STXCSUM, 0}}
	copy(request.name[:], name)
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(socket), unix.SIOCETHTOOL, uintptr(unsafe.Pointer(&request))); errno != 0 {
		return fmt.Errorf("cannot turn off the checksum offload of %s: %w", name, errno)
	}
	return nil
}

// IPNet converts a prefix for the netlink library.
func IPNet(prefix netip.Prefix) *net.IPNet {
	return &net.IPNet{IP: prefix.Addr().AsSlice(), Mask: net.CIDRMask(prefix.Bits(), prefix.Addr().BitLen())}
}

// Addr converts an address of the netlink library.
func Addr(ip net.IP) netip.Addr {
	address, _ := netip.AddrFromSlice(ip)
	return address.Unmap()
}

// Prefix converts a prefix of the netlink library. The result for nil is invalid.
func Prefix(network *net.IPNet) netip.Prefix {
	if network == nil {
		return netip.Prefix{}
	}
	bits, _ := network.Mask.Size()
	return netip.PrefixFrom(Addr(network.IP), bits)
}
