"""The choice among the back ends of a service: affinity, terminating pods, topology hints and named ports."""

import itertools
import time
import unittest

from cluster import PATIENCE, api, delete, get, run, until
from traffic import DROPPED, KINDS, N1, N2, OUT, REFUSED, Case, endpoint, expect, spread
from workloads import own_pod, pods, service


def from_inside(target, outcomes, **options):
    clients = [*pods("b1 b2"), N1, N2]
    return [Case(c, p, target.addresses[f], 80, outcomes, **options) for c in clients for f, p in KINDS]


class Endpoints(unittest.TestCase):
    def test_affinity(self):
        sticky = service(self, "sticky", {"app": "a"}, sessionAffinity="ClientIP", type="NodePort")
        until("two back ends", lambda: len(conditions("sticky")) == 4)
        cases = from_inside(sticky, {"a1", "a2"}, any_of=True)
        cases += [Case(OUT, p, N1.addresses[f], sticky.node_ports[p], {"a1", "a2"}, any_of=True) for f, p in KINDS]
        expect(cases)

        def servers(case):
            order = dict(protocol=case.protocol, address=endpoint(case.address, case.port), timeout=10)
            return {result["error"] or result["server"] for result in case.client.order([order] * 12)()}

        # Without affinity, each case of TCP would pass once in 2,048 times.
        until("affinity", lambda: all(servers(case) in ({"a1"}, {"a2"}) for case in cases))
        api("PATCH", sticky.path, {"spec": {"sessionAffinity": "None", "sessionAffinityConfig": None}})
        expect(spread(case.client, case.protocol, case.address, case.port, {"a1", "a2"}) for case in cases)

    def test_affinity_spreads_external_clients(self):
        ports = service(self, "many", servers=pods("a1 a2"), sessionAffinity="ClientIP", type="NodePort").node_ports
        expect(Case(OUT, p, N1.addresses[f], ports[p], {"a1", "a2"}, any_of=True) for f, p in KINDS)
        for node, prefix in zip(N1.addresses, ("192.0.2.", "2001:db8::")):
            servers = set()
            for client in (f"{prefix}{number}" for number in range(130, 190)):
                run("ip", "address", "replace", client, "dev", "eth0", "preferred_lft", "0", "nodad")
                self.addCleanup(run, "ip", "address", "flush", "dev", "eth0", "to", client)
                servers.add(tuple(OUT.ask(node, ports["tcp"], source=client)["server"] for _ in range(2)))
            self.assertEqual({("a1", "a1"), ("a2", "a2")}, servers)

    def test_affinity_expires(self):
        config = {"clientIP": {"timeoutSeconds": 1}}
        brief = service(self, "brief", {"app": "a"}, sessionAffinity="ClientIP", sessionAffinityConfig=config)
        (client,) = pods("b1")
        servers = []

        def returns():  # One change could come from a back end that was added late.
            servers.append(client.ask(brief.addresses[0], 80)["server"])
            return len(list(itertools.groupby(filter(None, servers)))) > 2

        until("other back ends", returns, pause=3)

    def test_udp_sockets_that_are_older_than_their_service(self):
        addresses = ["10.96.0.81", "fd00:96::81"]
        orders = [
            dict(protocol="udp", address=endpoint(a, 80), action="insist", timeout=PATIENCE / 2) for a in addresses
        ]
        clients = (*pods("b1 b2"), N1, N2)
        for server in ("a1", "a2"):  # The second service replaces a deleted one.
            expect(Case(c, "udp", a, 80, {DROPPED, REFUSED}, any_of=True) for c in clients for a in addresses)
            waiting = [client.order(orders) for client in clients]
            time.sleep(1)  # for datagrams without a service
            late = service(self, f"late-{server}", {"name": server}, clusterIP=addresses[0], clusterIPs=addresses)
            self.assertEqual([server] * 8, [one["error"] or one["server"] for wait in waiting for one in wait()])
            delete(late.path)

    def test_terminating_pods_serve_until_others_are_ready(self):
        linger = [{"name": "LINGER", "value": "1"}]
        old = own_pod(self, "old", "n2", labels={"app": "roll"}, grace=600, env=linger)
        rolling = service(self, "rolling", {"app": "roll"})
        old.await_running()
        expect(from_inside(rolling, {"old"}))
        delete(old.path)
        until("terminating endpoints", lambda: [c["terminating"] for c in conditions("rolling")] == [True, True])
        # Heddle sees endpoints in order, so it knows of the termination when this later service works.
        expect(from_inside(service(self, "later", {"name": "a1"}), {"a1"}) + from_inside(rolling, {"old"}))
        new = own_pod(self, "new", "n1", labels={"app": "roll"})
        expect(from_inside(rolling, {"new"}, times=6))
        old.kill()
        delete(new.path)
        expect(from_inside(rolling, {REFUSED}))

    def test_topology_hints(self):
        for node in ("n1", "n2"):
            api("PATCH", f"/api/v1/nodes/{node}", {"metadata": {"labels": {"topology.kubernetes.io/zone": node}}})
        close = service(self, "close", {"app": "a"}, trafficDistribution="PreferClose")
        far = service(self, "far", {"name": "a1"}, trafficDistribution="PreferClose")
        cases = from_inside(close, set(), times=8)
        for case in cases:
            case.outcomes = {"a" + case.client.node[1]}
        expect(cases + from_inside(far, {"a1"}))

    def test_named_target_port(self):
        """The name means another port in each pod."""
        spec = {"selector": {"app": "a"}, "ports": [{"port": 80, "targetPort": "web"}]}
        collection = "/api/v1/namespaces/red/services"
        clients = pods("b1 b2")
        address = api("POST", collection, {"metadata": {"name": "named"}, "spec": spec})["spec"]["clusterIP"]
        self.addCleanup(delete, f"{collection}/named")
        expect(Case(client, "tcp", address, 80, {"a1", "a2"}, times=16) for client in clients)


def conditions(name):
    """The conditions of all endpoints of a service, in both IP versions."""
    path = f"/apis/discovery.k8s.io/v1/namespaces/red/endpointslices?labelSelector=kubernetes.io/service-name={name}"
    endpoints = itertools.chain.from_iterable(part["endpoints"] or [] for part in get(path)["items"])
    return [entry["conditions"] for entry in endpoints]
