"""Fixed egress addresses, as docs/kubernetes-egress.md describes them. Only with ALL=1."""

import json
import unittest

from cluster import PATIENCE, api, delete, get, heddlectl, until
from pools import await_event, await_holder, failover, page, resource, start_bgp
from traffic import DROPPED, FAMILIES, KINDS, N1, N2, OUT, Case, direct, endpoint, expect, faults
from workloads import own_pod, pods, service

FIXED = ["192.0.2.60", "2001:db8::60"]


def egress(test, addresses, **spec):
    """Gives the addresses to the pods with the label app=a."""
    spec.update(namespaceSelector={}, podSelector={"matchLabels": {"app": "a"}})
    return resource(test, "EgressAddress", "fixed", addresses=addresses, **spec)


def seen_as(pod, addresses, server=OUT):
    return [Case(pod, p, server.addresses[f], 8080, {server.name}, addresses[f]) for f, p in KINDS]


class Egress(unittest.TestCase):
    def test_selected_pods_keep_their_address_when_a_node_dies(self):
        a1, a2, b1, b2 = pods("a1 a2 b1 b2")
        path = egress(self, FIXED)
        await_holder("n2", FIXED)
        usual = seen_as(a1, FIXED) + seen_as(a2, FIXED) + seen_as(b1, N1.addresses) + seen_as(b2, N2.addresses)
        expect(usual + seen_as(a1, a1.addresses, b2) + seen_as(a1, N1.addresses, N2))
        large = [dict(action=action, size=200_000) for action in ("upload", "download")]
        expect(Case(a1, "tcp", OUT.addresses[f], 8080, {"out"}, FIXED[f], more=m) for f in FAMILIES for m in large)
        until("status", lambda: f"{FIXED[0]} at n2" in get(path).get("status", {}).get("holders", ""))
        place = f"{FIXED[0]} at n2 (EgressAddress fixed)"
        self.assertIn(place, heddlectl("trace", "red/a1", OUT.addresses[0], "tcp", "8080"))
        self.assertIn(place, page("red/a1")["Egress address"])
        failover(self, "n2", seen_as(a1, FIXED))
        await_holder("n2", FIXED)
        expect(usual)

        api("PATCH", path, {"spec": {"nodeSelector": {"matchLabels": {"no": "node"}}}})
        await_event("fixed", "no node matches")
        expect(direct(a1, b2) + [Case(a1, p, OUT.addresses[f], 8080, {DROPPED}) for f, p in KINDS])
        delete(path)
        expect(seen_as(a1, N1.addresses))

    def test_new_pods_and_replies(self):
        """Replies leave by the pod's own node, also if a bandwidth limit has its own QoS rule for them."""
        (a1,) = pods("a1")
        egress(self, FIXED)
        expect(seen_as(a1, FIXED))
        limit = {"kubernetes.io/egress-bandwidth": "10M"}
        limited = own_pod(self, "limited-a", "n1", labels={"app": "a"}, annotations=limit).await_running()
        self.addCleanup(limited.remove)
        self.assertEqual([], faults(seen_as(limited, FIXED), timeout=10))
        for pod in (a1, limited):
            ports = service(
                self, f"to-{pod.name}", servers=[pod], type="NodePort", externalTrafficPolicy="Local"
            ).node_ports
            expect(Case(OUT, p, N1.addresses[f], ports[p], {pod.name}, OUT.addresses[f]) for f, p in KINDS)

    def test_udp_sockets_follow_their_address(self):
        other = ["192.0.2.61", "2001:db8::61"]
        everything = dict(addresses=other, namespaceSelector={})
        (a2,) = pods("a2")

        def follows(before, change, after):
            expect(seen_as(a2, before))
            order = dict(protocol="udp", action="insist", timeout=PATIENCE / 2)
            wait = a2.order([dict(order, address=endpoint(OUT.addresses[f], 8080), seenAs=after[f]) for f in FAMILIES])
            expect(seen_as(a2, before))
            result = change()
            self.assertEqual(after, [one["error"] or one["client"] for one in wait()])
            return result

        last = follows(N2.addresses, lambda: resource(self, "EgressAddress", "other", **everything), other)
        first = follows(other, lambda: egress(self, FIXED), FIXED)
        follows(FIXED, lambda: delete(first), other)
        follows(other, lambda: delete(last), N2.addresses)

    def test_a_guard_does_not_open_the_nodes_address(self):
        a1, b1 = pods("a1 b1")
        guard = {"kind": "Guard", "name": "out", "rule": "always-reaches", "from": "port:red/a1", "to": "outside"}
        heddlectl("apply", "-", stdin=json.dumps([dict(guard, match="ip4.dst == 203.0.113.9 && tcp.dst == 443")]))
        try:
            egress(self, FIXED)
            await_event("fixed", "nodes drop their packets")
            expect(direct(a1, N2) + direct(b1, OUT) + [Case(a1, "tcp", OUT.addresses[0], 8080, {DROPPED})])
        finally:
            heddlectl("delete", "Guard", "out")
        resource(self, "EgressAddress", "second", addresses=FIXED, namespaceSelector={}, destinations=["::/0"])
        expect(seen_as(a1, FIXED) + seen_as(b1, [N1.addresses[0], FIXED[1]]))

    def test_bgp(self):
        routed = ["198.18.0.60", "2001:db8:18::60"]
        start_bgp(self)
        egress(self, routed, announce="BGP")
        a1, a2 = pods("a1 a2")
        expect(seen_as(a1, routed) + seen_as(a2, routed))
        self.assertIn(f"{routed[0]} at n2 (EgressAddress fixed)", page("red/a1")["Egress address"])
        failover(self, "n2", seen_as(a1, routed))
        expect(seen_as(a1, routed) + seen_as(a2, routed))
