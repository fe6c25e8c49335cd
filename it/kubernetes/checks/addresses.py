"""Fixed addresses of pods and StatefulSets."""

import unittest

from cluster import api, create, get, heddlectl, until
from policies import namespaced
from traffic import DROPPED, KINDS, N1, N2, OUT, Case, Peer, direct, expect
from workloads import await_fault, own_pod, pods, service, shared

ADDRESSES = "k8s.heddle.io/addresses"
FIXED = ["10.250.0.5", "fd00:250::5"]


def admit(networks):
    api("PATCH", "/api/v1/namespaces/red", {"metadata": {"annotations": {"k8s.heddle.io/fixed-networks": networks}}})


class Addresses(unittest.TestCase):
    def setUp(self):
        shared()
        admit("10.250.0.0/24, fd00:250::/64, 192.0.2.0/24")
        self.addCleanup(admit, None)

    def test_an_address_moves_to_another_node(self):
        await_fault("red", "overlaps 192.0.2.11/32 of a node")
        options = {"labels": {"fixed": "yes"}, "annotations": {ADDRESSES: ",".join(FIXED)}}
        front = service(self, "fixed", options["labels"], type="NodePort", externalTrafficPolicy="Local")
        first = own_pod(self, "fixed-1", "n1", **options).await_running()
        second = own_pod(self, "fixed-2", "n2", **options)
        await_fault(second.name, "pod red/fixed-1 has the address 10.250.0.5")
        expect(self.paths(first, N1, front))
        first.remove()
        expect(self.paths(second.await_running(), N2, front))
        self.assertIn("red/fixed-2 reaches", heddlectl("trace", "red/fixed-2", "red/a1", "tcp", "8080"))

        admitted, other = pods("a1 a2")
        rule = {"from": [{"podSelector": {"matchLabels": {"name": admitted.name}}}]}
        spec = {"podSelector": {"matchLabels": options["labels"]}, "ingress": [rule]}
        create(self, namespaced("red"), {"metadata": {"name": "fixed"}, "spec": spec})
        refused = [Case(other, protocol, FIXED[family], 8080, {DROPPED}) for family, protocol in KINDS]
        expect(direct(admitted, second) + direct(N2, second) + refused)

    def paths(self, pod, node, front):
        self.assertEqual(FIXED, pod.addresses)
        for peer in (*pods("a1 a2"), N1, N2):
            yield from direct(peer, pod) + direct(pod, peer)
        for f, protocol in KINDS:
            yield from (Case(pod, protocol, to.addresses[f], 8080, {to.name}, FIXED[f]) for to in pods("a1 a2"))
            yield from (Case(client, protocol, front.addresses[f], 80, {pod.name}) for client in (pod, *pods("a1 a2")))
            yield Case(pod, protocol, OUT.addresses[f], 8080, {"out"}, node.addresses[f])
            yield Case(OUT, protocol, node.addresses[f], front.node_ports[protocol], {pod.name}, OUT.addresses[f])

    def test_a_stateful_set_moves_to_another_node(self):
        name = {"name": "NAME", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}
        container = {"name": "probe", "image": "probe:1", "args": ["serve", "$(NAME)"], "env": [name]}
        annotations = {ADDRESSES: "10.250.0.10-10.250.0.19, fd00:250::10-fd00:250::19"}
        template = {
            "metadata": {"labels": {"set": "db"}, "annotations": annotations},
            "spec": {"nodeName": "n1", "terminationGracePeriodSeconds": 1, "containers": [container]},
        }
        spec = {"replicas": 2, "selector": {"matchLabels": {"set": "db"}}, "template": template}
        path, _ = create(self, "/apis/apps/v1/namespaces/red/statefulsets", {"metadata": {"name": "db"}, "spec": spec})
        members = [Peer(f"db-{i}", [f"10.250.0.1{i}", f"fd00:250::1{i}"]) for i in range(2)]
        listing = "/api/v1/namespaces/red/pods?labelSelector=set=db&fieldSelector=status.phase=Running,spec.nodeName="
        for node in ("n1", "n2"):
            api("PATCH", path, {"spec": {"template": {"spec": {"nodeName": node}}}})
            until(f"pods on {node}", lambda: len(get(listing + node)["items"]) == 2)
            expect(case for client in pods("a1 a2") for member in members for case in direct(client, member))
