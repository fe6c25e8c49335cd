package node

// The address of a pool moves while its former holders have the NAT entries of open connections. So a node passes the packets
// that it does not know to the latest former holder, and that node to the one before. They reply to the client directly.
//
// A UDP datagram does not show whether it begins a connection. So the last former holder returns those that no node knows. The
// holder asks only as long as conntrack remembers a silent connection, and afterwards passes on those that have not returned.

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"heddle.io/cni/internal/floating"
	"heddle.io/cni/internal/linux"
	"heddle.io/cni/internal/podport"
)

// handoverTable is a table of its own, so that the other rules work on a kernel without nft_dup_ipv4 and nft_dup_ipv6.
const handoverTable = "heddle_handover"

// handoverChain replaces the rules, and keeps the set.
const handoverChain = `table %[1]s ` + handoverTable + ` {
	set passed { typeof %[1]s saddr . udp sport . %[1]s daddr . udp dport; flags dynamic, timeout; }
}
flush table %[1]s ` + handoverTable + `
table %[1]s ` + handoverTable + ` {
	chain received {
		type filter hook prerouting priority -150
		iifname "` + podport.NodeInterface + `" accept
		ct state established,related accept
		%[2]s
	}
}
`

const (
	// A returned datagram has a hop limit that no client's has: systems begin with at most 128, or with 255. No node passes it
	// on again, so it cannot loop.
	returnedHopLimit  = 160
	returnedHopLimits = "129-160"

	linuxStreamTimeout = 120 // seconds
)

// formerHolder is a node that may still have connections to an address.
type formerHolder struct {
	Node    netip.Addr // in the pod network
	Gateway netip.Addr // its own address of that IP version
	Serves  bool       // whether it has ready back ends. Otherwise UDP and SCTP leave it, as they leave terminating endpoints
}

// move is the way of one address's UDP connections.
type move struct{ address, next netip.Addr }

// handover keeps its table equal to the notes.
type handover struct {
	script  string // as last applied
	applied bool
	moves   map[move]time.Time // when this node has learned of each
}

// apply returns warnings, because new connections work without the table.
func (h *handover) apply(n notes, silent []netip.Addr) (warnings []string) {
	script, err := h.rules(n, silent)
	switch {
	case err != nil || h.applied && script == h.script:
	case script == "":
		err = removeTables(handoverTable)
	default:
		_, err = nft(script, "-f", "-")
	}
	if h.script, h.applied = script, err == nil; err != nil {
		return []string{"connections end when the address of a pool moves, because this node cannot pass them on: " + err.Error()}
	}
	return nil
}

func (h *handover) rules(n notes, silent []netip.Addr) (string, error) {
	known := h.moves
	if h.moves = map[move]time.Time{}; len(n.formerHolders) == 0 {
		return "", nil
	}
	networks, err := linux.Networks()
	// A router would send the packet back to the holder.
	inLink := func(address netip.Addr) bool {
		return slices.ContainsFunc(networks, func(own linux.Network) bool { return own.Contains(address) && !own.IsSingleIP() })
	}
	self := n.networks[0].Address.Addr()
	seconds, _ := strconv.Atoi(linux.Sysctl("netfilter/nf_conntrack_udp_timeout_stream"))
	rules := map[string][]string{}
	for _, one := range n.floating {
		former := n.formerHolders[one.Address]
		if len(former) == 0 {
			continue
		}
		p := passing{address: one.Address, entries: n.entries, seconds: cmp.Or(seconds, linuxStreamTimeout)}
		own := slices.IndexFunc(former, func(holder formerHolder) bool { return holder.Node == self })
		for _, earlier := range slices.Backward(former[own+1:]) {
			if inLink(earlier.Gateway) && !slices.Contains(silent, earlier.Node) {
				if p.next = earlier.Gateway; earlier.Serves && inLink(one.Address) {
					p.nextServing = earlier.Gateway
				}
			}
		}
		p.returns = own >= 0 && former[own].Serves && inLink(one.Address) && heldElsewhere(one, self, silent)
		way := move{one.Address, p.nextServing}
		h.moves[way] = cmp.Or(known[way], time.Now())
		p.asks = time.Since(h.moves[way]) < time.Duration(p.seconds)*time.Second
		rules[family(one.Address)] = append(rules[family(one.Address)], p.rules()...)
	}
	var script strings.Builder
	for _, version := range []string{"ip", "ip6"} {
		if len(rules[version]) == 0 {
			fmt.Fprintf(&script, "table %[1]s %[2]s\ndelete table %[1]s %[2]s\n", version, handoverTable)
		} else {
			fmt.Fprintf(&script, handoverChain, version, strings.Join(rules[version], "\n\t\t"))
		}
	}
	fmt.Fprintf(&script, "list set %s heddle tunnel_ports\n", family(n.networks[0].Gateway)) // See rules.
	return script.String(), err
}

