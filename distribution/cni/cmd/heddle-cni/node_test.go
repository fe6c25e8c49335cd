package main

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
)

const dualStackNode = `{"networks":[{"address":"10.244.1.2/24","gateway":"10.244.1.1","ownSource":"10.244.1.3","clientSource":"10.244.1.4"},` +
	`{"address":"fd00:1::2/64","gateway":"fd00:1::1","ownSource":"fd00:1::3","clientSource":"fd00:1::4"}]}`

func (h *host) configure() {
	h.addBridge("system")
	h.sh("ip link add heddle0 type veth peer name switch; ip link set switch up")
	h.mark("heddle0", "heddle-host:node", dualStackNode, "heddle-host:pods:n2", `["10.244.2.0/24","fd00:2::/64"]`)
}

func (h *host) settings() string { return h.vsctl("get", "Open_vSwitch", ".", "external_ids") }

func (h *host) managers() string { return strings.Join(strings.Fields(h.vsctl("get-manager")), " ") }

func TestJoinWaitsForItsFilesAndWritesTheConfigurationLast(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-cms-options=enable-chassis-as-gw", "external_ids:ovn-bridge-mappings=outside:br-ex")
	h.sh("ip link add br-phys type bridge; ip address add 192.0.2.11/24 dev br-phys")
	h.sh("ip link add kube-ipvs0 type bridge; ip address add 10.96.0.1/32 dev kube-ipvs0; ip address add 172.17.0.1/16 dev lo")
	h.startDaemon("--controllers-file", h.folder+"/controllers", "--tls", h.folder, "--datapath-type", "netdev", "--direct-bridge", "br-phys")
	h.awaitState("waiting for the controllers' addresses")
	has(t, h.settings(), " system-id=n1", " hostname=n1", " ovn-encap-type=geneve", ` ovn-encap-ip="192.0.2.11"`, " ovn-bridge-datapath-type=netdev",
		`"enable-chassis-as-gw,heddle-kubernetes,heddle-addresses=172.17.0.1"`, `"outside:br-ex,k8s-192.0.2.0-24:br-phys"`)
	h.sh("echo ssl:192.0.2.11:6640 >%s/controllers", h.folder)
	h.awaitState("waiting for the node's certificate")
	equal(t, "the managers", h.managers(), "")
	h.sh("cd %s; touch key.pem certificate.pem authority.pem", h.folder)
	h.awaitState("waiting for the controller to configure")
	equal(t, "the managers", h.managers(), "ssl:192.0.2.11:6640")
	has(t, h.vsctl("get-ssl"), "key: "+h.folder+"/key.pem", "Certificate: "+h.folder+"/certificate.pem", "CA Certificate: "+h.folder+"/authority.pem")
	equal(t, "the configuration", h.file("net.d/05-heddle.conflist"), "")
	output, err := h.try(h.program, "ready", "--ready-file", h.folder+"/ready")
	equal(t, "not ready", err != nil, true)
	has(t, output, "podCIDR")

	h.configure()
	h.awaitState("ready")
	h.run(h.program, "ready", "--ready-file", h.folder+"/ready")
	has(t, h.file("net.d/05-heddle.conflist"), `"type": "heddle-cni"`, `"cniVersion": "1.0.0"`, "cniVersions", `"1.1.0"`, h.socket)
	has(t, h.sh("CNI_COMMAND=VERSION %s/bin/heddle-cni </dev/null", h.folder), "1.1.0")

	// The controller adds a member, the list changes, and a start script of Open vSwitch resets the name.
	h.sh("echo ssl:192.0.2.12:6640 ssl:[2001:db8::13]:6640 >%s/controllers", h.folder)
	h.vsctl("--id=@m", "create", "Manager", `target="ssl:192.0.2.14:6640"`, "external_ids:heddle=manager",
		"--", "add", "Open_vSwitch", ".", "manager_options", "@m", "--", "set", "Open_vSwitch", ".", "external_ids:system-id=random")
	await(t, "<ssl:192.0.2.12:6640 ssl:192.0.2.14:6640 ssl:[2001:db8::13]:6640>", func() string { return "<" + h.managers() + ">" })
	await(t, " system-id=n1", h.settings)
}

