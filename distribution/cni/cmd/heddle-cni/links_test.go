package main

// The link addresses of tenant networks.

import (
	"strings"
	"testing"
)

func TestTheNextOwnerOfALinkAddressGetsNoConnections(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		const links = "pods:k8s.tenants:out"
		// The pods stand in for the routers of two tenant networks.
		network, red, blue := `["10.244.1.0/24"]`, `["10.244.1.5"]`, `["10.244.1.1"]`
		c.sh("sysctl -q net.netfilter.nf_conntrack_udp_timeout=300")
		c.serve(c.outside, client+":53")
		connect := func() {
			for _, source := range []string{"10.244.1.5", "10.244.1.1"} {
				c.expect(c.pods, "udp", source, client+":53", "53 sees 192.0.2.11")
			}
		}
		tracked := func() string { // the last digit of each source
			return strings.Join(strings.Fields(c.sh(`awk '/udp.*dport=53 / {print substr($6, length($6))}' /proc/thread-self/net/nf_conntrack | sort -u`)), " ")
		}
		c.apply(links, network, "link:red", red, "link:blue", blue)
		connect()
		equal(t, "the sources", tracked(), "1 5")
		c.apply("link:red", "[]", "link:green", red)
		await(t, "1", tracked)
		connect()
		c.apply("link:blue", "[]")
		await(t, "5", tracked)
	})
}
