package main

// Entries for session affinity, for programs on the node, and for SCTP.

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"heddle.io/cni/internal/linux"
)

func TestEachHiddenClientKeepsOneOfTheAffinityPorts(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		const ports = `,"affinityPorts":[1001,1002]`
		c.serve(c.pods, "10.96.0.2:80", "10.96.0.2:1001", "10.96.0.2:1002")
		c.apply("entry:a", entries("", 30001, "10.96.0.2", 80, ports), "entry:b", entries("203.0.113.1", 80, "10.96.0.2", 80, ports))
		c.outside.sh("%s", c.of("for n in $(seq 20 29); do ip address add 198.51.100.$n/32 dev eth0 nodad 2>/dev/null; done"))
		replies := map[string]bool{}
		for n := 20; n < 30; n++ {
			from := fmt.Sprint("198.51.100.", n)
			reply := c.ask(c.outside, "tcp", from, "192.0.2.11:30001", patience)
			c.expect(c.outside, both, from, "203.0.113.1:80", reply)
			replies[reply] = true
		}
		equal(t, "the replies", fmt.Sprint(replies), c.of("map[1001 sees 10.244.1.4:true 1002 sees 10.244.1.4:true]"))
		c.expect(c.machine, both, "", "192.0.2.11:30001", "80 sees 10.244.1.3")
	})
}

func TestAProgramOnTheNodeSeesOutsideClients(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		program := func(toPort int, endpoint string) string {
			return entries("", 0, "10.96.0.2", toPort, fmt.Sprintf(`,"program":%q`, c.at(endpoint)))
		}
		c.serve(c.pods, "10.96.0.2:80", "10.96.0.2:1001", "10.96.0.2:1002")
		c.serve(c.machine, "192.0.2.11:8080", "192.0.2.11:6081")
		c.apply("entry:a", entries("203.0.113.1", 80, "10.96.0.2", 1001, ""), "program:a", program(1001, "192.0.2.11:8080"),
			"entry:b", entries("", 30002, "10.96.0.2", 1002, ""), "program:b", program(1002, "192.0.2.11:6081"))
		c.expect(c.outside, both, client, "203.0.113.1:80", "8080 sees "+client)
		c.expect(c.machine, both, "", "203.0.113.1:80", "80 sees 10.244.1.3")
		c.expect(c.outside, "udp", client, "192.0.2.11:30002", "1002 sees 10.244.1.4")
	})
}

// The author of a pod can write any address into hostIP.
func TestAHostPortTakesOnlyAddressesOfTheNode(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		c.serve(c.pods, pod+":80")
		c.serve(c.outside, client+":443")
		c.apply("entry:a", entries(client, 443, pod, 80, `,"keepClient":true`), "entry:b", entries("192.0.2.11", 443, pod, 80, `,"keepClient":true`))
		c.expect(c.pods, both, "10.244.2.5", client+":443", "443 sees 192.0.2.11")
		c.expect(c.machine, both, "", client+":443", "443 sees 192.0.2.11")
		c.expect(c.outside, both, client, "192.0.2.11:443", "80 sees "+client)
	})
}

func TestOnlyTheSCTPConnectionsOfAChangedEntryEnd(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		c.sh("sysctl -q net.netfilter.nf_conntrack_checksum=0 net.netfilter.nf_conntrack_sctp_timeout_closed=300")
		c.serve(c.machine, "192.0.2.11:22")
		c.expect(c.outside, "tcp", client, "192.0.2.11:22", "22 sees "+client)
		// A raw socket needs no SCTP in the kernel. The packet is an INIT (RFC 9260 section 3.3.2).
		must(t, linux.Inside(c.outside.namespace, func() error {
			socket, err := net.Dial("ip:132", c.of("192.0.2.11"))
			if err != nil {
				return err
			}
			defer socket.Close()
			for port := byte(71); port <= 72 && err == nil; port++ {
				_, err = socket.Write([]byte{9, 9, 0, port, 12: 1, 15: 20, 19: 1, 21: 1, 25: 1, 27: 1, 31: 1})
			}
			return err
		}))
		tracked := func() string {
			return strings.Join(strings.Fields(c.sh(`grep sctp /proc/thread-self/net/nf_conntrack | grep -o 'dport=7.' | sort`)), " ")
		}
		await(t, "dport=71 dport=72", tracked)
		c.apply("entry:a", entries("", 71, "10.96.0.2", 1001, ""))
		equal(t, "the connections", tracked(), "dport=72")
	})
}
