package main

// What a node does so that maintenance, long packets and ended pods disturb no other traffic.

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"heddle.io/cni/internal/linux"
)

// tracked returns the node's conntrack entries with a source, in either direction.
func (c *cluster) tracked(source string) func() string {
	listed := netip.MustParseAddr(c.of(source)).StringExpanded()
	return func() string { return c.sh("grep -F 'src=%s ' /proc/thread-self/net/nf_conntrack || true", listed) }
}

func (c *cluster) listenUDP(m *machine, endpoint string) (socket *net.UDPConn) {
	await(c.t, "<nil>", func() string {
		return fmt.Sprint(linux.Inside(m.namespace, func() (err error) {
			socket, err = net.ListenUDP("udp", net.UDPAddrFromAddrPort(c.at(endpoint)))
			return err
		}))
	})
	c.t.Cleanup(func() { socket.Close() })
	return socket
}

// addPodOfAnotherNode makes the machine outside stand in for the node n2, with a pod behind it. A router leads to the address of n3.
func (c *cluster) addPodOfAnotherNode() *machine {
	inner := newMachine(c.t)
	c.sh("ip link set heddle0 mtu 1442")
	c.outside.sh(c.of(`sysctl -q net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 net.ipv4.icmp_ratelimit=0 net.ipv6.icmp.ratelimit=0
		ip link add pod up mtu 1442 type veth peer name eth0 netns %s
		ip address add 203.0.113.1/24 dev pod; nft 'table ip n2 { chain a { type nat hook postrouting priority 100; iifname pod masquerade; };
			chain b { type nat hook prerouting priority -100; udp dport 8125 dnat to 203.0.113.5; }; }'`), inner.path())
	inner.sh("%s", c.of("sysctl -q net.ipv6.conf.eth0.accept_dad=0; ip link set eth0 up; ip address add 203.0.113.5/24 dev eth0; ip route add default via 203.0.113.1"))
	c.apply("addresses:n2", `["192.0.2.1"]`, "addresses:n3", `["203.0.113.9"]`)
	return inner
}

// serveLongAnswers answers each datagram with one that fits the nodes' link, but not a pod.
func (c *cluster) serveLongAnswers(m *machine, endpoint string) *net.UDPConn {
	server := c.listenUDP(m, endpoint)
	go func() {
		for _, asker, err := server.ReadFrom(make([]byte, 9)); err == nil; _, asker, err = server.ReadFrom(make([]byte, 9)) {
			_, _ = server.WriteTo(make([]byte, 1450), asker)
		}
	}()
	return server
}

// answerLength asks from a new port.
func (c *cluster) answerLength(m *machine, endpoint string, timeout time.Duration) string {
	connection, err := c.dial(m, "udp", "", endpoint, patience)
	must(c.t, err)
	_, _ = connection.Write([]byte("?"))
	return receivedLength(connection, timeout)
}

func receivedLength(socket net.Conn, timeout time.Duration) string {
	_ = socket.SetDeadline(time.Now().Add(timeout))
	length, _ := socket.Read(make([]byte, 2000))
	return fmt.Sprint(length)
}

// forbidFragments sets the options that QUIC needs.
func (c *cluster) forbidFragments(socket *net.UDPConn) *net.UDPConn {
	level, option := unix.IPPROTO_IP, unix.IP_MTU_DISCOVER
	if c.version == ipv6 {
		level, option = unix.IPPROTO_IPV6, unix.IPV6_MTU_DISCOVER
	}
	raw, err := socket.SyscallConn()
	must(c.t, err)
	must(c.t, raw.Control(func(fd uintptr) { err = unix.SetsockoptInt(int(fd), level, option, unix.IP_PMTUDISC_DO) }))
	must(c.t, err)
	return socket
}

func TestLongDatagramsOfOtherProgramsStayWhole(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		inner := c.addPodOfAnotherNode()
		c.serveLongAnswers(c.machine, "192.0.2.11:53")
		await(t, "1450", func() string { return c.answerLength(inner, "192.0.2.11:53", 300*time.Millisecond) })
		c.forbidFragments(c.serveLongAnswers(c.machine, "192.0.2.11:443"))
		equal(t, "the answer of another server to the node", c.answerLength(c.outside, "192.0.2.11:443", 5*time.Second), "1450")

		// The node learns from one datagram that the server allows no fragments.
		for range 2 {
			equal(t, "the answer to the pod", c.answerLength(inner, "192.0.2.11:443", 300*time.Millisecond), "0")
		}
		for range 2 {
			equal(t, "the later answer to the node", c.answerLength(c.outside, "192.0.2.11:443", 5*time.Second), "1450")
			equal(t, "the later answer to the pod", c.answerLength(inner, "192.0.2.11:443", 300*time.Millisecond), "0")
		}
		lacks(t, c.sh("ip route get %s", c.of("192.0.2.1")), "mtu")
	})
}

