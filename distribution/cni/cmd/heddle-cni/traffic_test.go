package main

import (
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"heddle.io/cni/internal/linux"
)

const (
	both   = "tcp udp"
	pod    = "10.244.1.5"
	client = "198.51.100.7"
)

// entries returns a note with one entry for TCP and one for UDP.
func entries(address string, port int, to string, toPort int, more string) string {
	one := fmt.Sprintf(`{"address":%q,"port":%d,"to":%q,"toPort":%d,"insidePort":80%s,"protocol":`, address, port, to, toPort, more)
	return "[" + one + `"tcp"},` + one + `"udp"},` + one + `"sctp"}]`
}

func TestPodsNodeAndOutsideReachEachOther(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		c.serve(c.pods, "10.244.1.5:80", "10.244.2.5:80", "10.96.0.2:80")
		c.serve(c.outside, "198.51.100.7:80")
		c.serve(c.machine, "192.0.2.11:6443")
		c.expect(c.machine, both, "", "10.244.1.5:80", "80 sees 10.244.1.2")
		c.expect(c.machine, both, "", "10.244.2.5:80", "80 sees 10.244.1.2")
		c.expect(c.machine, both, "192.0.2.11", "10.244.2.5:80", "80 sees 10.244.1.3")
		c.expect(c.pods, both, pod, "198.51.100.7:80", "80 sees 192.0.2.11")
		c.expect(c.pods, both, pod, "192.0.2.11:6443", "6443 sees 10.244.1.5")
		c.expect(c.outside, both, client, "10.244.1.5:80", "80 sees 198.51.100.7")

		c.expect(c.machine, both, "", "10.96.0.2:80", "80 sees 10.244.1.3")
		c.expect(c.outside, both, client, "10.96.0.2:80", "80 sees 10.244.1.4")
		c.expect(c.machine, "tcp", "", "10.96.0.1:443", "6443 sees 10.244.1.3")
		c.expect(c.pods, "tcp", pod, "10.96.0.1:443", "6443 sees 10.244.1.5")

		c.expect(c.pods, both, pod, "10.96.0.9:80", "refused")
		c.expect(c.machine, both, "", "10.96.0.9:80", "refused")
		c.expect(c.outside, both, client, "10.96.0.9:80", "refused")
	})
}

func TestEntriesTranslateEachKindOfClient(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		c.serve(c.pods, "10.96.0.2:80", "10.96.0.2:1001", "10.96.0.2:1002", "10.244.1.5:80", "10.244.1.5:8080")
		c.apply("entry:a", entries("", 30001, "10.96.0.2", 1001, ""),
			"entry:b", entries("", 30002, "10.96.0.2", 1002, `,"keepClient":true`),
			"entry:c", entries("203.0.113.9", 443, "10.96.0.2", 1001, `,"sources":["198.51.100.7/32","10.244.1.0/24","10.244.1.5/32"]`),
			"entry:d", entries("", 30003, "10.96.0.2", 1001, `,"sources":[]`),
			"entry:e", entries("", 30001, "10.96.0.2", 1002, ""),
			"entry:f", entries("", 8000, "10.244.1.5", 8080, `,"keepClient":true`),
			"entry:g", entries("", 443, "10.96.0.1", 443, ""))
		c.expect(c.outside, "tcp", client, "192.0.2.11:30001", "1001 sees 10.244.1.4")
		c.expect(c.outside, "udp", client, "192.0.2.11:30001", "1001 sees 10.244.1.4")
		c.expect(c.outside, both, client, "192.0.2.11:30002", "1002 sees 198.51.100.7")
		c.expect(c.pods, both, pod, "192.0.2.11:30002", "80 sees 10.244.1.4")
		c.expect(c.machine, both, "", "192.0.2.11:30002", "80 sees 10.244.1.3")
		c.expect(c.machine, both, "", "127.0.0.1:30002", map[version]string{ipv4: "80 sees 10.244.1.3", ipv6: "refused"}[c.version])
		c.expect(c.pods, both, pod, "192.0.2.1:30002", "refused")

		c.expect(c.outside, both, client, "203.0.113.9:443", "1001 sees 10.244.1.4")
		c.expect(c.pods, both, pod, "203.0.113.9:443", "80 sees 10.244.1.4")
		c.expect(c.outside, both, "198.51.100.8", "203.0.113.9:443", "silent")
		c.expect(c.outside, both, client, "192.0.2.11:30003", "silent")

		c.expect(c.outside, both, client, "192.0.2.11:8000", "8080 sees 198.51.100.7")
		c.expect(c.pods, both, pod, "192.0.2.11:8000", "80 sees 10.244.1.4")
		c.expect(c.machine, both, "", "192.0.2.11:8000", "80 sees 10.244.1.3")

		c.serve(c.machine, "192.0.2.11:6443")
		c.expect(c.outside, "tcp", client, "192.0.2.11:443", "6443 sees 10.244.1.4")
		has(t, c.sh("%s", c.of("nft -n list table ip heddle")), c.of("132 . 30001 : 10.96.0.2 . 1001"))
	})
}

