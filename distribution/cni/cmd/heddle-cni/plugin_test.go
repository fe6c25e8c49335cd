package main

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	cniversion "github.com/containernetworking/cni/pkg/version"
)

func newPodHost(t *testing.T) *host {
	t.Parallel()
	h := newHost(t)
	h.addBridge("system")
	return h
}

func TestAddWaitsForNoteAndFlowsAndConfiguresThePod(t *testing.T) {
	h := newPodHost(t)
	pod := h.newSandbox("c1", "web-0", "u1")
	add := pod.begin("ADD", "1.0.0", "")
	port := pod.port()
	has(t, h.vsctl("get", "Interface", port, "external_ids"), `iface-id="shop/web-0"`, "iface-id-ver=u1")
	h.mark(port, "heddle-host:pod", dualStackNote)
	await(t, "default via fd00:1::1", func() string { return pod.sh("ip -6 route") })
	select {
	case <-add.ended:
		t.Fatal("ADD ended before the flows were installed: ", &add.output)
	case <-time.After(200 * time.Millisecond):
	}
	h.mark(port, "ovn-installed", "true")
	add.succeeds()

	state := pod.sh("ip address show eth0; ip route; ethtool -k eth0; sysctl net.ipv6.conf.eth0.accept_ra")
	has(t, state, "0a:58:0a:f4:01:05", "mtu 1442", "10.244.1.5/24", "fd00:1::5/64 scope global nodad", "fe80::858:aff:fef4:105",
		"default via 10.244.1.1", "tx-checksumming: on", "accept_ra = 0")
	outer := h.sh("ip address show %s", port)
	has(t, outer, "NOARP", ",UP", "mtu 1442")
	lacks(t, outer, "inet")
}

func TestUserspaceDatapathAnotherBridgeAndNoGateway(t *testing.T) {
	h := newPodHost(t)
	h.vsctl("add-br", "br-pods", "--", "set", "Bridge", "br-pods", "datapath_type=netdev", "--", "set", "Open_vSwitch", ".", "external_ids:ovn-bridge=br-pods")
	name := strings.Repeat("n", 253)
	pod := h.newSandbox("c1", name, "u1")
	pod.environment["CNI_IFNAME"] = "net1"
	result := pod.begin("ADD", "1.0.0", "").answer(`{"mac":"0a:58:00:00:00:01","addresses":["192.0.2.5/24"],"gateways":[]}`).succeeds()
	lacks(t, result, "gateway")
	lacks(t, pod.sh("ip route"), "default")
	has(t, pod.sh("ethtool -k net1"), "tx-checksumming: off")
	equal(t, "the bridge", h.vsctl("port-to-br", pod.port()), "br-pods")
	has(t, h.vsctl("get", "Interface", pod.port(), "external_ids:iface-id"), fmt.Sprintf(`"shop/%s~%x"`, name[:185], sha256.Sum256([]byte("shop/"+name))))
}

func TestOnlyTheGuestOfAVMGetsItsIPv4Address(t *testing.T) {
	pod := newPodHost(t).newSandbox("c1", "launcher", "u1")
	result := pod.begin("ADD", "1.0.0", "").answer(strings.Replace(dualStackNote, "{", `{"guest":true,`, 1)).succeeds()
	has(t, result, "10.244.1.5/24")
	has(t, pod.sh("ip address show eth0"), "fd00:1::5/64")
	lacks(t, pod.sh("ip address show eth0; ip route"), "10.244.1.")
	pod.begin("CHECK", "1.0.0", `,"prevResult":`+result).succeeds()
}

func TestAFurtherNetworkCannotBeTheFirstInterface(t *testing.T) {
	pod := newPodHost(t).newSandbox("c1", "web-0", "u1")
	for _, field := range []string{`,"network":"shop/more"`, `,"switch":"blue"`} {
		pod.begin("ADD", "1.0.0", field).fails(7, "cannot be the pod's first interface")
	}
}

