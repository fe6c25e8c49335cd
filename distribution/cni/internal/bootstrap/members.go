package bootstrap

import (
	"crypto/sha256"
	"fmt"
	"net"
	"sort"
	"strconv"
	"strings"
)

// members has the IP address of each node with a controller, by the node's name.
type members map[string]string

func parseMembers(text string) (members, error) {
	result := members{}
	for _, line := range strings.Split(text, "\n") {
		words := strings.Fields(line)
		if len(words) == 2 && net.ParseIP(words[1]) != nil {
			result[words[0]] = words[1]
		} else if len(words) != 0 {
			return nil, fmt.Errorf(`%q in the ConfigMap %s is not "NODE ADDRESS"`, line, configMapName)
		}
	}
	return result, nil
}

func (m members) String() string {
	return m.join("", func(node, address string) string { return node + " " + address + "\n" })
}

// fill adds candidates until there are count members.
func (m members) fill(candidates members, count int) {
	for _, node := range candidates.nodes() {
		if _, known := m[node]; !known && len(m) < count {
			m[node] = candidates[node]
		}
	}
}

// targets returns the lines of controllersFile.
func (m members) targets(scheme string, port int) string {
	return m.join("", func(_, address string) string {
		return scheme + ":" + net.JoinHostPort(address, strconv.Itoa(port)) + "\n"
	})
}

// setting returns the value of Heddle's setting cluster.members.
func (m members) setting(port int) string {
	return m.join(",", func(node, address string) string {
		return memberName(node) + "=" + net.JoinHostPort(address, strconv.Itoa(port))
	})
}

func (m members) join(separator string, format func(node, address string) string) string {
	var parts []string
	for _, node := range m.nodes() {
		parts = append(parts, format(node, m[node]))
	}
	return strings.Join(parts, separator)
}

func (m members) nodes() []string {
	var nodes []string
	for node := range m {
		nodes = append(nodes, node)
	}
	sort.Strings(nodes)
	return nodes
}

// memberName returns the name of a node's controller, which has at most 64 characters. No node has an underscore in its
// name, so no node's certificate is a member's.
func memberName(node string) string {
	name := "controller_" + node
	if len(name) <= 64 {
		return name
	}
	hash := sha256.Sum256([]byte(node))
	return fmt.Sprintf("%s_%x", name[:51], hash[:6])
}
