package node

import (
	_ "embed" // for the template
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"text/template"

	"heddle.io/cni/internal/podport"
)

// kubeProxyMark is the default mark by which kube-proxy requests masquerading.
const kubeProxyMark uint32 = 0x4000

// deleteTables succeeds also if the tables do not exist.
const deleteTables = "table ip heddle\ndelete table ip heddle\ntable ip6 heddle\ndelete table ip6 heddle\n"

//go:embed rules.nft
var rulesTemplate string

// table holds the values for rules.nft.
type table struct {
	network
	IP, Type                  string
	Unserved                  string // local addresses without node ports; systemd-resolved, for one, listens there
	Interface, PodPrefix      string
	KubeProxyMark, OtherMarks uint32
	Pods, Services            []netip.Prefix
	TunnelPorts               []uint16
	Elements                  map[string][]string // by the name of their set or map
	Sources                   [][]netip.Prefix    // one chain for each
	Affinities                []entry             // one chain for each
	Egress                    []egress
	Closed                    []closure
	Nodes, Routed, Links      []netip.Prefix
	Zones                     map[string]uint32 // by the MAC address of an egress address
	Client                    string
}

// For returns the values for the chain of "inside" or "outside" clients.
func (t table) For(client string) table {
	t.Client = client
	return t
}

// rules returns a script for nft that replaces the tables in one transaction. Connections keep their translations.
func rules(n notes, tunnelPorts []uint16) (string, error) {
	parsed, err := template.New("rules").Parse(rulesTemplate)
	if err != nil {
		return "", err
	}
	var script strings.Builder
	script.WriteString(deleteTables)
	for _, own := range n.networks {
		t := table{
			network: own, IP: family(own.Gateway), Type: "ipv4_addr", Unserved: "{ 127.0.0.0, 127.0.0.2-127.255.255.255 }",
			Interface: podport.NodeInterface, PodPrefix: podport.Prefix, KubeProxyMark: kubeProxyMark, OtherMarks: ^kubeProxyMark,
			Pods: ofVersion(n.pods, own.Gateway), Services: ofVersion(n.services, own.Gateway), TunnelPorts: tunnelPorts,
			Elements: map[string][]string{},
		}
		if own.Gateway.Is6() {
			t.Type, t.Unserved = "ipv6_addr", "{ ::1, fe80::/10 }"
		}
		for _, e := range n.entries {
			if e.To.Is4() == own.Gateway.Is4() {
				t.addEntry(e)
			}
		}
		for _, e := range n.egress {
			if e.Address.Is4() == own.Gateway.Is4() {
				t.Egress = append(t.Egress, e)
			}
		}
		t.Zones = egressZones(t.Egress)
		usable := func(all []netip.Prefix) []netip.Prefix { return outermost(ofVersion(all, own.Gateway)) }
		t.Nodes, t.Routed, t.Links = usable(n.nodes), usable(n.routed), usable(n.links)
		for _, one := range n.closed {
			t.Closed = append(t.Closed, closure{usable(one.Pods), usable(one.Destinations)})
		}
		if err := first(parsed.Execute(&script, t), n.paths.writeRules(&script, own.Gateway, tunnelPorts)); err != nil {
			return "", err
		}
	}
	// nft 1.0.6 crashes when it reads a set that nft 1.1.2 or later has written. It reads the sets of all tables,
	// unless the last command lists one.
	fmt.Fprintf(&script, "list set %s heddle tunnel_ports\n", family(n.networks[0].Gateway))
	return script.String(), nil
}

func (t *table) addEntry(e entry) {
	add := func(set, format string, values ...any) {
		t.Elements[set] = append(t.Elements[set], fmt.Sprintf(format, values...))
	}
	// A number, because nft looks up names in /etc/protocols, which an image may lack.
	protocol := protocolNumbers[e.Protocol]
	kind, key := "local", fmt.Sprintf("%d . %d", protocol, e.Port)
	if e.Address.IsValid() {
		kind, key = "address", fmt.Sprintf("%v . %s", e.Address, key)
		if contains(t.Pods, e.To) {
			add("host_ports", "%s", key)
		}
	}
	switch {
	case e.Program.IsValid():
		add(kind+"_outside", "%s : %v . %d", key, e.Program.Addr(), e.Program.Port())
	case len(e.AffinityPorts) > 1:
		add(kind+"_affinity", "%s : goto affinity_%d", key, len(t.Affinities))
		t.Affinities = append(t.Affinities, e)
	default:
		add(kind+"_outside", "%s : %v . %d", key, e.To, e.ToPort)
	}
	add(kind+"_inside", "%s : %v . %d", key, e.To, e.InsidePort)
	if !e.KeepClient {
		for _, port := range append([]uint16{e.ToPort}, e.AffinityPorts...) {
			add("hide_client", "%v . %d . %d", e.To, protocol, port)
		}
	}
	if e.Sources != nil {
		add(kind+"_sources", "%s : jump sources_%d", key, len(t.Sources))
		t.Sources = append(t.Sources, *e.Sources)
	}
	if slices.Contains(endless, e.Protocol) {
		one := versionOf(e)
		add(e.Protocol+"_entries", "%v . %d . %d", one.address, one.port, one.digest)
	}
}

var protocolNumbers = map[string]uint8{"tcp": 6, "udp": 17, "sctp": 132}

// listed returns ports as the elements of a set.
func listed(ports []uint16) string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(ports), "[]"), " ", ", ")
}

func family(address netip.Addr) string {
	if address.Is4() {
		return "ip"
	}
	return "ip6"
}