func TestTheNodeRemembersLongDatagramsWhenItsRulesChange(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		inner := c.addPodOfAnotherNode()
		c.serveLongAnswers(c.machine, "192.0.2.11:53")
		await(t, "1450", func() string { return c.answerLength(inner, "192.0.2.11:53", 300*time.Millisecond) })
		receiver := c.listenUDP(inner, "203.0.113.5:8125")
		toHostPort := func(timeout time.Duration) string {
			connection, err := c.dial(c.machine, "udp", "", "192.0.2.1:8125", patience)
			must(t, err)
			_, _ = connection.Write(make([]byte, 1450))
			return receivedLength(receiver, timeout)
		}
		await(t, "1450", func() string { return toHostPort(300 * time.Millisecond) })

		c.apply("entry:a", entries("", 30001, "10.96.0.2", 1001, ""), "addresses:n4", `["203.0.113.10"]`)
		equal(t, "the first answer after the change", c.answerLength(inner, "192.0.2.11:53", 5*time.Second), "1450")
		equal(t, "the first request after the change", toHostPort(5*time.Second), "1450")
		has(t, c.sh("nft list ruleset"), c.of("192.0.2.1 . "))
	})
}

func TestLongDatagramsLowerNoPathMTUBetweenNodes(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		inner := c.addPodOfAnotherNode()
		server := c.serveLongAnswers(c.machine, "192.0.2.11:53")
		await(t, "1450", func() string { return c.answerLength(inner, "192.0.2.11:53", 300*time.Millisecond) })
		route := func(to string) func() string { return func() string { return c.sh("ip route get %s", c.of(to)) } }
		lacks(t, route("192.0.2.1")(), "mtu")
		has(t, c.sh("%s", c.of("ip route show table 7201")), c.of("203.0.113.9 via 192.0.2.1"))

		// The error of a router counts.
		c.apply("addresses:n2", "[]")
		await(t, "mtu 1442", func() string {
			_, _ = server.WriteTo(make([]byte, 1450), net.UDPAddrFromAddrPort(c.at("203.0.113.9:53")))
			return route("203.0.113.9")()
		})

		kill(c.daemon)
		c.run(c.program, c.daemonArguments("--remove")...)
		lacks(t, c.sh("ip rule; ip -6 rule; ip route show table all"), "7201")
	})
}

func TestTheConnectionsOfAPodEndWithIt(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		c.sh("sysctl -q net.netfilter.nf_conntrack_udp_timeout=300")
		c.serve(c.outside, client+":53")
		c.serve(c.pods, pod+":80")
		c.apply("entry:a", entries("", 8000, pod, 80, `,"keepClient":true`))
		connect := func() {
			c.expect(c.pods, "udp", pod, client+":53", "53 sees 192.0.2.11")
			c.expect(c.outside, "udp", client, "192.0.2.11:8000", "80 sees "+client)
			c.expect(c.pods, "udp", "10.244.2.5", client+":53", "53 sees 192.0.2.11")
		}
		old := c.newSandbox("c1", "web-0", "u1").add()
		connect()
		next := c.newSandbox("c2", "web-1", "u2").add()
		old.begin("DEL", "1.0.0", "").succeeds()
		has(t, c.tracked(pod)(), "dport=53 ", "dport=8000 ")
		c.unmark(next.port(), "heddle-host:pod")
		next.begin("DEL", "1.0.0", "").succeeds()
		equal(t, "the pod's entries", c.tracked(pod)(), "")
		has(t, c.tracked("10.244.2.5")(), "dport=53 ")

		guest := c.newSandbox("c3", "vm", "u3")
		guest.begin("ADD", "1.0.0", "").answer(strings.Replace(dualStackNote, `"later":1`, `"guest":true`, 1)).succeeds()
		connect()
		guest.begin("DEL", "1.0.0", "").succeeds()
		has(t, c.tracked(pod)(), "dport=53 ")

		// This pod ends while Open vSwitch is down.
		last := c.newSandbox("c4", "web-2", "u4").add()
		kill(c.server)
		last.begin("DEL", "1.0.0", "").succeeds()
		c.startDatabase()
		await(t, "", c.tracked(pod))
	})
}

