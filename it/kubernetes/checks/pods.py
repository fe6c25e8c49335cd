"""Pods reach each other, the nodes and the outside; hostPort and bandwidth annotations."""

import itertools
import unittest

from cluster import until
from traffic import FAMILIES, KINDS, N1, N2, OUT, REFUSED, Case, direct, expect
from workloads import own_pod, pods


def all_paths():
    """Between pods addresses stay as they are. The outside sees the node's."""
    some = pods("a1 b1 a2 b2")
    for client, server in itertools.permutations(some, 2):
        for family, protocol in KINDS:
            yield Case(client, protocol, server.addresses[family], 8080, {server.name}, client.addresses[family])
    for pod, node in itertools.product(some, (N1, N2)):
        yield from direct(node, pod) + direct(pod, node)
        for family, protocol in KINDS if pod.node == node.name else ():
            yield Case(pod, protocol, OUT.addresses[family], 8080, {"out"}, node.addresses[family])


class Pods(unittest.TestCase):
    def test_all_paths(self):
        expect(all_paths())

    def test_full_packets_fit_the_tunnels(self):
        a1, a2 = pods("a1 a2")
        expect(
            Case(client, "tcp", server.addresses[family], 8080, {server.name}, more={"action": action, "size": 200_000})
            for client, server in ((a1, a2), (N1, a2), (a2, OUT))
            for action in ("upload", "download")
            for family in FAMILIES
        )

    def test_host_ports(self):
        ports = [{"containerPort": 8081, "hostPort": 9000, "protocol": protocol} for protocol in ("TCP", "UDP")]
        ports.append({"containerPort": 8082, "hostPort": 9001, "hostIP": N2.addresses[0]})
        ports.append({"containerPort": 8080, "hostPort": 9002, "hostIP": "127.0.0.1"})
        pod = own_pod(self, "host-port", "n2", ports=ports).await_running()
        clients = [*pods("b1 b2"), pod, N1, N2, OUT]
        expect(
            [Case(c, protocol, N2.addresses[f], 9000, {pod.name}) for c in clients for f, protocol in KINDS]
            + [Case(OUT, protocol, N2.addresses[f], 9000, {pod.name}, OUT.addresses[f]) for f, protocol in KINDS]
            + [Case(OUT, "tcp", N2.addresses[0], 9001, {pod.name}), Case(OUT, "tcp", N2.addresses[1], 9001, {REFUSED})]
            + [Case(OUT, "tcp", N1.addresses[0], 9000, {REFUSED})]
            + [Case(N2, "tcp", "127.0.0.1", port, {pod.name}) for port in (9000, 9002)]
            + [Case(client, "tcp", N2.addresses[0], 9002, {REFUSED}) for client in (N2, OUT)]
        )
        pod.remove()
        expect(Case(OUT, "tcp", N2.addresses[family], 9000, {REFUSED}) for family in FAMILIES)

    def test_bandwidth(self):
        """4 MB take 4 s at 8 Mbit/s, less a burst. The pods' other directions show that the machine is faster."""
        (peer,) = pods("b1")
        limited = {
            action: own_pod(self, f"slow-{action}", "n1", annotations={f"kubernetes.io/{direction}-bandwidth": "8M"})
            for action, direction in (("download", "ingress"), ("upload", "egress"))
        }

        def seconds(pod, action):
            result = pod.await_running().ask(peer.addresses[0], 8080, timeout=120, action=action, size=4_000_000)
            self.assertEqual("", result["error"])
            return result["seconds"]

        for action, other in (("download", "upload"), ("upload", "download")):
            self.assertGreater(seconds(limited[action], action), 2.5, action)
            until(f"fast {other}", lambda: seconds(limited[action], other) < 2.5)
