package node

import (
	"errors"
	"flag"
	"fmt"
	"math"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"heddle.io/cni/internal/ovsdb"
)

type options struct {
	node, encapsulation          string
	tunnelAddress                netip.Addr
	controllers, controllersFile string
	tls, socket                  string
	datapathType, directBridge   string
	binFolder, confFolder        string
	readyFile                    string
	addresses                    []netip.Addr
	routed                       []netip.Prefix
	healthPort, wireguardPort    uint
	encrypt, remove, secondary   bool
}

func parseOptions(command string, arguments []string) (options, error) {
	var o options
	flags := flag.NewFlagSet("heddle-cni "+command, flag.ContinueOnError)
	flags.StringVar(&o.node, "node", "", "the node's `name` in Kubernetes")
	flags.TextVar(&o.tunnelAddress, "tunnel-address", netip.Addr{}, "the local `address` of tunnels")
	flags.StringVar(&o.encapsulation, "encapsulation", "geneve", "the `type` of tunnels: geneve or vxlan")
	flags.StringVar(&o.controllers, "controllers", "", "OVSDB `targets` such as ssl:192.0.2.11:6640, separated by commas")
	flags.StringVar(&o.controllersFile, "controllers-file", "", "a `file` with one target per line; it may appear late and change")
	flags.StringVar(&o.tls, "tls", "", "a `folder` with key.pem, certificate.pem and authority.pem")
	flags.StringVar(&o.socket, "ovsdb", ovsdb.DefaultSocket, "the `socket` of Open vSwitch's database")
	flags.StringVar(&o.datapathType, "datapath-type", "", "the `type` of the datapath: system or netdev")
	flags.StringVar(&o.directBridge, "direct-bridge", "", "the `bridge` by which pods reach nodes of the same network without tunnels")
	flags.StringVar(&o.binFolder, "cni-bin", "/opt/cni/bin", "the `folder` of CNI plugins")
	flags.StringVar(&o.confFolder, "cni-conf", "/etc/cni/net.d", "the `folder` of CNI configurations")
	flags.StringVar(&o.readyFile, "ready-file", "", "the `file` by which the command node reports its state to the command ready")
	flags.UintVar(&o.healthPort, "health-port", 10256, "the `port` on which load balancers check the node, as with kube-proxy; 0 for none")
	flags.BoolVar(&o.encrypt, "encrypt", false, "encrypt what pods send to other nodes, with WireGuard")
	flags.UintVar(&o.wireguardPort, "wireguard-port", 6647, "the UDP `port` of WireGuard on all nodes")
	flags.Func("addresses", "the Node's `addresses`, separated by commas; they follow the Node, and --encrypt covers the connections of pods to them", o.addAddresses)
	flags.Func("no-masquerade", "a `network` that sees the pods' own addresses; can be repeated", func(text string) error {
		network, err := netip.ParsePrefix(text)
		o.routed = append(o.routed, network)
		return err
	})
	flags.BoolVar(&o.secondary, "secondary", false, "serve only further interfaces, beside another pod network")
	flags.BoolVar(&o.remove, "remove", false, "undo the set-up, and exit")
	if err := flags.Parse(arguments); err != nil {
		return o, err
	}
	if flags.NArg() != 0 {
		return o, fmt.Errorf("unexpected argument %q", flags.Arg(0))
	}
	// Other processes use these paths too.
	var err error
	if o.socket, err = filepath.Abs(strings.TrimPrefix(o.socket, "unix:")); err == nil && o.tls != "" {
		o.tls, err = filepath.Abs(o.tls)
	}
	return o, err
}

func (o *options) addAddresses(list string) error {
	for text := range strings.SplitSeq(list, ",") {
		address, _ := netip.ParseAddr(text)
		if !isPlain(address) {
			return fmt.Errorf("%q is not an IP address", text)
		}
		o.addresses = append(o.addresses, address)
	}
	return nil
}

func (o options) validate() error {
	switch {
	case o.node == "":
		return errors.New("--node is missing")
	case !o.tunnelAddress.IsValid():
		return errors.New("--tunnel-address is missing")
	case defaultPorts[o.encapsulation] == 0:
		return errors.New("--encapsulation must be geneve or vxlan")
	case o.datapathType != "" && o.datapathType != "system" && o.datapathType != "netdev":
		return errors.New("--datapath-type must be system or netdev")
	case o.healthPort > math.MaxUint16:
		return errors.New("--health-port must be from 0 to 65535")
	case o.wireguardPort == 0 || o.wireguardPort > math.MaxUint16:
		return errors.New("--wireguard-port must be from 1 to 65535")
	case o.secondary && (o.encrypt || o.directBridge != ""):
		return errors.New("--encrypt and --direct-bridge need the pod network, and so exclude --secondary")
	case o.encrypt && o.directBridge != "":
		return errors.New("--direct-bridge would send clear text in spite of --encrypt")
	case (o.controllers == "") == (o.controllersFile == ""):
		return errors.New("use either --controllers or --controllers-file")
	case o.controllers != "":
		_, err := o.targets()
		return err
	}
	return nil
}

var targetSyntax = regexp.MustCompile(`^(tcp|ssl):([\w.-]+|\[[0-9a-fA-F:.]+\])(:\d{1,5})?$`)

// targets returns the addresses of the controllers; there is at least one.
func (o options) targets() ([]string, error) {
	text := o.controllers
	if o.controllersFile != "" {
		content, err := os.ReadFile(o.controllersFile)
		if err != nil {
			return nil, fmt.Errorf("waiting for the controllers' addresses: %w", err)
		}
		text = string(content)
	}
	targets := strings.Fields(strings.ReplaceAll(text, ",", " "))
	for _, target := range targets {
		if !targetSyntax.MatchString(target) {
			return nil, fmt.Errorf("the controller %q is not of the form ssl:ADDRESS:PORT or tcp:ADDRESS:PORT", target)
		}
	}
	if len(targets) == 0 {
		return nil, errors.New("waiting for the controllers' addresses: the list is empty")
	}
	return targets, nil
}
