package main

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"heddle.io/cni/internal/linux"
)

// version translates the IPv4 addresses in a text, so that one test serves both IP versions.
type version struct{ *strings.Replacer }

var (
	ipv4 = version{strings.NewReplacer()}
	ipv6 = version{strings.NewReplacer("10.244.1.", "fd00:1::", "10.244.2.", "fd00:2::", "10.244.3.", "fd00:3::", "10.96.0.", "fd00:96::", "192.0.2.", "2001:db8::",
		"198.51.100.", "2001:db8:51::", "203.0.113.", "2001:db8:113::", "127.0.0.1", "::1", "/24", "/64", "/32", "/128",
		"ip route", "ip -6 route", "table ip", "table ip6", "ip daddr", "ip6 daddr")}
)

func (v version) of(text string) string { return v.Replace(text) }

// cluster is a node with a machine outside. A third machine stands in for Open vSwitch with all pods: it routes, balances
// the service 10.96.0.1:443 to the node's own address, and has the service address 10.96.0.2 itself.
type cluster struct {
	*host
	version
	pods, outside *machine
	daemon        *exec.Cmd
}

func forBothVersions(t *testing.T, test func(*testing.T, *cluster)) {
	t.Parallel()
	for name, v := range map[string]version{"IPv4": ipv4, "IPv6": ipv6} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, newCluster(t, v))
		})
	}
}

func newCluster(t *testing.T, v version) *cluster {
	c := &cluster{host: newHost(t), version: v, pods: newMachine(t), outside: newMachine(t)}
	for _, m := range []*machine{c.machine, c.pods, c.outside} {
		m.sh("sysctl -q net.ipv6.conf.default.accept_dad=0 net.ipv4.ip_forward=0 net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0")
	}
	c.sh(v.of(`sysctl -q net.ipv4.conf.all.rp_filter=1; ip link add eth0 up type veth peer name eth0 netns %s
		ip address add 192.0.2.11/24 dev eth0; ip route add default via 192.0.2.1`), c.outside.path())
	c.outside.sh("%s", v.of(`ip link set eth0 up; for a in 192.0.2.1/24 198.51.100.7/32 198.51.100.8/32; do ip address add $a dev eth0; done
		ip route add default via 192.0.2.11`))
	c.addBridge("system")
	c.plug()
	c.pods.sh("%s", c.servicesScript())
	c.note("node", `{"networks":[{"address":"10.244.1.2/24","gateway":"10.244.1.1","ownSource":"10.244.1.3","clientSource":"10.244.1.4"}]}`,
		"pods:n1", `["10.244.1.0/24"]`, "pods:n2", `["10.244.2.0/24"]`, "services", `["10.96.0.0/24"]`)
	c.daemon = c.startDaemon("--controllers", "tcp:192.0.2.11:6640")
	c.awaitState("ready")
	return c
}

func (c *cluster) servicesScript() string {
	balance := c.of("ip daddr 10.96.0.1 tcp dport 443 dnat to ") + c.at("192.0.2.11:6443").String()
	return `sysctl -q net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 net.ipv4.conf.all.send_redirects=0
		nft '` + c.of("table ip") + ` services {
			chain a { type nat hook prerouting priority 0; ` + balance + `; }
			chain b { type nat hook output priority 0; ` + balance + `; }
			chain c { type filter hook output priority 0; meta l4proto 58 @th,0,8 137 drop; }
		}'`
}

// plug creates the node's interface, as ovs-vswitchd does.
func (c *cluster) plug() {
	c.sh("ip link add heddle0 type veth peer name eth0 netns %s", c.pods.path())
	c.pods.sh("%s", c.of(`ip link set eth0 up; sysctl -q net.ipv4.conf.eth0.send_redirects=0
		for a in 10.244.1.1/24 10.244.1.5/32 10.244.2.5/32 10.96.0.2/32; do ip address add $a dev eth0; done
		for a in default 10.244.1.3 10.244.1.4; do ip route add $a via 10.244.1.2; done`))
}

func (c *cluster) note(pairs ...string) {
	for i := 0; i < len(pairs); i += 2 {
		pairs[i], pairs[i+1] = "heddle-host:"+pairs[i], c.of(pairs[i+1])
	}
	c.mark("heddle0", pairs...)
}

// apply also waits for the end of the round, which flushes UDP connections after the new rules work. Routes come last.
func (c *cluster) apply(pairs ...string) {
	c.note("pods:last", "[]")
	await(c.t, "dev eth0", func() string { return c.sh("ip route get %s", c.of("10.244.3.1")) })
	c.note(append(pairs, "pods:last", `["10.244.3.0/24"]`)...)
	await(c.t, "dev heddle0", func() string { return c.sh("ip route get %s", c.of("10.244.3.1")) })
}

