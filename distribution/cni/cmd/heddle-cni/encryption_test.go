package main

import "testing"

// The checks of `make kubernetes KERNEL=1` cover nodes that can encrypt, because a kernel may lack WireGuard.
func TestANodeThatCannotEncryptDisconnectsItsPods(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.configure()
	h.sh("ip link add hdl-pod up type veth peer name pod; ip link set heddle0 up")
	flags := []string{"--controllers", "tcp:192.0.2.11:6640", "--datapath-type", "netdev"}
	daemon := h.startDaemon(append(flags, "--encrypt", "--addresses", "192.0.2.11,2001:db8::11")...)
	h.awaitState("the userspace datapath bypasses WireGuard")
	has(t, h.settings(), "heddle-wireguard=;192.0.2.11;2001:db8::11")
	lacks(t, h.sh("ip link show up"), "hdl-pod@")
	lacks(t, h.sh("ip link show up"), "heddle0@")
	h.newSandbox("c1", "web", "u1").begin("ADD", "1.0.0", `,"encrypted":true`).fails(11, "does not encrypt")
	state := func() string { return h.sh("nft list tables; ip rule; ip -6 rule; ip route show table all") }
	has(t, state(), "dport 6081 lookup 7200", "blackhole default table 7200")
	for range 3 {
		h.sh("nft flush ruleset")
		await(t, "heddle_encryption", state)
	}

	kill(daemon)
	h.startDaemon(flags...)
	h.awaitState("ready")
	has(t, h.sh("ip link show up"), "hdl-pod@", "heddle0@")
	lacks(t, h.settings(), "heddle-wireguard")
	lacks(t, state(), "heddle_encryption")
	lacks(t, state(), " 7200")
}
