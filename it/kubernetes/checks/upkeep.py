"""Maintenance and long datagrams disturb no other traffic. Only with ALL=1."""

import contextlib
import socket
import subprocess
import unittest

from cluster import HERE, api, await_rollout, delete, kubectl, on, until
from pools import LAN, await_holder, balancer, from_outside, ingress, resource
from traffic import FAMILIES, N1, N2, Case, expect, lossless
from workloads import own_pod, pods, service

LONG_ANSWERS = """
import socket
server = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
server.bind(("::", 5300))
server.settimeout(300)
while (request := server.recvfrom(99))[0] != b"end":
    server.sendto(b"n2 unknown " + b"x" * 1438 + b"\\n", request[1])
"""


@contextlib.contextmanager
def affinity_stays(test):
    """Without their session affinity, these clients would all keep their back ends once in 65,536 times."""
    targets = [service(test, f"sticky-{n}", servers=pods("a1 a2"), sessionAffinity="ClientIP") for n in range(4)]
    pairs = [(client, address) for client in (*pods("b2"), N2) for target in targets for address in target.addresses]
    cases = [Case(client, "tcp", address, 80, {"a1", "a2"}, any_of=True) for client, address in pairs]

    def choices():
        expect(cases)
        return [client.ask(address, 80)["server"] for client, address in pairs]

    before = choices()
    test.assertEqual({"a1", "a2"}, set(before))
    yield
    test.assertEqual(before, choices())


def streams(cases):
    return lossless([case for case in cases if case.protocol == "tcp"])


class Upkeep(unittest.TestCase):
    def test_rolling_update_behind_a_pool(self):
        def start(name, node):
            linger = [{"name": "LINGER", "value": "1"}]
            pod = own_pod(self, name, node, labels={"app": "ingress"}, grace=600, env=linger).await_running()
            self.addCleanup(pod.kill)
            self.addCleanup(delete, pod.path)
            return pod

        resource(self, "AddressPool", "lan", addresses=LAN)
        old = start("ingress-old", "n2")
        target = service(self, "ingress", {"app": "ingress"}, type="LoadBalancer", externalTrafficPolicy="Local")
        addresses = until("addresses", lambda: ingress(target))
        with streams(from_outside(addresses, old.name, local=True)):
            new = start("ingress-new", "n1")
            delete(old.path)
            await_holder("n1", addresses)
            expect(from_outside(addresses, new.name, local=True))

    def test_drained_node_behind_a_pool(self):
        resource(self, "AddressPool", "lan", addresses=LAN)
        addresses = balancer(self, "drained", "a1", "Cluster")
        await_holder("n2", addresses)
        self.addCleanup(api, "PATCH", "/api/v1/nodes/n2", {"spec": {"unschedulable": None}})
        with streams(from_outside(addresses, "a1")):
            kubectl("cordon", "n2")
            await_holder("n1", addresses)
            expect(from_outside(addresses, "a1"))

    def test_affinity_outlasts_open_vswitch(self):
        with affinity_stays(self):
            kubectl("-n", "heddle-system", "rollout", "restart", "ds/heddle-openvswitch")
            await_rollout()

    def test_long_answers_of_a_node(self):
        (b1,) = pods("b1")
        command = [HERE / "cluster", "exec", "n2", "/usr/bin/python3", "-c", LONG_ANSWERS]
        with subprocess.Popen(command), socket.socket(type=socket.SOCK_DGRAM) as control:
            try:
                expect(Case(b1, "udp", N2.addresses[family], 5300, {"n2"}) for family in FAMILIES)
            finally:
                control.sendto(b"end", (N2.addresses[0], 5300))
        for address in N1.addresses:
            self.assertNotIn("mtu", on("n2", f"ip route get {address}"))
