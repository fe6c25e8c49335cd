"""Maintenance and long datagrams disturb no other traffic. Only with ALL=1."""

import contextlib
import socket
import subprocess
import unittest

from cluster import HERE, api, await_rollout, delete, kubectl, on, run, until
from pools import LAN, await_holder, balancer, from_outside, ingress, resource
from traffic import FAMILIES, KINDS, N1, N2, OUT, PROTOCOLS, Case, expect, lossless
from ways import reserved
from workloads import own_pod, pods, service

SOCKET_FAMILIES = (socket.AF_INET, socket.AF_INET6)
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
    spec = dict(servers=pods("a1 a2"), sessionAffinity="ClientIP", type="NodePort")
    targets = [service(test, f"sticky-{n}", **spec) for n in range(4)]
    ways = [(client, address, 80) for client in (*pods("b2"), N2) for target in targets for address in target.addresses]
    ways += [(OUT, address, target.node_ports["tcp"]) for target in targets for address in N2.addresses]
    cases = [Case(client, "tcp", address, port, {"a1", "a2"}, any_of=True) for client, address, port in ways]

    def choices():
        expect(cases)
        return [client.ask(address, port)["server"] for client, address, port in ways]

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

    def cordon(self, addresses):
        self.addCleanup(api, "PATCH", "/api/v1/nodes/n2", {"spec": {"unschedulable": None}})
        kubectl("cordon", "n2")
        await_holder("n1", addresses)

    def test_drained_node_behind_a_pool(self):
        def udp_sockets():
            opened = [self.enterContext(socket.socket(family, socket.SOCK_DGRAM)) for family in SOCKET_FAMILIES]
            for one, address in zip(opened, addresses):
                one.connect((address, 80))
                one.settimeout(10)
            return opened

        def seen_as(sockets):
            return [one.send(b"1") and one.recv(99).decode().split()[1] for one in sockets]

        resource(self, "AddressPool", "lan", addresses=LAN)
        addresses = balancer(self, "drained", "a1", "Cluster")
        await_holder("n2", addresses)
        with streams(from_outside(addresses, "a1")):
            expect(from_outside(addresses, "a1"))
            early = udp_sockets()
            self.assertEqual(reserved("n2", 4), seen_as(early))
            self.cordon(addresses)
            expect(from_outside(addresses, "a1"))
            late = udp_sockets()
            for _ in range(2):
                self.assertEqual(reserved("n2", 4) + reserved("n1", 4), seen_as(early + late))

    def test_affinity_follows_the_address_of_a_pool(self):
        def choices():
            return [OUT.ask(to, 80, protocol, source=client)["server"] for client, to, protocol in connections]

        resource(self, "AddressPool", "lan", addresses=LAN)
        target = service(self, "followed", servers=pods("a1 a2"), type="LoadBalancer", sessionAffinity="ClientIP")
        addresses = until("addresses", lambda: ingress(target))
        await_holder("n2", addresses)
        cases = [Case(OUT, p, addresses[f], 80, {"a1", "a2"}, any_of=True) for f, p in KINDS]
        expect(cases)
        connections = []
        for to, prefix in zip(addresses, ("192.0.2.", "2001:db8::")):
            for client in (f"{prefix}{number}" for number in range(130, 160)):
                run("ip", "address", "replace", client, "dev", "eth0", "preferred_lft", "0", "nodad")
                self.addCleanup(run, "ip", "address", "flush", "dev", "eth0", "to", client)
                connections += [(client, to, protocol) for protocol in PROTOCOLS]
        before = choices()
        self.assertEqual({"a1", "a2"}, set(before))
        self.cordon(addresses)
        expect(cases)
        self.assertEqual(before, choices())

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