func TestForgedPacketsAreDropped(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		c.serve(c.outside, "192.0.2.1:6081", "192.0.2.1:4899")
		c.serve(c.machine, "192.0.2.11:6081")
		c.expect(c.pods, "tcp", pod, "192.0.2.1:6081", "6081 sees 192.0.2.11")
		c.expect(c.pods, "udp", pod, "192.0.2.1:6081", "silent")
		c.expect(c.pods, "udp", pod, "192.0.2.11:6081", "silent")
		c.expect(c.pods, "udp", pod, "192.0.2.1:4899", "4899 sees 192.0.2.11")
		c.vsctl("add-port", "br-int", "t", "--", "set", "Interface", "t", "type=vxlan", "options:dst_port=4899")
		c.awaitReply(c.pods, "udp", pod, "192.0.2.1:4899", "silent")

		c.note("entry:a", entries("", 6081, "10.96.0.2", 1001, ""))
		await(t, "tunnels use UDP port 6081", func() string { return c.file("log") })
		c.expect(c.outside, "udp", client, "192.0.2.11:6081", "6081 sees 198.51.100.7")

		c.expectArrival(c.machine, "192.0.2.11", c.outside, "192.0.2.1", 47, true)
		c.expectArrival(c.pods, pod, c.outside, "192.0.2.1", 253, true)
		c.expectArrival(c.pods, pod, c.machine, "192.0.2.11", 47, false)

		c.sh("sysctl -q net.ipv4.conf.all.rp_filter=0")
		c.outside.sh("%s", c.of("ip address add 10.244.2.9/32 dev lo"))
		c.expectArrival(c.outside, client, c.pods, pod, 253, true)
		c.expectArrival(c.outside, "10.244.2.9", c.pods, pod, 253, false)

		c.sh("ip link set eth0 down; ip link set eth0 name hdl-1 up; %s", c.of("ip address replace 192.0.2.11/24 dev hdl-1"))
		c.expect(c.outside, "udp", "192.0.2.1", "192.0.2.11:6081", "silent")
	})
}

// expectArrival sends one packet of an IP protocol.
func (c *cluster) expectArrival(sender *machine, from string, receiver *machine, to string, protocol int, arrives bool) {
	c.t.Helper()
	open := func(m *machine, address string) (socket net.PacketConn) {
		await(c.t, "<nil>", func() string {
			return fmt.Sprint(linux.Inside(m.namespace, func() (err error) {
				socket, err = net.ListenPacket(fmt.Sprint("ip:", protocol), c.of(address))
				return err
			}))
		})
		c.t.Cleanup(func() { socket.Close() })
		return socket
	}
	socket := open(receiver, to)
	_, err := open(sender, from).WriteTo(make([]byte, 20), &net.IPAddr{IP: net.ParseIP(c.of(to))})
	must(c.t, err)
	timeout := 300 * time.Millisecond
	if arrives {
		timeout = patience
	}
	must(c.t, socket.SetDeadline(time.Now().Add(timeout)))
	_, _, err = socket.ReadFrom(make([]byte, 99))
	equal(c.t, fmt.Sprintf("the arrival of protocol %d from %s", protocol, from), err == nil, arrives)
}