func TestOnlyItsOwnTunnelAddressIsReplaced(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-bridge-datapath-type=netdev")
	restart := func(address string) {
		daemon := h.startDaemon("--controllers", "tcp:192.0.2.11:6640", "--datapath-type", "system", "--tunnel-address", address)
		h.awaitState("waiting for the controller to configure")
		kill(daemon)
	}
	restart("192.0.2.11")
	restart("192.0.2.12")
	has(t, h.settings(), ` ovn-encap-ip="192.0.2.12"`, " ovn-bridge-datapath-type=netdev")
	h.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-encap-ip=198.51.100.1")
	restart("192.0.2.13")
	has(t, h.settings(), ` ovn-encap-ip="198.51.100.1"`)
}

func TestNotesChangeRoutesAndInvalidOnesOnlyThemselves(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.configure()
	h.sh("nft 'table ip filter { chain FORWARD { type filter hook forward priority 0; policy drop; }; }'")
	h.startDaemon("--controllers", "tcp:192.0.2.11:6640")
	h.awaitState("ready")
	routes := func() string { return h.sh("ip route; ip -6 route") }
	has(t, routes(), "10.244.2.0/24 via 10.244.1.1", "fd00:2::/64 via fd00:1::1", "10.244.1.3 via", "fd00:1::4 via")
	has(t, h.sh("sysctl net.ipv6.conf.switch.accept_ra net.ipv6.conf.heddle0.accept_ra"), "switch.accept_ra = 2", "heddle0.accept_ra = 0")
	has(t, h.file("log"), "FORWARD of table ip filter drops")

	h.mark("heddle0", "heddle-host:pods:n2", `["10.244.3.0/24","10.244.3.128/25"]`, "heddle-host:pods:n3", `["0.0.0.0/0"]`, "heddle-host:later", "?",
		"heddle-host:entry:text", `[{"protocol":"tcp }; flush ruleset","port":1,"to":"10.96.0.2","toPort":1},`+
			`{"protocol":"tcp","port":2,"to":"fd00::1%x }; flush ruleset","toPort":1},{"protocol":"tcp","port":70000,"to":"10.96.0.2","toPort":1},`+
			`{"address":"fd00::9","protocol":"tcp","port":3,"to":"10.96.0.2","toPort":1},`+
			`{"protocol":"tcp","port":4,"to":"10.96.0.2","toPort":1,"sources":["any"]},{"protocol":"tcp","port":5,"to":"10.96.0.2","toPort":1}]`,
		"heddle-host:entry:json", "{", "heddle-host:health:a/b", "x")
	await(t, "entry:text", func() string { return h.file("log") })
	equal(t, "the state", h.file("ready"), "ready\n")
	has(t, h.file("log"), "pods:n3", "entry:json", "health:a/b")
	has(t, routes(), "10.244.3.0/24 via")
	lacks(t, routes(), "10.244.2.0")
	lacks(t, routes(), "default")
	has(t, h.sh("nft -n list map ip heddle local_outside"), "{ 6 . 5 : 10.96.0.2 . 1 }")

	h.unmark("heddle0", "heddle-host:node")
	h.awaitState("waiting for the controller to configure")
	has(t, routes(), "10.244.3.0/24 via")
	h.mark("heddle0", "heddle-host:node", `{"networks":[{"address":"10.244.9.2/24","gateway":"10.244.9.1","ownSource":"10.244.9.3","clientSource":"10.244.9.4"}]}`)
	h.awaitState("ready")
	has(t, routes(), "10.244.3.0/24 via 10.244.9.1")
	lacks(t, routes(), "10.244.1.")
	lacks(t, routes(), "fd00")
}

