"""A VM that migrates, as docs/kubevirt.md describes it. Only with ALL=1."""

import json
import unittest

from cluster import create, get, heddlectl
from guest import Guest
from policies import namespaced
from tenants import inside, tenant
from traffic import DROPPED, FAMILIES, OUT, Case, direct, endpoint, expect, lossless
from workloads import own_pod, pods, service

LAUNCHERS = {"kubevirt.io": "virt-launcher"}


class Machines(unittest.TestCase):
    def test_in_a_tenant_network(self):
        first, second = map(inside, tenant("oak"))
        claim = {"apiVersion": "k8s.cni.cncf.io/v1alpha1", "kind": "IPAMClaim", "metadata": {"name": "guest"}}
        claim["spec"] = {"network": "oak_net", "interface": "ovn-udn1"}
        path, _ = create(self, "/apis/k8s.cni.cncf.io/v1alpha1/namespaces/oak/ipamclaims", claim)
        wish = [{"name": "default", "mac": "02:00:00:00:00:77", "ipam-claim-reference": "guest"}]
        guest = Guest(self, "oak", "ovn-udn1", {"v1.multus-cni.io/default-network": json.dumps(wish)})
        self.there_and_back(guest, first, second, [first, second])

        before = guest.addresses
        self.assertEqual(before, [ip.split("/")[0] for ip in get(path)["status"]["ips"]])
        guest.stop(guest.pod)
        self.assertNotEqual(before, inside(own_pod(self, "meanwhile", "n1", namespace="oak")).addresses)
        guest.start("n2")
        self.assertEqual(before, guest.addresses)
        expect(direct(first, guest))

    def test_in_the_pod_network(self):
        a1, a2 = pods("a1 a2")
        guest = Guest(self, "red", "eth0", {"kubevirt.io/allow-pod-bridge-network-live-migration": ""})
        self.there_and_back(guest, a1, a2, [a2])

    def there_and_back(self, guest, client, other, back_ends):
        """The policy admits only the client, and only the ports of the checks in the other direction."""
        spec = {"podSelector": {"matchLabels": LAUNCHERS}, "egress": [{"ports": [{"port": 8080}]}]}
        spec["ingress"] = [{"from": [{"podSelector": {"matchLabels": {"name": client.name}}}]}]
        create(self, namespaced(guest.namespace), {"metadata": {"name": "guest"}, "spec": spec})
        guest.start("n1")
        own = service(self, "guest", LAUNCHERS, namespace=guest.namespace).addresses
        used = service(self, "used", servers=back_ends, namespace=guest.namespace).addresses
        cases, closed = [], []
        for f in FAMILIES:
            cases += [
                Case(client, "tcp", guest.addresses[f], 8080, {"guest"}),
                Case(client, "tcp", own[f], 80, {"guest"}),
            ]
            cases += [Case(guest, "tcp", server.addresses[f], 8080, {server.name}) for server in (other, OUT)]
            cases += [Case(guest, "tcp", used[f], 80, {pod.name for pod in back_ends}, any_of=True)] * 2
            closed += [Case(other, "tcp", guest.addresses[f], 8080, {DROPPED})]
            closed += [Case(guest, "tcp", OUT.addresses[f], 8081, {DROPPED})]
        for case in cases:  # An emulated guest on a busy machine would do nothing but receive.
            case.more = {"interval": 0.2}
        with lossless(cases):
            guest.stop(guest.prepare("n2"))  # a failed migration
            for node in ("n2", "n1"):
                expect(cases + closed)
                target = guest.prepare(node)
                order = dict(protocol="udp", address=endpoint(guest.addresses[0], 8080), timeout=0.5, interval=0.01)
                watch = client.order([dict(order, action="stream")])
                source, pause = guest.migrate(target)
                expect(direct(client, guest))
                print(f"     to {node}: a pause of {watch()[0]['pause']:.3f} s, of which QEMU reports {pause:.3f} s")
                guest.finish(source)
            expect(cases + closed)
        self.assertIn("reaches", heddlectl("trace", f"{guest.namespace}/guest", OUT.addresses[0], "tcp", "8080"))
