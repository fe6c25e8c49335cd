package main

// Addresses that move between nodes. The machine of the pods also stands in for another node, 10.244.2.2.

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"
)

func (c *cluster) proxies() string { return c.sh("ip neighbour show proxy") }

func (c *cluster) options() string {
	return c.vsctl("get", "Open_vSwitch", ".", "external_ids:ovn-cms-options")
}

func TestTheFirstLivingNodeHoldsAnAddress(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		address, other := c.of("192.0.2.50"), c.of("10.244.2.2/32 dev eth0")
		c.serve(c.pods, "10.96.0.2:1001")
		c.pods.sh("ip address add %s", other)
		c.apply("entry:a", entries("192.0.2.50", 80, "10.96.0.2", 1001, ""), "floating:a", `[
			{"address":"192.0.2.50","nodes":["10.244.2.2","10.244.1.2"],"layer2":true},
			{"address":"192.0.2.51","nodes":["10.244.1.2","10.244.2.2"],"layer2":true},
			{"address":"192.0.2.52","nodes":["10.244.1.2"]}]`)
		await(t, c.of("192.0.2.51"), c.proxies)
		equal(t, "the number of entries", strings.Count(c.proxies(), "proxy"), 1)

		// The client remembers the other node, so only an announcement helps in time.
		c.outside.sh("ip neighbour replace %s dev eth0 lladdr 02:00:00:00:00:12 nud reachable", address)
		c.pods.sh("ip address del %s", other)
		died := time.Now()
		c.awaitReply(c.outside, "tcp", client, "192.0.2.50:80", "1001 sees 10.244.1.4")
		if pause := time.Since(died); pause > 3*time.Second {
			t.Errorf("the address moved after %v", pause)
		}
		await(t, c.of("heddle-misses=10.244.2.2"), c.options)

		kill(c.daemon)
		c.outside.sh("ip neighbour flush all")
		c.expect(c.outside, both, client, "192.0.2.50:80", "1001 sees 10.244.1.4")
		daemon := c.startDaemon("--controllers", "tcp:192.0.2.11:6640")
		log := func() string { return c.file("log") }
		await(t, "holding the address "+address, log)
		lacks(t, log(), "gave up")
		has(t, c.options(), "heddle-misses")

		c.pods.sh("ip address add %s", other)
		await(t, "gave up the address "+address, log)
		lacks(t, c.proxies(), address)
		await(t, "false", func() string { return fmt.Sprint(strings.Contains(c.options(), "misses")) })

		kill(daemon)
		c.run(c.program, c.daemonArguments("--remove")...)
		equal(t, "the rest", c.proxies()+c.sh("%s", c.of("ip route show proto 73")), "")
	})
}

func TestANodeWithoutItsSwitchHoldsNothingAndBlamesNoOther(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		c.pods.sh("%s", c.of("ip address add 10.244.2.2/32 dev eth0"))
		c.serve(c.machine, "192.0.2.11:22")
		c.apply("peer:n1", `"10.244.1.2"`, "peer:n2", `"10.244.2.2"`, "floating:a", `[{"address":"192.0.2.50","nodes":["10.244.1.2"],"layer2":true}]`)
		await(t, c.of("192.0.2.50"), c.proxies)
		c.expect(c.outside, both, client, "192.0.2.50:22", "silent")
		c.pods.sh("ip link set eth0 down")
		await(t, "", c.proxies)
		lacks(t, c.options(), "misses")
	})
}

func TestTheRoutersMACChoosesTheEgressAddress(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		const note = `[{"address":%q,"nodes":["10.244.1.2"],"layer2":true,"egressMac":"0a:5a:00:00:00:01"}]`
		// As the router does, the machine keeps its usual MAC address for all other packets.
		sendFrom := func(mac string) {
			c.pods.sh(`nft 'table netdev router; delete table netdev router; table netdev router {
				chain a { type filter hook egress device eth0 priority 0; %s ether saddr set %s; }; }'`, c.of("ip daddr "+client), mac)
		}
		c.serve(c.outside, client+":80")
		early, err := c.dial(c.pods, "udp", pod, client+":80", time.Second)
		equal(t, "the first reply", exchange(early, err, 5*time.Second), c.of("80 sees 192.0.2.11"))
		sendFrom("0a:5a:00:00:00:01")
		c.expect(c.pods, both, pod, client+":80", "silent")

		for _, address := range []string{"192.0.2.60", "192.0.2.61"} {
			c.note("floating:a", fmt.Sprintf(note, address))
			await(t, c.of(address), c.proxies)
			c.expect(c.pods, both, "10.244.2.5", client+":80", "80 sees "+address)
			equal(t, "the reply to an older socket", exchange(early, nil, 5*time.Second), c.of("80 sees "+address))
		}
		sendFrom("0a:5a:00:00:00:02")
		c.expect(c.pods, both, pod, client+":80", "silent")
		c.apply("floating:b", strings.Replace(fmt.Sprintf(note, "192.0.2.62"), ":01", ":02", 1))
		await(t, c.of("192.0.2.62"), c.proxies)
		equal(t, "the reply after a change between two addresses", exchange(early, nil, 5*time.Second), c.of("80 sees 192.0.2.62"))
		sendFrom("0a:58:00:00:00:01")
		c.expect(c.pods, both, pod, client+":80", "80 sees 192.0.2.11")
	})
}

func TestClosedPodsReachOnlyNodesAndOtherDestinations(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		single := func(address string) netip.Prefix {
			ip := netip.MustParseAddr(c.of(address))
			return netip.PrefixFrom(ip, ip.BitLen())
		}
		c.serve(c.outside, client+":80")
		c.apply("closed:e", fmt.Sprintf(`{"pods":[%q],"destinations":[%q]}`, single(pod), single("192.0.2.50")))
		c.expect(c.pods, both, pod, client+":80", "80 sees 192.0.2.11")
		c.apply("closed:e", fmt.Sprintf(`{"pods":[%q]}`, single(pod)))
		c.expect(c.pods, both, pod, client+":80", "silent")
		c.expect(c.pods, both, "10.244.2.5", client+":80", "80 sees 192.0.2.11")
		c.apply("nodes", fmt.Sprintf(`[%q]`, single(client)))
		c.expect(c.pods, both, pod, client+":80", "80 sees 192.0.2.11")
	})
}