func TestUDPClientsFollowTheirEntry(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		c.serve(c.pods, "10.96.0.2:1001", "10.96.0.2:1002")
		c.serve(c.machine, "192.0.2.11:53")
		connection, err := c.dial(c.outside, "udp", client, "192.0.2.11:53", patience)
		reply := func() string { return exchange(connection, err, 150*time.Millisecond) }
		equal(t, "the reply without an entry", exchange(connection, err, patience), c.of("53 sees "+client))
		// The client pauses, because a reply of the node's server just after the flush would restore the connection.
		c.apply("entry:a", entries("", 53, "10.96.0.2", 1001, ""))
		await(t, "1001 sees", reply)
		c.note("entry:a", entries("", 53, "10.96.0.2", 1002, ""))
		await(t, "1002 sees", reply)
		kill(c.daemon)
		c.unmark("heddle0", "heddle-host:entry:a")
		c.startDaemon("--controllers", "tcp:192.0.2.11:6640")
		await(t, "53 sees", reply)
	})
}

func TestRestartsInterruptNothing(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		c.serve(c.pods, "10.96.0.2:1001")
		c.apply("entry:a", entries("", 30001, "10.96.0.2", 1001, ""))
		c.expect(c.outside, "tcp", client, "192.0.2.11:30001", "1001 sees 10.244.1.4")
		connection, err := c.dial(c.outside, "tcp", client, "192.0.2.11:30001", patience)
		c.expect(c.outside, "udp", client, "192.0.2.11:30001", "1001 sees 10.244.1.4")
		tracked := func() string {
			return c.sh(`grep -c 'udp.*dport=30001' /proc/thread-self/net/nf_conntrack || true`)
		}
		equal(t, "the number of UDP connections", tracked(), "1")
		kill(c.daemon)
		c.startDaemon("--controllers", "tcp:192.0.2.11:6640")
		for end := time.Now().Add(patience); c.file("ready") != "ready\n" && time.Now().Before(end); time.Sleep(time.Millisecond) {
			c.expect(c.outside, "tcp", client, "192.0.2.11:30001", "1001 sees 10.244.1.4")
		}
		equal(t, "the old connection's reply", exchange(connection, err, patience), c.of("1001 sees 10.244.1.4"))
		equal(t, "the number of UDP connections", tracked(), "1")

		// Open vSwitch restarts with a new interface, and a firewall has flushed all rules meanwhile.
		kill(c.server)
		c.awaitState("check that Open vSwitch runs")
		c.expect(c.outside, "tcp", client, "192.0.2.11:30001", "1001 sees 10.244.1.4")
		c.sh("nft flush ruleset")
		c.startDatabase()
		c.awaitState("ready")
		c.sh("ip link delete heddle0")
		c.plug()
		c.awaitReply(c.outside, "tcp", client, "192.0.2.11:30001", "1001 sees 10.244.1.4")
	})
}

