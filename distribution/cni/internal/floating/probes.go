package floating

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"heddle.io/cni/internal/podport"
)

const (
	interval = 200 * time.Millisecond
	// A node is dead after this many lost probes in a row.
	losses = 5
	// The same for a node that has not replied yet, because its tunnel may be new.
	firstLosses = 15

	// The rounds in which lost probes do not count after a node has announced a pause.
	pauseRounds = 75
	// The identifier and sequence number of the ping that announces it.
	pauseToken   = 0x70617573
	socketBuffer = 4 << 20 // bytes for the probes or replies of one round
)

type state int

const (
	unknown state = iota
	alive
	dead
)

type target struct {
	state state
	lost  int
}

func (t target) after(replied bool) target {
	switch {
	case replied:
		return target{state: alive}
	case t.state == dead || t.state == alive && t.lost+1 >= losses || t.lost+1 >= firstLosses:
		return target{state: dead}
	}
	return target{t.state, t.lost + 1}
}

// prober pings other nodes, and the router. The node's own Open vSwitch replies for the router, so its silence shows that the
// fault is local.
type prober struct {
	router  netip.Addr
	targets map[netip.Addr]target
	paused  map[netip.Addr]int // the remaining rounds
	socket  *pingSocket
}

func (p *prober) of(node netip.Addr) state { return p.targets[node].state }

func (p *prober) in(wanted state) []netip.Addr {
	nodes := slices.SortedFunc(maps.Keys(p.targets), netip.Addr.Compare)
	return slices.DeleteFunc(nodes, func(node netip.Addr) bool { return node == p.router || p.of(node) != wanted })
}

func (p *prober) missed() []netip.Addr { return p.in(dead) }

func (p *prober) settled() bool { return len(p.in(unknown)) == 0 || p.of(p.router) == dead }

// round counts the replies to the last probes, and sends the next ones.
func (p *prober) round(plan Plan) (err error) {
	peers := plan.peers()
	idle := len(peers)+len(plan.Addresses) == 0
	if p.socket != nil && (idle || p.router != plan.Router) {
		unix.Close(p.socket.descriptor)
		*p = prober{}
	}
	if idle {
		return nil
	}
	if p.socket == nil {
		if p.socket, err = openPings(plan.Router.Is6(), rand.Uint32()); err != nil {
			return fmt.Errorf("cannot open a socket for pings: %w", err)
		}
	}
	replied, pausing := p.socket.receive()
	paused := map[netip.Addr]int{}
	router := p.targets[plan.Router].after(replied[plan.Router])
	next := map[netip.Addr]target{plan.Router: router}
	for node := range peers {
		if paused[node] = p.paused[node] - 1; pausing[node] {
			paused[node] = pauseRounds
		}
		switch {
		case router.state == dead:
			next[node] = target{}
		case replied[plan.Router] && paused[node] <= 0 || replied[node]:
			next[node] = p.targets[node].after(replied[node])
		default:
			next[node] = p.targets[node]
		}
	}
	p.router, p.targets, p.paused = plan.Router, next, paused
	p.socket.send(slices.Collect(maps.Keys(next)))
	return nil
}

// AnnouncePause asks the nodes that watch this one to leave it its addresses while its Open vSwitch restarts. A move would break
// their connections.
func AnnouncePause(plan Plan) error {
	peers := slices.Collect(maps.Keys(plan.peers()))
	if len(peers) == 0 {
		return nil
	}
	socket, err := openPings(plan.Router.Is6(), pauseToken)
	if err != nil {
		return err
	}
	for range losses {
		socket.send(peers)
		time.Sleep(interval)
	}
	return unix.Close(socket.descriptor)
}

type pingSocket struct {
	descriptor int
	request    []byte
	start      uint32 // of ICMP in a received packet
}

// openPings takes the identifier and the sequence number as one token.
func openPings(ipv6 bool, token uint32) (*pingSocket, error) {
	// Only sockets of IPv4 receive the IP header.
	family, protocol, request, reply, start := unix.AF_INET, unix.IPPROTO_ICMP, byte(8), uint32(0), uint32(20)
	if ipv6 {
		family, protocol, request, reply, start = unix.AF_INET6, unix.IPPROTO_ICMPV6, 128, 129, 0
	}
	descriptor, err := unix.Socket(family, unix.SOCK_RAW|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, protocol)
	if err != nil {
		return nil, err
	}
	s := &pingSocket{descriptor, binary.BigEndian.AppendUint32([]byte{request, 0, 0, 0}, token), start}
	if !ipv6 { // Linux computes the checksum of ICMPv6.
		sum := uint32(request)<<8 + token>>16 + token&0xffff
		sum = sum>>16 + sum&0xffff
		binary.BigEndian.PutUint16(s.request[2:], ^uint16(sum+sum>>16))
	}
	// Admits only replies with the token and announcements, so that other ICMP cannot fill the buffer.
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_B | unix.BPF_ABS, K: start},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: uint32(request), Jf: 2},
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: start + 4},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: pauseToken, Jt: 3, Jf: 4},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: reply, Jf: 3},
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: start + 4},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: token, Jf: 1},
		{Code: unix.BPF_RET, K: 0xffff},
		{Code: unix.BPF_RET},
	}
	err = errors.Join(
		unix.SetsockoptSockFprog(descriptor, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}),
		unix.SetsockoptInt(descriptor, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, socketBuffer),
		unix.SetsockoptInt(descriptor, unix.SOL_SOCKET, unix.SO_SNDBUFFORCE, socketBuffer))
	if err != nil {
		unix.Close(descriptor)
		return nil, err
	}
	return s, nil
}

// send ignores errors: such a probe counts as lost.
func (s *pingSocket) send(targets []netip.Addr) {
	// Each time, because Open vSwitch may have recreated the interface.
	if unix.BindToDevice(s.descriptor, podport.NodeInterface) != nil {
		return
	}
	for _, address := range targets {
		var to unix.Sockaddr = &unix.SockaddrInet6{Addr: address.As16()}
		if address.Is4() {
			to = &unix.SockaddrInet4{Addr: address.As4()}
		}
		_ = unix.Sendto(s.descriptor, s.request, 0, to)
	}
}

func (s *pingSocket) receive() (replied, pausing map[netip.Addr]bool) {
	replied, pausing = map[netip.Addr]bool{}, map[netip.Addr]bool{}
	for packet := make([]byte, s.start+1); ; {
		_, from, _ := unix.Recvfrom(s.descriptor, packet, 0)
		senders := replied
		if packet[s.start] == s.request[0] {
			senders = pausing
		}
		switch from := from.(type) {
		case *unix.SockaddrInet4:
			senders[netip.AddrFrom4(from.Addr)] = true
		case *unix.SockaddrInet6:
			senders[netip.AddrFrom16(from.Addr)] = true
		default:
			return replied, pausing
		}
	}
}
