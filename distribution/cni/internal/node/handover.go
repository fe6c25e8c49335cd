package node

// The address of a pool moves while its former holders have the NAT entries of open TCP connections. So a node passes the
// segments that it does not know to the latest former holder, and that node to the one before. They reply to the client directly.

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"heddle.io/cni/internal/floating"
	"heddle.io/cni/internal/linux"
	"heddle.io/cni/internal/podport"
)

// handoverTable is a table of its own, so that the other rules work on a kernel without nft_dup_ipv4 and nft_dup_ipv6.
const handoverTable = "heddle_handover"

const handoverChain = `table %[1]s ` + handoverTable + ` {
	chain received {
		type filter hook prerouting priority -150
		iifname "` + podport.NodeInterface + `" accept
		ct state established,related accept
		%[2]s
	}
}
`

// formerHolder is a node that may still have connections to an address.
type formerHolder struct {
	Node    netip.Addr // in the pod network
	Gateway netip.Addr // its own address of that IP version
}

// handover keeps its table equal to the notes.
type handover struct {
	script  string // as last applied
	applied bool
}

// apply returns warnings, because new connections work without the table.
func (h *handover) apply(n notes, silent []netip.Addr) (warnings []string) {
	script, err := handoverRules(n, silent)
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

func handoverRules(n notes, silent []netip.Addr) (string, error) {
	if len(n.formerHolders) == 0 {
		return "", nil
	}
	networks, err := linux.Networks()
	usable := func(one formerHolder) bool {
		// A router would send the packet back to the holder.
		neighbour := slices.ContainsFunc(networks, func(own linux.Network) bool { return own.Contains(one.Gateway) && !own.IsSingleIP() })
		return neighbour && !slices.Contains(silent, one.Node)
	}
	rules := map[string][]string{}
	for _, one := range n.floating {
		former := n.formerHolders[one.Address]
		own := slices.IndexFunc(former, func(holder formerHolder) bool { return holder.Node == n.networks[0].Address.Addr() })
		var next netip.Addr
		if later := slices.IndexFunc(former[own+1:], usable); later >= 0 {
			next = former[own+1+later].Gateway
		}
		if len(former) != 0 {
			rules[family(one.Address)] = append(rules[family(one.Address)], passOn(one, n.entries, next)...)
		}
	}
	var script strings.Builder
	for _, version := range []string{"ip", "ip6"} {
		fmt.Fprintf(&script, "table %[1]s %[2]s\ndelete table %[1]s %[2]s\n", version, handoverTable)
		if len(rules[version]) != 0 {
			fmt.Fprintf(&script, handoverChain, version, strings.Join(rules[version], "\n\t\t"))
		}
	}
	fmt.Fprintf(&script, "list set %s heddle tunnel_ports\n", family(n.networks[0].Gateway)) // See rules.
	return script.String(), err
}

// passOn returns the rules for one address. The last former holder has no next one, and lets a back end reset the connection.
func passOn(held floating.Address, entries []entry, next netip.Addr) []string {
	var ports []string
	for _, e := range entries {
		if e.Address == held.Address && e.Protocol == "tcp" {
			ports = append(ports, fmt.Sprint(e.Port))
		}
	}
	to := fmt.Sprintf("%s daddr %v ", family(held.Address), held.Address)
	// The hop limit ends a loop while the notes of two nodes disagree.
	icmp, pass := "icmp type destination-unreachable", fmt.Sprintf(" ip ttl > 1 dup to %v drop", next)
	if held.Address.Is6() {
		icmp, pass = "icmpv6 type packet-too-big", fmt.Sprintf(" ip6 hoplimit > 1 dup to %v drop", next)
	}
	var rules []string
	if next.IsValid() && len(ports) != 0 {
		segments := to + "tcp dport { " + strings.Join(ports, ", ") + " } "
		rules = []string{
			segments + "ct state new tcp flags & syn == 0" + pass,
			// Other invalid segments belong to a known connection, which the next node would reset.
			segments + "ct state invalid tcp flags & (fin | rst) != 0" + pass,
			to + "ct state invalid " + icmp + pass,
		}
	}
	// A former holder would route these back to the holder.
	return append(rules, to+"ct state invalid drop")
}