func TestStalePortsGoAndRemoveUndoesAll(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.vsctl("set", "Open_vSwitch", ".", "external_ids:hostname=n1", "external_ids:ovn-cms-options=other", "--", "add-br", "br-phys")
	h.sh("ip address add 172.17.0.1/16 dev lo")
	before := h.settings() + h.vsctl("show")
	h.configure()
	h.vsctl("add-port", "br-phys", "patch", "--", "set", "Port", "patch", "external_ids:ovn-localnet-port=wire")
	running, gone := h.newSandbox("c1", "web-0", "u1").add(), h.newSandbox("c2", "web-1", "u2").add()
	gone.sh("ip link delete eth0")
	h.sh("cd %s; touch key.pem certificate.pem authority.pem", h.folder)
	flags := []string{"--controllers", "ssl:192.0.2.11:6640", "--tls", h.folder}
	daemon := h.startDaemon(flags...)
	h.awaitState("ready")
	equal(t, "the ports", h.podPorts(), running.port())

	kill(daemon)
	for i := 0; i < 2; i++ {
		h.run(h.program, h.daemonArguments(append(flags, "--remove")...)...)
	}
	equal(t, "the database", h.settings()+h.vsctl("show")+h.vsctl("get-ssl"), before)
	equal(t, "what is left", h.sh("cd %s; nft list ruleset; find bin net.d -type f; ip link | grep hdl- || true", h.folder), "")
	_, err := os.Stat(h.folder + "/ready")
	equal(t, "the ready file is gone", os.IsNotExist(err), true)

	h.addBridge("system")
	h.vsctl("add-port", "br-int", "vm1")
	h.run(h.program, h.daemonArguments("--remove")...)
	equal(t, "the ports of a bridge with a VM", h.vsctl("list-ports", "br-int"), "vm1")
}

func TestInvalidFlagsEndTheCommand(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	for flags, message := range map[string]string{
		"":                         "either --controllers or",
		"--controllers=192.0.2.11": "not of the form",
		"--encapsulation=gre":      "geneve or vxlan",
		"--tunnel-address=n1":      "tunnel-address",
		"--node=":                  "--node is missing",
	} {
		output, err := h.try(h.program, h.daemonArguments(strings.Fields(flags)...)...)
		equal(t, "failure with "+flags, err != nil, true)
		has(t, output, message)
	}
}

func TestChainedPluginsOutlastAStart(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.sh(`cd %s; mkdir net.d; echo '{"cniVersion": "0.4.0", "cniVersions": ["1.1.0"], "plugins": [{"type": "heddle-cni", "ovsdb": "/old"}, {"type": "mesh"}]}' >net.d/05-heddle.conflist`, h.folder)
	h.startDaemon("--controllers", "tcp:192.0.2.11:6640")
	h.configure()
	h.awaitState("ready")
	has(t, h.file("net.d/05-heddle.conflist"), h.socket, `"type": "mesh"`, "0.4.0", "cniVersions")
	h.mark("heddle0", "heddle-host:old-runtime", "true")
	await(t, "<0.4.0 []>", h.offeredVersions)
	has(t, h.file("net.d/05-heddle.conflist"), `"type": "mesh"`)
}

func TestTheOfferedVersionsFollowTheRuntime(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.configure()
	h.mark("heddle0", "heddle-host:old-runtime", "true")
	h.startDaemon("--controllers", "tcp:192.0.2.11:6640")
	h.awaitState("ready")
	equal(t, "the versions", h.offeredVersions(), "<1.0.0 []>")
	h.vsctl("remove", "Interface", "heddle0", "external_ids", `"heddle-host:old-runtime"`)
	await(t, "<1.0.0 [0.3.1 0.4.0 1.0.0 1.1.0]>", h.offeredVersions)
}

func (h *host) offeredVersions() string {
	var list struct {
		CNIVersion  string
		CNIVersions []string
	}
	if err := json.Unmarshal([]byte(h.file("net.d/05-heddle.conflist")), &list); err != nil {
		return err.Error()
	}
	return fmt.Sprintf("<%s %v>", list.CNIVersion, list.CNIVersions)
}
