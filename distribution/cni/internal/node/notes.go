package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sort"
	"strings"

	"heddle.io/cni/internal/floating"
)

const notePrefix = "heddle-host:"

// notes holds what the controller has written into the external_ids of the node's interface. The values come from users, so
// everything that reaches nft has a type that can hold only an address or a number, or is compared with a fixed list.
type notes struct {
	networks       []network
	pods, services []netip.Prefix // sorted, and none contains another
	entries        []entry        // at most one for each destination
	checks         map[uint16]healthCheck
	leaving        bool     // whether the node is about to be deleted
	faults         []string // notes that are ignored

	floating []floating.Address
	egress   []egress
	peers    []netip.Addr // the nodes that watch each other
	closed   []closure
	nodes    []netip.Prefix // their addresses, while there are closures
	routed   []netip.Prefix // from --no-masquerade
	links    []netip.Prefix // the part of pods that has the sources of tenant networks

	sources owners   // of the tenant networks and VMs whose way out this node is
	ended   []string // "ADDRESS PORT" of the latest pods with an EgressAddress that have ended

	formerHolders map[netip.Addr][]formerHolder // of the addresses of pools; the latest is first
	nodeAddresses []netip.Addr                  // of all Nodes
	paths         nodePaths
}

// network is the node's own network of pods for one IP version.
type network struct {
	Address                          netip.Prefix
	Gateway, OwnSource, ClientSource netip.Addr
}

// entry is a node port, an external address or a hostPort: a destination that Linux translates.
type entry struct {
	Address            netip.Addr // invalid for all local addresses
	Protocol           string
	Port               uint16
	To                 netip.Addr
	ToPort, InsidePort uint16
	KeepClient         bool
	Sources            *[]netip.Prefix // nil admits all clients
	// Ports that replace ToPort, one for each client. They show the session affinity of a service which hidden clients differ.
	AffinityPorts []uint16 `json:",omitzero"`
	// A program on this node, which gets the connections of outside clients instead of To.
	Program netip.AddrPort `json:",omitzero"`
}

type destination struct {
	address  netip.Addr // unspecified for all local addresses
	protocol string
	port     uint16
}

func (e entry) destination() destination {
	if !e.Address.IsValid() {
		return destination{unspecified(e.To), e.Protocol, e.Port}
	}
	return destination{e.Address, e.Protocol, e.Port}
}

var errUnknownNode = errors.New("waiting for the controller to configure this node; check that it runs, and that the Node has a podCIDR")

// parseNotes fails only if the node's own note is missing or invalid. Any other invalid note affects only itself.
func parseNotes(ids map[string]string, tunnelPorts []uint16) (notes, error) {
	n := notes{checks: map[uint16]healthCheck{}, sources: owners{}, formerHolders: map[netip.Addr][]formerHolder{}}
	text, known := ids[notePrefix+"node"]
	if !known {
		return n, errUnknownNode
	}
	if err := n.readNetworks(text); err != nil {
		return n, fmt.Errorf("the controller wrote the invalid %snode %s: %w", notePrefix, text, err)
	}
	taken := map[destination]bool{}
	reserved := map[uint16]bool{}
	for _, port := range tunnelPorts {
		reserved[port] = true
	}
	for _, key := range sortedKeys(ids) {
		if !strings.HasPrefix(key, notePrefix) {
			continue
		}
		var err error
		switch kind, name, _ := strings.Cut(key[len(notePrefix):], ":"); kind {
		case "pods":
			if n.pods, err = appendNetworks(n.pods, ids[key]); name == "k8s.tenants:out" {
				n.links, _ = appendNetworks(nil, ids[key])
			}
		case "link", "exit":
			err = n.sources.read(name, ids[key])
		case "ended":
			err = json.Unmarshal([]byte(ids[key]), &n.ended)
		case "addresses":
			var addresses []netip.Addr
			addresses, err = parseAddresses(ids[key])
			n.nodeAddresses = append(n.nodeAddresses, addresses...)
		case "services":
			n.services, err = appendNetworks(n.services, ids[key])
		case "entry":
			err = n.readEntries(ids[key], taken, reserved)
		case "program":
			err = n.readPrograms(ids[key], reserved)
		case "floating":
			err = n.readFloating(ids[key])
		case "closed":
			err = n.readClosure(ids[key])
		case "nodes":
			n.nodes, err = appendNetworks(nil, ids[key])
		case "peer":
			err = n.readPeer(ids[key])
		case "leaving":
			err = json.Unmarshal([]byte(ids[key]), &n.leaving)
		case "health":
			err = n.readCheck(name, ids[key], ids[notePrefix+"local:"+name])
		}
		if err != nil {
			n.faults = append(n.faults, fmt.Sprintf("ignoring %q, or a part of it: %v", key, err))
		}
	}
	n.pods, n.services = outermost(n.pods), outermost(n.services)
	return n, nil
}

func (n *notes) readNetworks(text string) error {
	var note struct{ Networks []network }
	if err := json.Unmarshal([]byte(text), &note); err != nil {
		return err
	}
	for _, one := range note.Networks {
		// Contains refuses invalid addresses, and those with a zone, which is free text.
		if !one.Address.Contains(one.Gateway) || !one.Address.Contains(one.OwnSource) || !one.Address.Contains(one.ClientSource) {
			return errors.New("an address is outside its network")
		}
		if _, present := n.network(one.Gateway); present {
			return errors.New("two networks have the same IP version")
		}
		n.networks, n.pods = append(n.networks, one), append(n.pods, one.Address)
	}
	if len(n.networks) == 0 {
		return errors.New("it has no network")
	}
	return nil
}