func TestTheNodeRecordsTheAddressesOfPodsThatLackThem(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		const record = "heddle-cni:addresses"
		c.sh("sysctl -q net.netfilter.nf_conntrack_udp_timeout=300")
		c.serve(c.outside, client+":53")
		kill(c.daemon)
		running, guest, further := c.newSandbox("c1", "web-0", "u1").add(), c.newSandbox("c2", "vm", "u2"), c.newSandbox("c3", "db", "u3").add()
		guest.begin("ADD", "1.0.0", "").answer(strings.Replace(dualStackNote, `"later":1`, `"guest":true`, 1)).succeeds()
		c.mark(further.port(), "iface-id", "shop/db/net1", "heddle-cni:interface", "net1")
		c.unmark(running.port(), record)
		c.unmark(further.port(), record)
		c.startDaemon("--controllers", "tcp:192.0.2.11:6640")
		c.awaitState("ready")
		for _, other := range []string{guest.port(), further.port()} {
			lacks(t, c.vsctl("get", "Interface", other, "external_ids"), record)
		}

		c.expect(c.pods, "udp", pod, client+":53", "53 sees 192.0.2.11")
		c.unmark(running.port(), "heddle-host:pod")
		running.begin("DEL", "1.0.0", "").succeeds()
		equal(t, "the pod's entries", c.tracked(pod)(), "")
	})
}

func TestTheConnectionsOfOtherNodesPodsEndWithThem(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		const remote = "10.244.2.5"
		c.sh("sysctl -q net.netfilter.nf_conntrack_udp_timeout=300")
		c.serve(c.outside, client+":53", client+":54")
		c.pods.sh(`nft 'table netdev router { chain a { type filter hook egress device eth0 priority 0; udp dport 54 ether saddr set 0a:5a:00:00:00:01; }; }'`)
		c.apply("ended", `["10.244.2.5 a"]`, "floating:a", `[{"address":"192.0.2.60","nodes":["10.244.1.2"],"layer2":true,"egressMac":"0a:5a:00:00:00:01"}]`)
		await(t, c.of("192.0.2.60"), c.proxies)
		c.expect(c.pods, "udp", remote, client+":53", "53 sees 192.0.2.11")
		c.expect(c.pods, "udp", remote, client+":54", "54 sees 192.0.2.60")
		c.apply("ended", `["10.244.2.5 a","10.244.2.6 b"]`, "exit:vm", `["10.244.2.5"]`)
		has(t, c.tracked(remote)(), "dport=54 ")
		c.apply("ended", `["10.244.2.5 a","10.244.2.6 b","10.244.2.5 c"]`)
		lacks(t, c.tracked(remote)(), "dport=54 ")
		has(t, c.tracked(remote)(), "dport=53 ")
		c.apply("exit:vm", "[]")
		equal(t, "the VM's entries", c.tracked(remote)(), "")
	})
}

// addOtherHolder returns a node in the same link that has the address 192.0.2.50 itself. The pods reply to its pings.
func (c *cluster) addOtherHolder() *machine {
	other := newMachine(c.t)
	c.outside.sh("ip link add port up type veth peer name eth0 netns %s; ip link add lan up type bridge mcast_snooping 0; "+
		"ip address flush dev eth0 scope global; ip link set eth0 master lan; ip link set port master lan; ip address add %s dev lan",
		other.path(), c.of("192.0.2.1/24"))
	other.sh("%s", c.of(`sysctl -q net.ipv6.conf.eth0.accept_dad=0 net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2; ip link set eth0 up address 02:00:00:00:00:12
			ip address add 192.0.2.12/24 dev eth0; ip address add 192.0.2.50/32 dev lo`))
	c.pods.sh("%s", c.of("ip address add 10.244.2.2/32 dev eth0"))
	return other
}