// The expected results follow SPEC.md of each version.
func TestResultsHaveTheFormatOfTheirVersion(t *testing.T) {
	h := newPodHost(t)
	for version, extra := range map[string][3]string{
		"0.3.1": {"", `,"version":"4"`, `,"version":"6"`}, "0.4.0": {"", `,"version":"4"`, `,"version":"6"`}, "1.0.0": {}, "1.1.0": {`"mtu":1442,`},
	} {
		pod := h.newSandbox("c"+version, "web-"+version, "u1")
		result := pod.begin("ADD", version, "").answer(dualStackNote).succeeds()
		mac := regexp.MustCompile(`link/ether (\S+)`).FindStringSubmatch(h.sh("ip link show %s", pod.port()))[1]
		equal(t, "the result", result, fmt.Sprintf(`{"cniVersion":%q,"interfaces":[{"mac":%q,%s"name":%q},{"mac":"0a:58:0a:f4:01:05",%[3]s"name":"eth0","sandbox":%[5]q}],`+
			`"ips":[{"address":"10.244.1.5/24","gateway":"10.244.1.1","interface":1%s},{"address":"fd00:1::5/64","gateway":"fd00:1::1","interface":1%s}],`+
			`"routes":[{"dst":"0.0.0.0/0","gw":"10.244.1.1"},{"dst":"::/0","gw":"fd00:1::1"}]}`, version, mac, extra[0], pod.port(), pod.path(), extra[1], extra[2]))
		if version != "1.1.0" {
			_, err := cniversion.NewResult(version, []byte(result))
			must(t, err)
		}
	}
	equal(t, "VERSION", h.newSandbox("c", "p", "u").begin("VERSION", "0.4.0", "").succeeds(),
		`{"cniVersion":"0.4.0","supportedVersions":["0.3.1","0.4.0","1.0.0","1.1.0"]}`)
}

func TestAddKeepsTheResultAndDefaultRouteOfAnEarlierPlugin(t *testing.T) {
	h := newPodHost(t)
	pod := h.newSandbox("c1", "web-0", "u1")
	pod.sh("ip link add first up type veth peer name other; ip link set other up; ip address add 192.0.2.5/24 dev first; ip route add default via 192.0.2.1")
	text := pod.begin("ADD", "1.1.0", `,"prevResult":{"interfaces":[{"name":"first","pciID":"0:1"}],"ips":[{"address":"192.0.2.5/24","interface":0}],`+
		`"routes":[{"dst":"0.0.0.0/0"}],"dns":{"domain":"example"}}`).answer(dualStackNote).succeeds()
	has(t, text, `"pciID":"0:1"`, `"dns":{"domain":"example"}`, `"routes":[{"dst":"0.0.0.0/0"},{"dst":"::/0"`)
	var result struct{ IPs []struct{ Interface int } }
	must(t, json.Unmarshal([]byte(text), &result))
	equal(t, "the interfaces of the addresses", fmt.Sprint(result.IPs), "[{0} {2} {2}]")
	has(t, pod.sh("ip route"), "default via 192.0.2.1")
}

func TestAddNamesTheMissingStepAndCleansUp(t *testing.T) {
	for cause, steps := range map[string][]string{
		"no controller is connected":       {"ofport=5"},
		"ovs-vswitchd has not added":       {"connected"},
		"cannot open its interface: no":    {"connected", "error=no"},
		"does not know this pod (UID u1)":  {"connected", "ofport=5", "external_ids:ovn-installed=true"},
		"has not installed its flows; run": {"connected", "ofport=5", fmt.Sprintf(`external_ids:"heddle-host:pod"=%q`, dualStackNote)},
	} {
		t.Run(cause, func(t *testing.T) {
			h := newPodHost(t)
			h.vsctl("set-manager", "tcp:192.0.2.11:6640", "--", "set", "Manager", "tcp:192.0.2.11:6640", fmt.Sprint("is_connected=", steps[0] == "connected"))
			pod := h.newSandbox("c1", "web-0", "u1")
			add := pod.begin("ADD", "1.0.0", `,"timeout":6`)
			arguments := []string{"set", "Interface", pod.port(), "ofport_request=5"}
			for _, step := range steps {
				if step != "connected" {
					arguments = append(arguments, step)
				}
			}
			h.vsctl(arguments...)
			add.fails(11, "shop/web-0", cause)
			equal(t, "what is left", h.podPorts(), "")
			lacks(t, pod.sh("ip link"), "eth0")
		})
	}
}

