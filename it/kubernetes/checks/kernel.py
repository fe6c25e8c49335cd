"""Emulated nodes (KERNEL=1) are as unfriendly as real ones, and Heddle adapts to them."""

import unittest

from cluster import EMULATED, HERE, SYSTEM, await_rollout, get, kubectl, on, run, system_pod, until
from egress import FIXED, egress, seen_as
from pools import LAN, balancer, from_outside, resource
from traffic import FAMILIES, N3, OUT, Case, direct, expect
from workloads import pods

GENEVE = 58  # bytes of IPv4, UDP, Geneve with one option, and Ethernet


def mtu(pod):
    name = f"$(ovs-vsctl --bare --columns=name find Interface external_ids:iface-id={pod.namespace}/{pod.name})"
    return int(on(pod.node, f"cat /sys/class/net/{name}/mtu"))


def transfers(*pairs):
    return [
        Case(client, "tcp", server.addresses[family], 8080, {server.name}, more={"action": action, "size": 50_000})
        for client, server in pairs
        for action in ("upload", "download")
        for family in FAMILIES
    ]


class Kernel(unittest.TestCase):
    def test_datapath_and_mtu(self):
        await_rollout()
        a1, a2 = pods("a1 a2")
        for pod in (a1, a2):
            self.assertIn("heddle0 (internal)", on(pod.node, "ovs-dpctl show system@ovs-system"))
            self.assertEqual("1\n", on(pod.node, "sysctl -n net.ipv4.conf.all.rp_filter"))
            self.assertEqual(1450 - GENEVE, mtu(pod))
        expect(transfers((a1, a2), (N3, a1)))

    def test_foreign_sets_and_two_versions_of_nft(self):
        """The image's nft crashes on the node's set, and the node's nft reads Heddle's tables."""
        pod = system_pod("node")["metadata"]["name"]
        status = kubectl("-n", "heddle-system", "exec", pod, "--", "sh", "-c", "nft list ruleset >/dev/null; echo $?")
        self.assertEqual("139\n", status)
        for node in EMULATED:
            rules = on(node, "nft list ruleset")
            for part in ("203.0.113.255", "table ip heddle", "table ip6 heddle"):
                self.assertIn(part, rules)

    def test_forward_drops_by_default(self):
        """Heddle's rules return after a reload of the firewall."""
        (a1,) = pods("a1")
        on("n1", "iptables -F FORWARD; ip6tables -F FORWARD")
        expect(direct(a1, OUT))
        for node in EMULATED:
            for program in ("iptables", "ip6tables"):
                rules = on(node, f"{program} -S FORWARD").splitlines()
                self.assertEqual(("-P FORWARD DROP", 3), (rules[0], len(rules)), rules)

    def test_pools_and_egress_addresses_move(self):
        both = pods("a1 a2")
        egress(self, FIXED)
        resource(self, "AddressPool", "lan", addresses=LAN)
        cases = [case for pod in both for case in seen_as(pod, FIXED)] + transfers(*((pod, OUT) for pod in both))
        pooled = {pod.name: balancer(self, f"pool-{pod.name}", pod.name, "Cluster") for pod in both}
        cases += from_outside(balancer(self, "pool-local", "a2", "Local"), "a2", local=True)
        cases += [case for name, addresses in pooled.items() for case in from_outside(addresses, name)]
        for staying, leaving in (both, both[::-1]):
            expect(cases)
            run(HERE / "cluster", "unplug", leaving.node)
            try:
                expect(seen_as(staying, FIXED) + from_outside(pooled[staying.name], staying.name))
            finally:
                run(HERE / "cluster", "plug", leaving.node)
        expect(cases)

    def test_new_pod_of_open_vswitch(self):
        a1, a2 = pods("a1 a2")
        old = system_pod("openvswitch", "n2")["metadata"]["name"]
        kubectl("-n", "heddle-system", "rollout", "restart", "ds/heddle-openvswitch")
        until("end of the old pod", lambda: not get(f"{SYSTEM}/pods/{old}"), pause=2)
        expect(direct(a1, a2) + direct(a2, OUT))