func heldElsewhere(address floating.Address, self netip.Addr, silent []netip.Addr) bool {
	holder := slices.IndexFunc(address.Nodes, func(node netip.Addr) bool { return !slices.Contains(silent, node) })
	return holder >= 0 && address.Nodes[holder] != self
}

// passing describes what this node does with the packets for one address that it does not know.
type passing struct {
	address           netip.Addr
	entries           []entry
	next, nextServing netip.Addr // former holders, for TCP and for the other protocols
	asks              bool       // whether any datagram may belong to a connection of a former holder
	returns           bool       // whether this node is a former holder that gets datagrams from the present one
	seconds           int        // for which conntrack remembers a silent UDP connection
}

// rules leaves other packets to the entries. So at the last former holder, a back end resets an unknown TCP connection.
func (p passing) rules() (rules []string) {
	ip, hopLimit, icmp := "ip", "ip ttl", "icmp type destination-unreachable"
	if p.address.Is6() {
		ip, hopLimit, icmp = "ip6", "ip6 hoplimit", "icmpv6 type packet-too-big"
	}
	add := func(parts ...string) {
		rules = append(rules, fmt.Sprintf("%s daddr %v %s", ip, p.address, strings.Join(parts, " ")))
	}
	// The hop limit ends a loop while the notes of two nodes disagree.
	pass := func(next netip.Addr) string { return fmt.Sprintf("%s > 1 dup to %v drop", hopLimit, next) }
	if segments := p.ports("tcp"); segments != "" && p.next.IsValid() {
		add(segments, "ct state new tcp flags & syn == 0", pass(p.next))
		// Other invalid segments belong to a known connection, which the next node would reset.
		add(segments, "ct state invalid tcp flags & (fin | rst) != 0", pass(p.next))
	}
	if packets := p.ports("sctp"); packets != "" && p.nextServing.IsValid() {
		add(packets, "ct state new,invalid @th,96,8 != 1", pass(p.nextServing)) // The first chunk is no INIT.
	}
	if datagrams := p.ports("udp"); datagrams != "" && (p.returns || p.nextServing.IsValid()) {
		connection := fmt.Sprintf("%[1]s saddr . udp sport . %[1]s daddr . udp dport", ip)
		remember := fmt.Sprintf("update @passed { %s timeout %ds }", connection, p.seconds)
		add(datagrams, hopLimit, returnedHopLimits, "delete @passed {", connection, "}")
		add(datagrams, hopLimit, returnedHopLimits, "accept")
		add(datagrams, "ct status confirmed accept")
		switch {
		case p.returns:
			if p.nextServing.IsValid() {
				add(datagrams, pass(p.nextServing))
			}
			add(datagrams, hopLimit, "set", strconv.Itoa(returnedHopLimit), pass(p.address))
		case p.asks:
			add(datagrams, remember, pass(p.nextServing))
		default:
			add(datagrams, connection, "@passed", remember, pass(p.nextServing))
		}
	}
	if p.next.IsValid() {
		add("ct state invalid", icmp, pass(p.next))
	}
	// A former holder would route these back to the holder.
	add("ct state invalid drop")
	return rules
}

// ports matches the entries of the address with a protocol. It is empty without any.
func (p passing) ports(protocol string) string {
	var ports []uint16
	for _, e := range p.entries {
		if e.Address == p.address && e.Protocol == protocol {
			ports = append(ports, e.Port)
		}
	}
	if len(ports) == 0 {
		return ""
	}
	return fmt.Sprintf("%s dport { %s }", protocol, listed(ports))
}