func TestAddCleansUpAfterAnInvalidNoteOrWithoutDatabase(t *testing.T) {
	h := newPodHost(t)
	pod := h.newSandbox("c1", "web-0", "u1")
	pod.begin("ADD", "1.0.0", "").answer(`{"mac":"0a:58:00:00:00:01","addresses":[""]}`).fails(999, "invalid heddle-host:pod")
	equal(t, "what is left", h.podPorts(), "")
	add := pod.begin("ADD", "1.0.0", "")
	pod.port()
	kill(h.server)
	add.fails(11, "start Open vSwitch")
	lacks(t, pod.sh("ip link"), "eth0")
}

func TestANewSandboxReplacesTheFormerAndSurvivesItsDel(t *testing.T) {
	h := newPodHost(t)
	former := h.newSandbox("c1", "web-0", "u1").add()
	sandbox := h.newSandbox("c2", "web-0", "u1")
	add := sandbox.begin("ADD", "1.0.0", "")
	has(t, add.answer(strings.ReplaceAll(dualStackNote, "1.5/", "1.6/")).succeeds(), "10.244.1.6/24")
	lacks(t, former.sh("ip link"), "eth0")
	former.begin("DEL", "1.0.0", "").succeeds()
	equal(t, "the ports", h.podPorts(), sandbox.port())

	// A late call for a deleted pod of the same name.
	predecessor := h.newSandbox("c0", "web-0", "u0")
	predecessor.begin("ADD", "1.0.0", `,"timeout":0.1`).fails(11)
	predecessor.begin("DEL", "1.0.0", "").succeeds()
	equal(t, "the ports", h.podPorts(), sandbox.port())

	sandbox.begin("ADD", "1.0.0", "").fails(100, "already has an interface eth0")
	sandbox.environment["CNI_IFNAME"] = "net1"
	sandbox.begin("ADD", "1.0.0", "").fails(100, "can have only one")
	has(t, sandbox.sh("ip address"), "10.244.1.6/24")
}

func TestDelNeedsNoNamespaceArgumentsOrDatabase(t *testing.T) {
	h := newPodHost(t)
	pod, other := h.newSandbox("c1", "web-0", "u1").add(), h.newSandbox("c2", "web-1", "u2").add()
	delete(pod.environment, "CNI_NETNS")
	delete(pod.environment, "CNI_ARGS")
	for i := 0; i < 2; i++ {
		equal(t, "the output", pod.begin("DEL", "0.3.1", "").succeeds(), "")
		equal(t, "the ports", h.podPorts(), other.port())
	}
	kill(h.server)
	other.begin("DEL", "1.0.0", "").succeeds()
	lacks(t, h.sh("ip link"), "hdl-")
}

