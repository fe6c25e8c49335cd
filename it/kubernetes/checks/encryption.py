"""The chart's value `encryption`, on emulated nodes (KERNEL=1). The tests build on each other, in their order."""

import contextlib
import re
import subprocess
import unittest

from cluster import EMULATED, HERE, STATE, Failed, api, delete, get, kill_container, on, run, system_pod, until
from kernel import GENEVE, mtu, transfers
from traffic import DROPPED, FAMILIES, N1, N2, N3, OUT, Case, direct, expect, faults, lossless
from workloads import await_fault, pods, service, shared, start_pod

WIREGUARD = 60  # bytes of its headers with IPv4
TUNNELS = "udp dst port 6081 and udp[12:4] != 0"  # Only Heddle's probes of tunnels have no VNI.
ENCRYPTED = "udp dst port 6647"
CAPTURE = STATE / "underlay.pcap"


@contextlib.contextmanager
def capture():
    """Records all frames between the nodes during the block."""
    command = [HERE / "cluster", "exec", "net", "tcpdump", "-Z", "root", "-i", "link0", "-s", "1600", "-B", "65536"]
    with subprocess.Popen([*command, "-U", "-w", CAPTURE], stderr=subprocess.PIPE, text=True) as tcpdump:
        try:
            assert "listening" in (line := tcpdump.stderr.readline()), line
            yield
            OUT.ask(N3.addresses[0], 8080, action="end-of-capture")
            until("end of the capture", lambda: b"end-of-capture" in CAPTURE.read_bytes())
        finally:
            tcpdump.terminate()
        assert "\n0 packets dropped by kernel" in (counts := tcpdump.stderr.read()), counts


def captured(expression):
    return run("tcpdump", "-Z", "root", "-nr", CAPTURE, "-c", "5", expression)


def readable():
    return set(re.findall(r"secret-\w+", CAPTURE.read_text("latin-1")))


def with_secrets(cases):
    """Puts a word of its own into the request and the answer of each case."""
    for number, case in enumerate(cases):
        case.more = {"action": f"secret-{number}_{case.client.name}_{case.protocol}"}
    return cases


def upgrade(*values):
    run(HERE / "helm", "upgrade", "--reset-values", *(f"--set={value}" for value in values))


def keys(node):
    """Returns the public keys that a node knows, by the names of their nodes."""
    notes = on(node, "ovs-vsctl get Interface heddle0 external_ids").replace("\\", "")
    return dict(re.findall(r'wireguard:(\w+)"="{"key":"([^"]*)', notes))


def daemon(node):
    return int(on(node, "pgrep --oldest --full '^/opt/heddle/bin/heddle-cni node'"))


def node_container(node):
    return next(
        status for status in system_pod("node", node)["status"]["containerStatuses"] if status["name"] == "node"
    )


@contextlib.contextmanager
def without_repairs(node):
    process = daemon(node)
    on(node, f"kill -STOP {process}")
    try:
        yield
    finally:
        on(node, f"kill -CONT {process}")
    # Connections to nodes are not protected without the table.
    until("restored table", lambda: on(node, "nft list set inet heddle_encryption nodes"))


def send_long_datagram(pod, to):
    """Without DF, so that the tunnel's device does not refuse it."""
    inside = f"nsenter --net --target $(pgrep --oldest --full 'serve {pod.name}')"
    setting = "ip route flush cache; sysctl -qw net.ipv4.ip_no_pmtu_disc"
    on(pod.node, f"{inside} bash -ec '{setting}=1; head -c 1360 /dev/zero >/dev/udp/{to}/9; {setting}=0'")


