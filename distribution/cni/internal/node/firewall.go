package node

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os/exec"
	"sort"
	"strconv"
	"strings"

	"heddle.io/cni/internal/linux"
	"heddle.io/cni/internal/ovsdb"
)

// ipvsInterface exists where kube-proxy runs in the mode IPVS. That mode acts after Heddle's chains, and refuses the spare
// ports of cluster IPs. So the node leaves the entries of services to it.
const ipvsInterface = "kube-ipvs0"

var defaultPorts = map[string]uint16{"geneve": 6081, "vxlan": 4789}

// firewall keeps the nftables tables equal to the notes.
type firewall struct {
	script  string                // as last applied
	entries map[entryVersion]bool // the entries that conntrack agrees with; nil after a start
	egress  []egress              // as last applied
	owned   notes                 // with the owners that conntrack agrees with
}

func (f *firewall) apply(n notes, tunnelPorts []uint16) error {
	unflushed := flushSources(f.owned, n)
	if unflushed == nil {
		f.owned = n
	}
	return first(f.applyRules(n, tunnelPorts), unflushed)
}

func (f *firewall) applyRules(n notes, tunnelPorts []uint16) error {
	ipvs, err := linux.Link(ipvsInterface)
	if err != nil {
		return err
	}
	if ipvs != nil {
		n.entries = n.hostPorts()
	}
	script, err := rules(n, tunnelPorts)
	if err != nil || script == f.script {
		return err
	}
	entries := entryVersions(n)
	if f.entries == nil {
		f.entries = installedVersions()
	}
	if _, err := nft(script, "-f", "-"); err != nil {
		return err
	}
	if err := first(flushEntries(f.entries, entries), flushEgress(f.egress, n.egress)); err != nil {
		return err
	}
	f.script, f.entries, f.egress = script, entries, n.egress
	return nil
}

// inspect notices that another program has removed the tables, so that the next apply restores them. It returns warnings
// about chains that drop forwarded packets.
func (f *firewall) inspect(n notes) []string {
	var listing struct {
		Nftables []struct {
			Chain struct{ Family, Table, Name, Hook, Policy string }
		}
	}
	output, err := nft("", "-j", "list", "chains")
	if err == nil {
		err = json.Unmarshal(output, &listing)
	}
	if err != nil {
		return []string{err.Error()}
	}
	var warnings []string
	present := map[[2]string]bool{}
	for _, object := range listing.Nftables {
		chain := object.Chain
		present[[2]string{chain.Family, chain.Table}] = true
		if chain.Hook == "forward" && chain.Policy == "drop" && chain.Family != "bridge" {
			warnings = append(warnings, allowForwarding(chain.Family, chain.Table, chain.Name))
		}
	}
	for _, own := range n.networks {
		if ip := family(own.Gateway); !present[[2]string{ip, "heddle"}] || !present[[2]string{ip, pathsTable}] {
			f.script, f.entries = "", nil
		}
	}
	return warnings
}

// tunnelPorts returns the UDP ports on which this node receives tunnel packets, or soon will.
func tunnelPorts(interfaces []ovsdb.Row, encapsulation string) []uint16 {
	ports := []uint16{defaultPorts[encapsulation]}
	seen := map[uint16]bool{0: true, ports[0]: true}
	for _, row := range interfaces {
		port := defaultPorts[row.String("type")]
		if chosen, err := strconv.ParseUint(row.Map("options")["dst_port"], 10, 16); err == nil {
			port = uint16(chosen)
		}
		if !seen[port] {
			ports, seen[port] = append(ports, port), true
		}
	}
	sort.Slice(ports, func(i, j int) bool { return ports[i] < ports[j] })
	return ports
}

func nft(input string, arguments ...string) ([]byte, error) {
	var complaint bytes.Buffer
	command := exec.Command("nft", arguments...)
	command.Stdin, command.Stderr = strings.NewReader(input), &complaint
	output, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("nft %s: %w: %.500s", strings.Join(arguments, " "), err, strings.TrimSpace(complaint.String()))
	}
	return output, nil
}