func TestTheNewHolderOfAnAddressPassesOnOpenConnections(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		former := c.addOtherHolder()
		c.serve(former, "192.0.2.50:80")
		c.serve(c.outside, "192.0.2.1:22")
		c.serve(c.pods, "10.96.0.2:1001")
		c.outside.sh("ip neighbour replace %s dev lan lladdr 02:00:00:00:00:12 nud permanent", c.of("192.0.2.50"))
		open := func() (connection net.Conn) {
			connection, err := c.dial(c.outside, "tcp", "192.0.2.1", "192.0.2.50:80", patience)
			equal(t, "the first reply", exchange(connection, err, patience), c.of("80 sees 192.0.2.1"))
			return connection
		}
		kept, closed, lost := open(), open(), open()

		c.apply("entry:a", entries("192.0.2.50", 80, "10.96.0.2", 1001, ""), "floating:a",
			`[{"address":"192.0.2.50","nodes":["10.244.1.2"],"layer2":true,"former":[{"node":"10.244.2.2","gateway":"192.0.2.12"}]}]`)
		await(t, c.of("192.0.2.50"), c.proxies)
		c.outside.sh("ip neighbour delete %s dev lan", c.of("192.0.2.50"))
		c.expect(c.outside, both, "192.0.2.1", "192.0.2.50:80", "1001 sees 10.244.1.4")
		for range 2 {
			equal(t, "the reply of the former holder", exchange(kept, nil, 5*time.Second), c.of("80 sees 192.0.2.1"))
		}
		closed.Close()
		await(t, "2", func() string { return former.sh("ss -Htn state established | wc -l") })

		c.pods.sh("%s", c.of("ip address del 10.244.2.2/32 dev eth0"))
		await(t, "reset", func() string { return exchange(lost, nil, patience) })

		kill(c.daemon)
		c.run(c.program, c.daemonArguments("--remove")...)
		equal(t, "the rules", c.sh("nft list ruleset"), "")
	})
}

func TestTheNewHolderAsksTheFormerOneAboutDatagrams(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		const note = `[{"address":"192.0.2.50","nodes":["10.244.1.2"],"layer2":true,"former":[{"node":"10.244.2.2","gateway":"192.0.2.12","serves":%v}]}]`
		former := c.addOtherHolder()
		c.sh("sysctl -q net.netfilter.nf_conntrack_udp_timeout_stream=3 net.netfilter.nf_conntrack_checksum=0")
		c.serve(former, "192.0.2.50:80")
		c.serve(c.outside, "192.0.2.1:22")
		c.serve(c.pods, "10.96.0.2:1001")
		kept, err := c.dial(c.outside, "udp", "192.0.2.1", "192.0.2.50:80", patience)
		must(t, err)
		// The former holder knows only that connection, and returns the other datagrams.
		former.sh(c.of(`nft 'table ip former { chain a { type filter hook prerouting priority 0; meta l4proto 132 counter drop;
			udp dport 80 udp sport != %d counter %s set 160 dup to 192.0.2.11 drop; }; }'`),
			kept.LocalAddr().(*net.UDPAddr).Port, map[version]string{ipv4: "ip ttl", ipv6: "ip6 hoplimit"}[c.version])
		passed := func(rule string) string {
			return former.sh(`nft -n list ruleset | grep '%s' | grep -o 'packets [0-9]*'`, rule)
		}
		keeps := func() {
			equal(t, "the reply of the former holder", exchange(kept, nil, 5*time.Second), c.of("80 sees 192.0.2.1"))
		}

		c.apply("entry:a", entries("192.0.2.50", 80, "10.96.0.2", 1001, ""), "floating:a", fmt.Sprintf(note, true))
		await(t, c.of("192.0.2.50"), c.proxies)
		keeps()
		fresh, err := c.dial(c.outside, "udp", "192.0.2.1", "192.0.2.50:80", patience)
		for range 2 {
			equal(t, "the reply to a new connection", exchange(fresh, err, 5*time.Second), c.of("1001 sees 10.244.1.4"))
		}
		equal(t, "the returned datagrams", passed("udp"), "packets 1")

		// The chunks are an INIT, DATA and a HEARTBEAT (RFC 9260 section 3.2).
		must(t, linux.Inside(c.outside.namespace, func() error {
			socket, err := net.Dial("ip:132", c.of("192.0.2.50"))
			if err != nil {
				return err
			}
			defer socket.Close()
			for _, chunk := range []byte{1, 0, 4} {
				_, failed := socket.Write([]byte{9, chunk, 0, 80, 12: chunk, 15: 20, 19: 1, 21: 1, 25: 1, 27: 1, 31: 1})
				err = errors.Join(err, failed)
			}
			return err
		}))
		await(t, "packets 2", func() string { return passed("132") })
		has(t, c.tracked("192.0.2.1")(), "sctp")

		// When the former holder has forgotten all silent connections, new ones spare the detour.
		await(t, "true", func() string {
			keeps()
			before := passed("udp")
			c.expect(c.outside, "udp", "192.0.2.1", "192.0.2.50:80", "1001 sees 10.244.1.4")
			return fmt.Sprint(passed("udp") == before)
		})
		c.apply("entry:b", entries("192.0.2.50", 81, "10.96.0.2", 1001, ""))
		keeps()
		c.apply("floating:a", fmt.Sprintf(note, false))
		equal(t, "the reply without back ends at the former holder", exchange(kept, nil, 5*time.Second), c.of("1001 sees 10.244.1.4"))
	})
}

