// Package wireguard encrypts what pods send to other nodes: the packets of tunnels, and connections to the nodes' own addresses.
//
// Nodes keep their addresses, and their own connections do not depend on WireGuard, so a node always reaches the controllers to
// publish a new key. The private key exists only in the kernel.
package wireguard

import (
	"bytes"
	"crypto/ecdh"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os/exec"
	"strings"

	"github.com/vishvananda/netlink"

	"heddle.io/cni/internal/linux"
	"heddle.io/cni/internal/podport"
)

const name = podport.EncryptedInterface

// Plan is the wanted state of a node.
type Plan struct {
	Port        uint16
	MTU         int
	Tunnel      netip.Addr   // the local address of tunnels
	Addresses   []netip.Addr // of the Node
	TunnelPorts []uint16
	Peers       []Peer
}

// Overhead returns the bytes of the IP, UDP and WireGuard headers around a packet from this address.
func Overhead(local netip.Addr) int {
	if local.Is4() {
		return 60
	}
	return 80
}

// Device is the node's WireGuard interface.
type Device struct {
	index         int
	key           *ecdh.PrivateKey
	configuration string // as last applied
}

// PublicKey returns the key in Base64, or "" if the interface has never worked.
func (d *Device) PublicKey() string {
	if d.configuration == "" {
		return ""
	}
	return base64.StdEncoding.EncodeToString(d.key.PublicKey().Bytes())
}

// Apply creates and configures the interface. The sessions of unchanged peers continue.
func (d *Device) Apply(p Plan) error {
	link, err := linux.Link(name)
	if link == nil && err == nil {
		link = &netlink.Wireguard{LinkAttrs: netlink.NewLinkAttrs()}
		link.Attrs().Name = name
		err = netlink.LinkAdd(link)
	}
	if err != nil {
		return fmt.Errorf("cannot create %s: %w; the kernel needs the module wireguard", name, err)
	}
	if link.Attrs().Index != d.index {
		key, err := privateKey()
		if err != nil {
			return err
		}
		*d = Device{index: link.Attrs().Index, key: key}
	}
	if wanted := configuration(d.key, p); wanted != d.configuration {
		if _, err := wg(wanted, "syncconf", name, "/dev/stdin"); err != nil {
			return err
		}
		d.configuration = wanted
	}
	if err := configureLink(link, p); err != nil {
		return fmt.Errorf("cannot set up %s on UDP port %d: %w", name, p.Port, err)
	}
	return addRoutes(p, netlink.Route{LinkIndex: d.index, Priority: 1})
}

// Remove deletes the interface, its routes and the routing rules, as far as they exist.
func Remove() error { return errors.Join(removeRouting(), linux.DeleteLink(name)) }

// privateKey returns the key of the interface, or a new one if it has none.
func privateKey() (*ecdh.PrivateKey, error) {
	text, err := wg("", "show", name, "private-key")
	if err != nil {
		return nil, err
	}
	if key, err := base64.StdEncoding.DecodeString(text); err == nil {
		return ecdh.X25519().NewPrivateKey(key)
	}
	return ecdh.X25519().GenerateKey(rand.Reader)
}

func configureLink(link netlink.Link, p Plan) error {
	// The plain route to the senders has another interface. Linux applies the loose check only to an interface with an address.
	err := errors.Join(linux.SetSysctl("ipv4/conf/"+name+"/rp_filter", "2"), linux.ConfigureIPv6(name, true))
	if addresses, _ := linux.Addresses(link); err == nil && len(addresses) == 0 {
		unused := linux.IPNet(netip.MustParsePrefix("127.72.0.1/32"))
		err = netlink.AddrReplace(link, &netlink.Addr{IPNet: unused, Scope: int(netlink.SCOPE_HOST)})
	}
	if err == nil && link.Attrs().MTU != p.MTU {
		err = netlink.LinkSetMTU(link, p.MTU)
	}
	if err == nil && link.Attrs().Flags&net.FlagUp == 0 {
		err = netlink.LinkSetUp(link)
	}
	return err
}

func wg(input string, arguments ...string) (string, error) {
	var complaint bytes.Buffer
	command := exec.Command("wg", arguments...)
	command.Stdin, command.Stderr = strings.NewReader(input), &complaint
	output, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("wg %s: %w: %.500s", arguments[0], err, strings.TrimSpace(complaint.String()))
	}
	return strings.TrimSpace(string(output)), nil
}