// network returns the node's network of an address's IP version.
func (n notes) network(address netip.Addr) (network, bool) {
	for _, one := range n.networks {
		if one.Gateway.Is4() == address.Is4() {
			return one, true
		}
	}
	return network{}, false
}

// hostPorts returns the entries that lead to pods, not to services.
func (n notes) hostPorts() []entry {
	return slices.DeleteFunc(slices.Clone(n.entries), func(e entry) bool { return contains(n.services, e.To) })
}

func contains(networks []netip.Prefix, address netip.Addr) bool {
	return slices.ContainsFunc(networks, func(one netip.Prefix) bool { return one.Contains(address) })
}

func appendNetworks(all []netip.Prefix, text string) ([]netip.Prefix, error) {
	var networks []netip.Prefix
	if err := json.Unmarshal([]byte(text), &networks); err != nil {
		return all, err
	}
	for _, one := range networks {
		if !isPlain(one.Addr()) || one.Bits() == 0 { // That route would replace the node's default route.
			return all, fmt.Errorf("%v is not a network of a cluster", one)
		}
	}
	return append(all, networks...), nil
}

func (n *notes) readEntries(text string, taken map[destination]bool, tunnelPorts map[uint16]bool) error {
	var elements []json.RawMessage
	fault := json.Unmarshal([]byte(text), &elements)
	for _, element := range elements {
		var e entry
		err := json.Unmarshal(element, &e)
		switch {
		case err != nil:
		case protocolNumbers[e.Protocol] == 0:
			err = fmt.Errorf("unknown protocol %q", e.Protocol)
		case e.Port == 0 || e.ToPort == 0 || slices.Contains(e.AffinityPorts, 0):
			err = errors.New("a port is missing")
		case !isPlain(e.To) || !isPlain(e.destination().address) || e.destination().address.Is4() != e.To.Is4():
			err = errors.New("its addresses are not of one IP version")
		case e.Protocol == "udp" && tunnelPorts[e.Port]: // The entry would take the packets of tunnels.
			err = fmt.Errorf("tunnels use UDP port %d", e.Port)
		case taken[e.destination()]:
			err = fmt.Errorf("an earlier entry has %s port %d", e.Protocol, e.Port)
		default:
			taken[e.destination()] = true
			n.entries = append(n.entries, e.normalised())
		}
		fault = first(fault, err)
	}
	return fault
}

// readPrograms completes the entries, whose keys sort before this note's.
func (n *notes) readPrograms(text string, tunnelPorts map[uint16]bool) error {
	var programs []entry
	if err := json.Unmarshal([]byte(text), &programs); err != nil {
		return err
	}
	for _, one := range programs {
		if address := one.Program.Addr(); !isPlain(address) || !address.IsGlobalUnicast() || address.Is4() != one.To.Is4() {
			return fmt.Errorf("%q cannot serve %q", address, one.To)
		}
		if one.Protocol == "udp" && tunnelPorts[one.Program.Port()] {
			return fmt.Errorf("tunnels use UDP port %d", one.Program.Port())
		}
		for i, e := range n.entries {
			if e.To == one.To && e.Protocol == one.Protocol && e.ToPort == one.ToPort {
				n.entries[i].Program = one.Program
			}
		}
	}
	return nil
}

func (e entry) normalised() entry {
	e.Program = netip.AddrPort{}
	if e.Address.IsUnspecified() {
		e.Address = netip.Addr{}
	}
	if e.InsidePort == 0 {
		e.InsidePort = e.ToPort
	}
	if e.Sources != nil {
		*e.Sources = outermost(ofVersion(*e.Sources, e.To))
	}
	return e
}

func (n *notes) readCheck(service, portText, endpointsText string) error {
	var port uint16
	var check healthCheck
	check.Service.Namespace, check.Service.Name, _ = strings.Cut(service, "/")
	if err := json.Unmarshal([]byte(portText), &port); err != nil || port == 0 {
		return fmt.Errorf("%q is not a port", portText)
	}
	if _, taken := n.checks[port]; taken {
		return fmt.Errorf("an earlier health check has port %d", port)
	}
	_ = json.Unmarshal([]byte(endpointsText), &check.LocalEndpoints) // Without a valid number there is no endpoint.
	n.checks[port] = check
	return nil
}

func unspecified(sample netip.Addr) netip.Addr { return netip.PrefixFrom(sample, 0).Masked().Addr() }

func isPlain(address netip.Addr) bool {
	return address.IsValid() && address.Zone() == "" && !address.Is4In6()
}

func ofVersion(networks []netip.Prefix, sample netip.Addr) []netip.Prefix {
	var chosen []netip.Prefix
	for _, one := range networks {
		if isPlain(one.Addr()) && one.Addr().Is4() == sample.Is4() {
			chosen = append(chosen, one)
		}
	}
	return chosen
}

// outermost sorts networks and drops those within others, because nft refuses overlapping elements.
func outermost(networks []netip.Prefix) []netip.Prefix {
	for i := range networks {
		networks[i] = networks[i].Masked()
	}
	sort.Slice(networks, func(i, j int) bool {
		a, b := networks[i], networks[j]
		return a.Addr().Less(b.Addr()) || a.Addr() == b.Addr() && a.Bits() < b.Bits()
	})
	var kept []netip.Prefix
	for _, one := range networks {
		if len(kept) == 0 || !kept[len(kept)-1].Contains(one.Addr()) {
			kept = append(kept, one)
		}
	}
	return kept
}

func sortedKeys[V any](all map[string]V) []string {
	keys := make([]string, 0, len(all))
	for key := range all {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	return keys
}