func TestAFormerHolderReturnsTheDatagramsThatItDoesNotKnow(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		next := c.addOtherHolder()
		// The address must answer ARP and neighbour discovery. The client's packets reach this node, as if that one passed them on.
		next.sh("%s", c.of("ip address del 192.0.2.50/32 dev lo; ip address add 192.0.2.50/24 dev eth0"))
		c.outside.sh("%s", c.of("ip route add 192.0.2.50/32 via 192.0.2.11"))
		c.serve(next, "192.0.2.50:80")
		c.serve(c.outside, "192.0.2.1:22")
		c.serve(c.pods, "10.96.0.2:1001")
		c.apply("entry:a", entries("192.0.2.50", 80, "10.96.0.2", 1001, ""))
		kept, err := c.dial(c.outside, "udp", "192.0.2.1", "192.0.2.50:80", patience)
		equal(t, "the first reply", exchange(kept, err, 5*time.Second), c.of("1001 sees 10.244.1.4"))

		c.apply("floating:a", `[{"address":"192.0.2.50","nodes":["10.244.2.2","10.244.1.2"],"layer2":true,
			"former":[{"node":"10.244.1.2","gateway":"192.0.2.11","serves":true}]}]`)
		equal(t, "the reply after the move", exchange(kept, nil, 5*time.Second), c.of("1001 sees 10.244.1.4"))
		c.expect(c.outside, "udp", "192.0.2.1", "192.0.2.50:80", "80 sees 192.0.2.1")

		// The new holder dies, and this node takes the address back.
		c.pods.sh("%s", c.of("ip address del 10.244.2.2/32 dev eth0"))
		await(t, c.of("192.0.2.50"), c.proxies)
		c.awaitReply(c.outside, "udp", "192.0.2.1", "192.0.2.50:80", "1001 sees 10.244.1.4")
	})
}

func TestTunnelsFollowTheNodesAddress(t *testing.T) {
	t.Parallel()
	c := newCluster(t, ipv4)
	tunnel := func() string { return c.vsctl("get", "Open_vSwitch", ".", "external_ids:ovn-encap-ip") }
	c.sh("ip address add 192.0.2.21/24 dev eth0")
	c.apply("addresses:n1", `["2001:db8::21","192.0.2.99","192.0.2.21"]`)
	equal(t, "an address that is not the Node's", tunnel(), `"192.0.2.11"`)
	kill(c.daemon)
	c.startDaemon("--controllers", "tcp:192.0.2.11:6640", "--addresses", "192.0.2.11")
	await(t, `"192.0.2.21"`, tunnel)
	c.apply("addresses:n1", "[]")
	equal(t, "the address without a Node", tunnel(), `"192.0.2.21"`)
	c.apply("addresses:n1", `["192.0.2.11"]`)
	equal(t, "the address after the next change", tunnel(), `"192.0.2.11"`)
}

func TestConntrackGetsKubeProxysTimeouts(t *testing.T) {
	t.Parallel()
	c := newCluster(t, ipv4)
	const closeWait, established = "net.netfilter.nf_conntrack_tcp_timeout_close_wait", "net.netfilter.nf_conntrack_tcp_timeout_established"
	equal(t, "the timeouts", c.sh("sysctl -n %s %s | xargs", closeWait, established), "3600 86400")
	await(t, `heddle-conntrack-settings="tcp_loose=1,tcp_timeout_established=86400"`, c.settings)
	has(t, c.settings(), fmt.Sprintf(" heddle-conntrack-size=%q", c.sh("sysctl -n net.netfilter.nf_conntrack_max")))
	kill(c.daemon)
	c.sh("sysctl -q %s=60 %s=7200", closeWait, established)
	c.startDaemon("--controllers", "tcp:192.0.2.11:6640")
	c.awaitState("ready")
	equal(t, "the timeouts with one of the administrator", c.sh("sysctl -n %s %s | xargs", closeWait, established), "3600 7200")
}
