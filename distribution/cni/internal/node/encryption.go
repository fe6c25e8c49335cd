package node

// The flag --encrypt. A node publishes its key in ovn-cms-options, and the controller's notes have those of all nodes.

import (
	"cmp"
	_ "embed" // for the template
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"sync/atomic"
	"text/template"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"heddle.io/cni/internal/linux"
	"heddle.io/cni/internal/ovsdb"
	"heddle.io/cni/internal/podport"
	"heddle.io/cni/internal/wireguard"
)

const (
	// keyOption begins an element of ovn-cms-options: the public key, and each address of the Node after a semicolon.
	keyOption       = "heddle-wireguard="
	keyNotes        = notePrefix + "wireguard:"
	encryptionTable = "heddle_encryption"
)

//go:embed encryption.nft
var encryptionTemplate string

type encryption struct {
	device   wireguard.Device
	mtu      int
	script   string      // as last applied
	doubtful atomic.Bool // whether the table may be gone
	removed  bool
	open     bool // whether the pods' interfaces are known to be up
}

// apply runs before the node joins, so that no tunnel exists earlier. It blocks clear text before it tries to encrypt.
func (e *encryption) apply(db *ovsdb.Client, o options) (err error) {
	if !o.encrypt {
		if !e.removed {
			err = removeEncryption()
			e.removed = err == nil
		}
		return err
	}
	var present map[string]string
	for _, row := range db.Rows(rootTable) {
		present = row.Map("external_ids")
	}
	plan, err := encryptionPlan(present, db.Rows("Interface"), o)
	if err == nil {
		e.mtu = plan.MTU
		err = first(e.applyRules(plan), wireguard.Divert(plan))
	}
	if cmp.Or(administrators(present, "ovn-bridge-datapath-type"), o.datapathType) == "netdev" {
		e.device = wireguard.Device{}
		err = errors.New("the userspace datapath bypasses WireGuard; use the kernel's")
	}
	if err == nil {
		err = e.device.Apply(plan)
	}
	if err != nil {
		return fmt.Errorf("this node cannot encrypt, so its pods reach no other node: %w", err)
	}
	return nil
}

// isolate keeps the interfaces of pods and of the node down while the node cannot encrypt, and returns whether it does. The
// userspace datapath would send their packets past all rules.
func (e *encryption) isolate(o options, oldRuntime bool) (isolated bool, err error) {
	isolated = o.encrypt && e.device.PublicKey() == ""
	if e.open && !isolated {
		return false, nil
	}
	if isolated && isInstalled(o) {
		err = writeConfiguration(o, oldRuntime) // It refuses new pods.
	}
	links, listErr := netlink.LinkList()
	for _, link := range links {
		name, up := link.Attrs().Name, link.Attrs().Flags&net.FlagUp != 0
		if ofPod := strings.HasPrefix(name, podport.Prefix); isolated && up && (ofPod || name == podport.NodeInterface) {
			err = first(err, netlink.LinkSetDown(link))
		} else if !isolated && !up && ofPod {
			err = first(err, netlink.LinkSetUp(link))
		}
	}
	err = first(err, listErr)
	e.open = !isolated && err == nil
	return isolated, err
}

// withKey puts the node's key into ovn-cms-options. An empty key makes the other nodes drop what their pods send to this one.
func (e *encryption) withKey(cmsOptions string, o options) string {
	if !o.encrypt {
		return withElement(cmsOptions, keyOption, "")
	}
	element := keyOption + e.device.PublicKey()
	for _, address := range o.addresses {
		element += ";" + address.String()
	}
	return withElement(cmsOptions, keyOption, element)
}

// watchTable has the table restored at once, because only it protects the connections of pods to nodes.
func (e *encryption) watchTable(startRound func()) {
	for ; ; time.Sleep(retryInterval) {
		linux.WatchTableDeletions(func() {
			e.doubtful.Store(true)
			startRound()
		})
	}
}

func (e *encryption) applyRules(plan wireguard.Plan) error {
	if e.doubtful.Swap(false) {
		if _, err := nft("", "list", "set", "inet", encryptionTable, "tunnel_ports"); err != nil {
			e.script = ""
		}
	}
	script, err := encryptionRules(plan)
	if err == nil && script != e.script {
		if _, err = nft(script, "-f", "-"); err == nil {
			e.script = script
		}
	}
	return err
}

func encryptionPlan(settings map[string]string, interfaces []ovsdb.Row, o options) (wireguard.Plan, error) {
	plan := wireguard.Plan{Port: uint16(o.wireguardPort), Addresses: o.addresses, TunnelPorts: tunnelPorts(interfaces, o.encapsulation)}
	ids := nodeNotes(interfaces)
	for _, key := range sortedKeys(ids) {
		if node, found := strings.CutPrefix(key, keyNotes); found && node != o.node {
			var peer wireguard.Peer
			if json.Unmarshal([]byte(ids[key]), &peer) != nil {
				peer.Key = nil
			}
			plan.Peers = append(plan.Peers, peer)
		}
	}
	chosen, _, _ := strings.Cut(administrators(settings, "ovn-encap-ip"), ",")
	tunnel, _ := netip.ParseAddr(strings.TrimSpace(cmp.Or(settings["ovn-encap-ip-default"], chosen)))
	plan.Tunnel = cmp.Or(tunnel, o.tunnelAddress)
	underlay, err := underlayMTU(plan.Tunnel.String())
	fixed, _ := strconv.Atoi(administrators(settings, "ovn-encap-mtu"))
	plan.MTU = cmp.Or(fixed, cmp.Or(underlay, 1500)-wireguard.Overhead(plan.Tunnel))
	return plan, err
}

func encryptionRules(plan wireguard.Plan) (string, error) {
	nodes, sources := map[string][]netip.Addr{"ip": nil, "ip6": nil}, map[string]netip.Addr{}
	for _, peer := range plan.Peers {
		for _, address := range peer.Destinations() {
			nodes[family(address)] = append(nodes[family(address)], address)
		}
	}
	for _, address := range append([]netip.Addr{plan.Tunnel}, plan.Addresses...) {
		sources[family(address)] = address
	}
	parsed, err := template.New("encryption").Parse(encryptionTemplate)
	if err != nil {
		return "", err
	}
	var script strings.Builder
	err = parsed.Execute(&script, map[string]any{
		"Table": encryptionTable, "Interface": podport.NodeInterface, "Encrypted": podport.EncryptedInterface,
		"Mark": wireguard.Mark, "TunnelPorts": plan.TunnelPorts, "Nodes": nodes, "Sources": sources,
	})
	return script.String(), err
}

func removeEncryption() error {
	return first(deleteTable(unix.NFPROTO_INET, encryptionTable), wireguard.Remove())
}