// at parses an IPv4 address with a port, and translates it.
func (c *cluster) at(endpoint string) netip.AddrPort {
	parsed := netip.MustParseAddrPort(endpoint)
	return netip.AddrPortFrom(netip.MustParseAddr(c.of(parsed.Addr().String())), parsed.Port())
}

// serve replies to each TCP or UDP message with its own port and the client's address.
func (c *cluster) serve(m *machine, endpoints ...string) {
	for _, endpoint := range endpoints {
		local := c.at(endpoint)
		var listener *net.TCPListener
		var socket *net.UDPConn
		await(c.t, "<nil>", func() string { // An IPv6 address is tentative until its link is ready.
			return fmt.Sprint(linux.Inside(m.namespace, func() (err error) {
				if listener, err = net.ListenTCP("tcp", net.TCPAddrFromAddrPort(local)); err == nil {
					socket, err = net.ListenUDP("udp", net.UDPAddrFromAddrPort(local))
				}
				return err
			}))
		})
		c.t.Cleanup(func() { listener.Close(); socket.Close() })
		reply := func(client net.Addr) []byte {
			return []byte(fmt.Sprintf("%d sees %v", local.Port(), netip.MustParseAddrPort(client.String()).Addr()))
		}
		go func() {
			for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
				go func(client net.Conn) {
					defer client.Close()
					for _, err := client.Read(make([]byte, 9)); err == nil; _, err = client.Read(make([]byte, 9)) {
						_, _ = client.Write(reply(client.RemoteAddr()))
					}
				}(client)
			}
		}()
		go func() {
			for _, client, err := socket.ReadFrom(make([]byte, 9)); err == nil; _, client, err = socket.ReadFrom(make([]byte, 9)) {
				_, _ = socket.WriteTo(reply(client), client)
			}
		}()
	}
}

// dial connects from an address, or from the one that Linux chooses if that is empty.
func (c *cluster) dial(m *machine, protocol, from, to string, timeout time.Duration) (connection net.Conn, err error) {
	dialer := net.Dialer{Timeout: timeout}
	if source := net.ParseIP(c.of(from)); source != nil {
		dialer.LocalAddr = map[string]net.Addr{"tcp": &net.TCPAddr{IP: source}, "udp": &net.UDPAddr{IP: source}}[protocol]
	}
	err = linux.Inside(m.namespace, func() (err error) {
		connection, err = dialer.Dial(protocol, c.at(to).String())
		return err
	})
	if err == nil {
		c.t.Cleanup(func() { connection.Close() })
	}
	return connection, err
}

// exchange returns the reply to one message, "refused" or "silent".
func exchange(connection net.Conn, err error, timeout time.Duration) string {
	reply, length := make([]byte, 99), 0
	if err == nil {
		_ = connection.SetDeadline(time.Now().Add(timeout))
		if _, err = connection.Write([]byte("?")); err == nil {
			length, err = connection.Read(reply)
		}
	}
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return "refused"
	case os.IsTimeout(err):
		return "silent"
	case err != nil:
		return err.Error()
	}
	return string(reply[:length])
}

func (c *cluster) ask(m *machine, protocol, from, to string, timeout time.Duration) string {
	connection, err := c.dial(m, protocol, from, to, timeout)
	return exchange(connection, err, timeout)
}

func (c *cluster) expect(m *machine, protocols, from, to, expected string) {
	c.t.Helper()
	timeout := 5 * time.Second
	if expected == "silent" {
		timeout = 150 * time.Millisecond
	}
	for _, protocol := range strings.Fields(protocols) {
		equal(c.t, fmt.Sprintf("the reply to %s from %q to %s", protocol, from, to), c.ask(m, protocol, from, to, timeout), c.of(expected))
	}
}

func (c *cluster) awaitReply(m *machine, protocol, from, to, expected string) {
	c.t.Helper()
	await(c.t, c.of(expected), func() string { return c.ask(m, protocol, from, to, 150*time.Millisecond) })
}

func (h *host) daemonArguments(more ...string) []string {
	return append([]string{"node", "--node", "n1", "--tunnel-address", "192.0.2.11", "--ovsdb", h.socket,
		"--cni-bin", h.folder + "/bin", "--cni-conf", h.folder + "/net.d", "--ready-file", h.folder + "/ready"}, more...)
}

func (h *host) startDaemon(more ...string) *exec.Cmd {
	log, err := os.Create(h.folder + "/log")
	must(h.t, err)
	defer log.Close()
	os.Remove(h.folder + "/ready")
	daemon := exec.Command(h.program, h.daemonArguments(more...)...)
	daemon.Stderr = log
	h.start(daemon)
	return daemon
}

func (h *host) file(name string) string {
	content, _ := os.ReadFile(h.folder + "/" + name)
	return string(content)
}

func (h *host) awaitState(state string) {
	h.t.Helper()
	await(h.t, state, func() string { return h.file("ready") })
}
