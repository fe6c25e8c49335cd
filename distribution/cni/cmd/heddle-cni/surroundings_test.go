package main

// Nodes with other MTUs, and with the rules of other programs.

import (
	"encoding/binary"
	"testing"

	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"

	"heddle.io/cni/internal/linux"
)

func TestTheMTUIsThatOfTheTunnelsInterface(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.sh(`ip link add eth0 mtu 1450 type veth peer name eth1 mtu 1420; ip address add 192.0.2.12/32 dev lo
		ip address add 192.0.2.11/24 dev eth0; ip address add 2001:db8::11/64 dev eth1`)
	for _, step := range [][2]string{
		{"hostname=n1", "1450"}, {`ovn-encap-ip="2001:db8::11"`, "1420"}, {"ovn-encap-ip=192.0.2.12", "1420"},
		{"ovn-encap-mtu=1300", "1300"}, {"ovn-encap-ip=192.0.2.11", "1300"},
	} {
		h.vsctl("set", "Open_vSwitch", ".", "external_ids:"+step[0])
		daemon := h.startDaemon("--controllers", "tcp:192.0.2.11:6640")
		h.awaitState("waiting for the controller to configure")
		kill(daemon)
		has(t, h.settings(), ` ovn-encap-mtu="`+step[1])
	}
}

func TestSetsOfANewerNftAreNotRead(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		kill(c.daemon)
		c.sh("nft add table ip other")
		number := func(kind int, value uint32) *nl.RtAttr {
			return nl.NewRtAttr(kind, binary.BigEndian.AppendUint32(nil, value))
		}
		// The message of nft 1.1.3 for "set banned { type ipv4_addr; }".
		must(t, linux.Inside(c.namespace, func() error {
			return linux.ChangeNftables(unix.NFT_MSG_NEWSET, unix.NFPROTO_IPV4,
				nl.NewRtAttr(unix.NFTA_SET_TABLE, nl.ZeroTerminated("other")), nl.NewRtAttr(unix.NFTA_SET_NAME, nl.ZeroTerminated("banned")),
				number(unix.NFTA_SET_KEY_TYPE, 7), number(unix.NFTA_SET_KEY_LEN, 4), number(unix.NFTA_SET_ID, 1),
				nl.NewRtAttr(unix.NFTA_SET_USERDATA, []byte{0, 4, 2, 0, 0, 0, 3, 8, 0, 4, 4, 0, 0, 0, 1, 0}))
		}))
		c.serve(c.pods, "10.96.0.2:1001")
		c.note("entry:a", entries("", 30001, "10.96.0.2", 1001, ""))
		daemon := c.startDaemon("--controllers", "tcp:192.0.2.11:6640")
		c.awaitState("ready")
		c.expect(c.outside, both, client, "192.0.2.11:30001", "1001 sees 10.244.1.4")
		lacks(t, c.file("log"), "nft")

		kill(daemon)
		c.run(c.program, c.daemonArguments("--remove")...)
		lacks(t, c.sh("nft list chains"), "heddle")
	})
}

// A server on the node stands for IPVS, which also takes packets after they are routed to the node itself.
func TestIPVSGetsThePortsOfServicesUntranslated(t *testing.T) {
	forBothVersions(t, func(t *testing.T, c *cluster) {
		c.sh("ip link add kube-ipvs0 type bridge")
		c.serve(c.machine, "192.0.2.11:30001")
		c.serve(c.pods, "10.244.1.5:80")
		c.apply("entry:a", entries("", 30001, "10.96.0.2", 32849, ""), "entry:b", entries("", 8000, pod, 80, `,"keepClient":true`))
		c.expect(c.outside, both, client, "192.0.2.11:30001", "30001 sees "+client)
		c.expect(c.outside, both, client, "192.0.2.11:8000", "80 sees "+client)
	})
}