class Encryption(unittest.TestCase):
    def setUp(self):
        self.protocols = ("tcp", "udp", "sctp")
        self.of_pod = service(self, "to-pod", {"name": "a2"}, protocols=self.protocols, type="NodePort")
        self.of_node = service(self, "to-node", servers=[N2], protocols=self.protocols)

    def paths(self):
        """Each way on which packets of pods pass between n1 and n2."""
        a1, a2 = pods("a1 a2")
        cases = []
        for protocol in self.protocols:
            ways = [(c, s, 8080, s) for c, s in ((a1, a2), (a2, a1), (N1, a2), (a1, N2), (a2, N1))]
            ways += [(a1, self.of_pod, 80, a2), (a1, self.of_node, 80, N2)]
            ways += [(a1, N2, self.of_pod.node_ports[protocol], a2)]
            cases += [Case(c, protocol, t.addresses[f], port, {s.name}) for c, t, port, s in ways for f in FAMILIES]
        return with_secrets(cases)

    @contextlib.contextmanager
    def no_clear_text(self):
        """Nothing is readable during the block, and all paths work after it."""
        with capture():
            yield
            expect(self.paths())
        self.assertEqual((set(), ""), (readable(), captured(TUNNELS)))
        self.assertTrue(captured(ENCRYPTED))

    def assert_clear_text(self):
        with capture():
            expect(cases := self.paths())
        self.assertEqual({case.more["action"] for case in cases}, readable())
        self.assertTrue(captured(TUNNELS))

    def test_1_without_it_the_capture_shows_all(self):
        self.assert_clear_text()
        expect(direct(start_pod("a3", "n3").await_running(), *pods("a1")))

    def test_2_one_value_turns_it_on(self):
        for other in ("directBridge=br-phys", "tls.enabled=false"):
            self.assertRaisesRegex(Failed, "encryption (excludes|needs)", upgrade, "encryption=true", other)
        upgrade("encryption=true")
        until("keys of all nodes", lambda: all(len(keys(node)) == 3 for node in (*EMULATED, "n3")), pause=5)
        a1, a2 = pods("a1 a2")
        expect(self.paths())
        send_long_datagram(a2, a1.addresses[0])
        with self.no_clear_text():
            expect(transfers((a1, a2), (a1, N2), (N1, a2), (a2, OUT)))  # These pods have the former MTU.
            expect(Case(OUT, "tcp", address, self.of_pod.node_ports["tcp"], {"a2"}) for address in N1.addresses)
        self.assertEqual("", captured("ip[6:2] & 0x3fff != 0"), "fragments")

    def test_3_a_node_that_cannot_encrypt_is_cut_off(self):
        """n3 has the userspace datapath."""
        await_fault("n3", "cannot encrypt")
        a1, a3 = *pods("a1"), start_pod("a3", "n3").await_running()
        pairs = ((a1, a3), (a3, a1), (a1, N3), (a3, N1))
        cases = with_secrets([Case(c, "udp", a, 8080, {s.name}) for c, s in pairs for a in s.addresses])
        with self.no_clear_text():
            self.assertEqual(len(cases), len(faults(cases, 3)))
        refused = start_pod("refused", "n3")
        self.addCleanup(refused.remove)
        events = "/api/v1/events?fieldSelector=involvedObject.name=refused"
        until("refusal of a new pod", lambda: "does not encrypt" in str(get(events)), pause=2)

    def test_4_damage_reveals_nothing_and_is_repaired(self):
        a1, a2 = pods("a1 a2")
        before = keys("n2")["n1"]
        with self.no_clear_text(), without_repairs("n1"):
            on("n1", "nft delete table inet heddle_encryption")
            expect(with_secrets(direct(a1, a2)))
            on("n1", "ip link delete heddle-wg")
            expect(with_secrets([Case(a1, "udp", address, 8080, {DROPPED}) for address in a2.addresses]))
        self.assertNotEqual(before, keys("n2")["n1"])
        with self.no_clear_text(), without_repairs("n1"):
            on("n1", "ip rule flush table 7200; ip -6 rule flush table 7200")
            expect(with_secrets([Case(a1, "udp", a, 8080, {DROPPED}) for a in a2.addresses + N2.addresses]))

    def test_5_restarts_lose_no_packet(self):
        before, old = keys("n2"), node_container("n1")
        with self.no_clear_text(), lossless(direct(*pods("a1 a2"))[1:2]):
            for status in system_pod("controller", "n3")["status"]["containerStatuses"]:
                kill_container("n3", status)
            on("n1", f"kill -9 {daemon('n1')}")
            until(
                "restart", lambda: (c := node_container("n1"))["ready"] and c["restartCount"] > old["restartCount"], 2
            )
        self.assertEqual(before, keys("n2"))

    def test_6_a_reboot_and_a_new_node(self):
        before = keys("n1")
        with self.no_clear_text():
            on("n1", "sync")
            for node in EMULATED:
                run(HERE / "cluster", "stop", node)
            (STATE / "n2/disk").unlink()
            delete("/api/v1/nodes/n2")
            for namespace in ("heddle-system", "kube-system", "red", "blue"):
                path = f"/api/v1/namespaces/{namespace}/pods?fieldSelector=spec.nodeName=n2"
                api("DELETE", path, {"gracePeriodSeconds": 0})
            until("revoked key", lambda: "n2" not in keys("n3"), pause=2)
            for node in EMULATED:
                run(HERE / "cluster", "start", node)
            until("new node", lambda: get("/api/v1/nodes/n2") and keys("n3").get("n2"), pause=3)
            shared.cache_clear()
            self.assertEqual([1450 - WIREGUARD - GENEVE] * 2, [mtu(pod) for pod in pods("a1 a2")])
        self.assertEqual({""}, set(before.values()) & set(keys("n1").values()))

    def test_7_it_can_be_turned_off(self):
        upgrade()
        until("end of the keys", lambda: not keys("n3"), pause=3)
        self.assert_clear_text()
        for node in (*EMULATED, "n3"):
            left = on(node, "ip link; ip rule; ip -6 rule; ip route show table all; nft list tables")
            self.assertNotRegex(left, "heddle-wg| 7200|heddle_encryption")
        expect(direct(start_pod("a3", "n3").await_running(), *pods("a1")))