// The rules are those that kube-proxy's nftables mode has for a node port and for unknown ports of a ClusterIP.
func TestKubeProxyServesItsOwnPorts(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		c.serve(c.pods, "10.244.1.5:80", "10.96.0.2:1001")
		c.note("entry:a", entries("", 30001, "10.96.0.2", 1001, ""))
		c.awaitReply(c.outside, "tcp", client, "192.0.2.11:30001", "1001 sees")
		c.sh("%s", strings.ReplaceAll(c.of(`nft 'table ip kube-proxy {
			chain service { tcp dport 30001 meta mark set meta mark | 0x4000 dnat to POD; }
			chain nat-prerouting { type nat hook prerouting priority -100; jump service; }
			chain nat-output { type nat hook output priority -100; jump service; }
			chain nat-postrouting { type nat hook postrouting priority 100; meta mark & 0x4000 != 0 masquerade; }
			chain filter-forward { type filter hook forward priority 0; ct state new ip daddr 10.96.0.2 reject; }
		}'`), "POD", c.at("10.244.1.5:80").String()))
		c.expect(c.outside, "tcp", client, "192.0.2.11:30001", "80 sees 10.244.1.4")
		c.expect(c.pods, "tcp", pod, "192.0.2.11:30001", "80 sees 10.244.1.4")
		c.expect(c.machine, "tcp", "", "192.0.2.11:30001", "80 sees 10.244.1.3")
	})
}

func TestHealthChecksCountLocalEndpoints(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		reply := c.get("192.0.2.11:31000", "/healthz")
		c.note("health:shop/web", "31000")
		await(t, "503 Service Unavailable", reply)
		c.note("local:shop/web", "2")
		await(t, "200 OK", reply)
		has(t, reply(), "X-Load-Balancing-Endpoint-Weight: 2", "application/json",
			`{"service":{"namespace":"shop","name":"web"},"localEndpoints":2,"serviceProxyHealthy":true}`)
		c.unmark("heddle0", "heddle-host:health:shop/web")
		await(t, "refused", reply)
	})
}

// The replies are those in "Virtual IPs and Service Proxies" of Kubernetes' manual.
func TestTheNodeAnswersOnKubeProxysHealthPort(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		health, life := c.get("192.0.2.11:10256", "/healthz"), c.get("192.0.2.11:10256", "/livez")
		has(t, health(), "200 OK")
		c.note("leaving", "true")
		await(t, "503 Service Unavailable", health)
		has(t, life(), "200 OK")
		c.sh("ip link delete heddle0")
		await(t, "503 Service Unavailable", life)

		kill(c.daemon)
		c.plug()
		c.serve(c.machine, "192.0.2.11:10256")
		c.startDaemon("--controllers", "tcp:192.0.2.11:6640")
		c.awaitState("ready")
		await(t, "cannot answer the health checks of the node", func() string { return c.file("log") })
	})
}

// get returns a function that sends an HTTP request from outside.
func (c *cluster) get(endpoint, path string) func() string {
	return func() string {
		connection, err := c.dial(c.outside, "tcp", client, endpoint, patience)
		if err != nil {
			return err.Error()
		}
		fmt.Fprintf(connection, "GET %s HTTP/1.0\r\n\r\n", path)
		text, _ := io.ReadAll(connection)
		return string(text)
	}
}

func TestOnlyTheNodeReachesPortsOnItsLoopback(t *testing.T) {
	t.Parallel()
	c := newCluster(t, ipv4)
	c.serve(c.pods, "10.244.1.5:80")
	c.serve(c.machine, "127.0.0.53:53")
	c.apply("entry:a", entries("127.0.0.1", 7080, pod, 80, ""), "entry:b", entries("", 53, pod, 80, ""))
	c.expect(c.machine, both, "", "127.0.0.1:7080", "80 sees 10.244.1.3")
	c.expect(c.machine, both, "192.0.2.11", "127.0.0.1:7080", "80 sees 10.244.1.3")
	c.expect(c.machine, both, "", "192.0.2.11:7080", "refused")
	c.expect(c.machine, both, "", "127.0.0.53:53", "53 sees 127.0.0.1")

	for m, from := range map[*machine]string{c.pods: pod, c.outside: client} {
		m.sh("ip address delete 127.0.0.1/8 dev lo; sysctl -q net.ipv4.conf.eth0.route_localnet=1")
		c.expect(m, both, from, "127.0.0.1:7080", "silent")
		c.expect(m, both, from, "127.0.0.53:53", "silent")
	}
}