func TestCheckFindsEachDifference(t *testing.T) {
	h := newPodHost(t)
	pod := h.newSandbox("c1", "web-0", "u1")
	previous := `,"prevResult":` + pod.begin("ADD", "0.4.0", "").answer(dualStackNote).succeeds()
	equal(t, "the output", pod.begin("CHECK", "0.4.0", previous).succeeds(), "")
	pod.begin("CHECK", "0.4.0", "").fails(7, "prevResult")
	for _, step := range [][2]string{
		{"ip route delete default", "lacks the route via 10.244.1.1"},
		{"ip address delete fd00:1::5/64 dev eth0", "lacks the address fd00:1::5/64"},
		{"ip link set eth0 address 0a:00:00:00:00:09", "MAC address"},
		{"ip link set eth0 down", "is down"},
		{"ip link delete eth0", "has no interface"},
	} {
		pod.sh("%s", step[0])
		pod.begin("CHECK", "0.4.0", previous).fails(101, step[1])
	}
	h.unmark(pod.port(), "ovn-installed")
	pod.begin("CHECK", "0.4.0", previous).fails(101, "not installed")
	h.vsctl("del-port", pod.port())
	pod.begin("CHECK", "0.4.0", previous).fails(101, "has no port")
}

func TestGCRemovesOnlyUnlistedPortsOfItsNetwork(t *testing.T) {
	h := newPodHost(t)
	kept, stale := h.newSandbox("c1", "web-0", "u1").add(), h.newSandbox("c2", "web-1", "u2").add()
	runtime := &sandbox{machine: h.machine, host: h}
	runtime.begin("GC", "1.1.0", "").fails(7, "valid-attachments")
	runtime.begin("GC", "1.1.0", `,"name":"other","cni.dev/valid-attachments":[]`).succeeds()
	has(t, h.podPorts(), kept.port(), stale.port())
	runtime.begin("GC", "1.1.0", `,"cni.dev/valid-attachments":[{"containerID":"c1","ifname":"eth0"},{"containerID":"c2","ifname":"net1"}]`).succeeds()
	equal(t, "the ports", h.podPorts(), kept.port())
	runtime.begin("GC", "1.1.0", `,"cni.dev/valid-attachments":null`).succeeds()
	equal(t, "the ports", h.vsctl("list-ports", "br-int"), "heddle0")
}

func TestStatusNeedsOpenVSwitchButNoController(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	pod := h.newSandbox("c1", "web-0", "u1")
	pod.begin("STATUS", "1.1.0", "").fails(50, "has not created the interface heddle0")
	pod.begin("ADD", "1.1.0", "").fails(11, "has not created the interface heddle0")
	h.addBridge("system")
	equal(t, "the output", pod.begin("STATUS", "1.1.0", "").succeeds(), "")
	kill(h.server)
	pod.begin("STATUS", "1.1.0", "").fails(50, "start Open vSwitch")
}

func TestInvalidCallsHaveTheCodesOfTheSpecification(t *testing.T) {
	h := newPodHost(t)
	pod := h.newSandbox("c1", "web-0", "u1")
	pod.begin("ADD", "0.2.0", "").fails(1, "0.3.1")
	pod.begin("CHECK", "0.3.1", "").fails(1, "0.4.0")
	pod.begin("GC", "1.0.0", "").fails(1, "1.1.0")
	pod.begin("MOVE", "1.0.0", "").fails(4, "CNI_COMMAND")
	pod.begin("ADD", "1.0.0", ",").fails(6)
	pod.begin("ADD", "1.0.0", `,"name":""`).fails(7)
	pod.begin("ADD", "1.0.0", `,"timeout":-1`).fails(7, "timeout")
	for _, invalid := range []struct {
		key, value string
		code       int
	}{
		{"CNI_CONTAINERID", "", 4}, {"CNI_IFNAME", "../all", 4}, {"CNI_ARGS", "K8S_POD_NAMESPACE=a;K8S_POD_NAME=b", 4},
		{"CNI_NETNS", "", 4}, {"CNI_NETNS", h.folder + "/gone", 3}, {"CNI_NETNS", h.path(), 8}, {"CNI_NETNS", h.folder + "/conf.db", 8},
	} {
		valid := pod.environment[invalid.key]
		pod.environment[invalid.key] = invalid.value
		pod.begin("ADD", "1.0.0", "").fails(invalid.code, invalid.key)
		pod.environment[invalid.key] = valid
	}
	equal(t, "the ports", h.podPorts(), "")
}
