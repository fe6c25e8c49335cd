"""Each kind of client reaches each kind of service, as Kubernetes' documentation of Service describes it."""

import http.client
import itertools
import json
import unittest

from cluster import api, create, run, until
from policies import namespaced
from traffic import DROPPED, FAMILIES, KINDS, N1, N2, OUT, REFUSED, Case, expect, spread
from workloads import pods, service

NODES = (N1, N2)
_numbers = itertools.count(2, 2)  # Each service has other addresses.


def routed(node, number):
    """The addresses with this number that `out` routes to a node."""
    return [f"203.0.113.{number + 128 * NODES.index(node)}", f"2001:db8:{NODES.index(node) + 1}::{number}"]


class Exposed:
    """A service with all kinds of address. The checks act as the cloud that provides its load balancer."""

    def __init__(self, test, name, **options):
        number = next(_numbers)
        self.balanced = {node.name: routed(node, number) for node in NODES}
        self.external = routed(N1, number + 1)
        self.service = service(test, name, type="LoadBalancer", externalIPs=self.external, **options)
        ingress = [{"ip": address} for addresses in self.balanced.values() for address in addresses]
        api("PATCH", f"{self.service.path}/status", {"status": {"loadBalancer": {"ingress": ingress}}})

    def paths(self):
        """Yields (client, kind of address, the node that the outside reaches by it, family, protocol, address, port)"""
        for client, (family, protocol) in itertools.product([*pods("a1 b1 b2"), N1, N2, OUT], KINDS):
            if client is not OUT:
                yield client, "cluster", None, family, protocol, self.service.addresses[family], 80
            yield client, "external", "n1", family, protocol, self.external[family], 80
            for node in NODES:
                yield client, "balanced", node.name, family, protocol, self.balanced[node.name][family], 80
                port = self.service.node_ports[protocol]
                yield client, "node port", node.name, family, protocol, node.addresses[family], port


def setUpModule():
    for node in NODES:
        for address, length, hop in zip(routed(node, 0), (25, 64), node.addresses):
            run("ip", "route", "replace", f"{address}/{length}", "via", hop)


def to_one_pod(test, name):
    """The cases of a service with the back end a1. Other pods keep their address at the cluster IP."""
    for client, kind, _, family, protocol, address, port in Exposed(test, name, selector={"name": "a1"}).paths():
        seen_as = client.addresses[family] if kind == "cluster" and client.name in ("b1", "b2") else ""
        yield Case(client, protocol, address, port, {"a1"}, seen_as, note=kind)


class Services(unittest.TestCase):
    def expect_everywhere(self, exposed, outcomes, **options):
        expect(Case(c, *target, outcomes, note=kind, **options) for c, kind, _, _, *target in exposed.paths())

    def test_one_pod(self):
        expect(to_one_pod(self, "one"))

    def test_pods_on_both_nodes(self):
        both = Exposed(self, "both", selector={"app": "a"})
        self.expect_everywhere(both, {"a1", "a2"}, any_of=True, times=2)
        clients = [*pods("a1 b2"), N1]
        expect(
            [spread(c, p, both.service.addresses[f], 80, {"a1", "a2"}) for c in clients for f, p in KINDS]
            + [spread(OUT, p, both.external[f], 80, {"a1", "a2"}) for f, p in KINDS]
        )

    def test_back_end_in_the_network_of_a_node(self):
        self.expect_everywhere(Exposed(self, "host", servers=[N2]), {"n2"})

    def test_back_end_outside(self):
        self.expect_everywhere(Exposed(self, "outside", servers=[OUT]), {"out"})

    def test_api_server(self):
        clients = [*pods("a1 a2"), N1, N2]
        expect(Case(client, "tcp", "10.96.0.1", 443, {""}, more={"action": "connect"}) for client in clients)

    def test_no_back_ends(self):
        """Nodes limit the rate of the ICMP errors that they forward or send, so UDP is tried at the cluster IP only."""
        paths = Exposed(self, "none", selector={"name": "nothing"}).paths()
        expect(
            Case(client, protocol, address, port, {REFUSED}, note=kind)
            for client, kind, _, _, protocol, address, port in paths
            if protocol == "tcp" or kind == "cluster"
        )

    def test_external_traffic_policy_local(self):
        """The outside reaches only the node's own back ends, and keeps its address. The inside reaches all."""
        local = Exposed(self, "local", selector={"name": "a1"}, externalTrafficPolicy="Local")
        cases = []
        for client, kind, node, family, *target in local.paths():
            if client is OUT and node == "n1":
                cases.append(Case(client, *target, {"a1"}, OUT.addresses[family], note=kind))
            elif client is OUT:
                cases.append(Case(client, *target, {DROPPED, REFUSED}, any_of=True, note=kind))
            elif client.name in ("b1", "b2"):
                cases.append(Case(client, *target, {"a1"}, client.addresses[family], note=kind))
            elif (kind, node, client.node) != ("node port", "n2", "n1"):  # Kubernetes leaves that open.
                cases.append(Case(client, *target, {"a1"}, note=kind))
        expect(cases)
        for family, (node, expected) in itertools.product(FAMILIES, ((N1, (200, 1)), (N2, (503, 0)))):
            address, port = node.addresses[family], local.service.health_port
            until(f"health {expected} at {address}", lambda: health(address, port) == expected)

    def test_policy_local_with_a_back_end_in_the_network_of_its_node(self):
        paths = Exposed(self, "host-local", servers=[N2], externalTrafficPolicy="Local").paths()
        expect(
            Case(client, *target, {"n2"}, OUT.addresses[family] if client is OUT else "", note=kind)
            for client, kind, node, family, *target in paths
            if node != "n1"
        )

    def admit_to_a1(self, peers):
        spec = {"podSelector": {"matchLabels": {"name": "a1"}}, "ingress": [{"from": peers}]}
        create(self, namespaced("red"), {"metadata": {"name": "to-a1"}, "spec": spec})

    def test_a_policy_admits_pods_at_the_port_of_their_node(self):
        ports = service(self, "own", {"name": "a1"}, type="NodePort", externalTrafficPolicy="Local").node_ports
        self.admit_to_a1([{"podSelector": {}}])
        outcomes = zip(pods("b1 c1"), ("a1", DROPPED))
        expect(Case(client, p, N1.addresses[f], ports[p], {outcome}) for client, outcome in outcomes for f, p in KINDS)

    def test_an_ip_block_admits_a_node_but_not_the_clients_of_its_ports(self):
        hook = service(self, "hook", {"name": "a1"}, type="NodePort")
        self.admit_to_a1([{"ipBlock": {"cidr": f"{ip}/{length}"}} for ip, length in zip(N2.addresses, (32, 128))])
        a1, b2 = pods("a1 b2")
        expect(
            [Case(N2, p, to.addresses[f], port, {"a1"}) for to, port in ((a1, 8080), (hook, 80)) for f, p in KINDS]
            + [Case(c, p, N2.addresses[f], hook.node_ports[p], {DROPPED}) for c in (b2, OUT) for f, p in KINDS]
        )

    def test_health_of_nodes(self):
        leaving = [{"key": "ToBeDeletedByClusterAutoscaler", "effect": "PreferNoSchedule"}]
        for taints, expected in ((leaving, (503, False)), (None, (200, True))):
            api("PATCH", "/api/v1/nodes/n2", {"spec": {"taints": taints}})
            for address in N2.addresses:
                until(f"health {expected} at {address}", lambda: health(address, 10256, "nodeEligible") == expected)

    def test_internal_traffic_policy_local(self):
        both = service(self, "near", {"app": "a"}, internalTrafficPolicy="Local", type="NodePort")
        only = service(self, "only", {"name": "a1"}, internalTrafficPolicy="Local")
        cases = []
        for client, (family, protocol) in itertools.product([*pods("a1 b1 b2"), N1, N2], KINDS):
            cases.append(Case(client, protocol, both.addresses[family], 80, {"a" + client.node[1]}, times=6))
            outcomes = {"a1"} if client.node == "n1" else {DROPPED, REFUSED}
            cases.append(Case(client, protocol, only.addresses[family], 80, outcomes, any_of=True))
        # The policy does not concern node ports.
        cases += [spread(OUT, p, N1.addresses[f], both.node_ports[p], {"a1", "a2"}) for f, p in KINDS]
        expect(cases)

    def test_source_ranges(self):
        """They restrict the load balancer's addresses only."""
        stranger = ["192.0.2.101", "2001:db8::101"]
        for address in stranger:  # Linux does not choose these as sources by itself.
            run("ip", "address", "replace", address, "dev", "eth0", "preferred_lft", "0")
        ranges = ["192.0.2.100/32", "2001:db8::100/128"]
        ranged = Exposed(self, "ranged", selector={"name": "a1"}, loadBalancerSourceRanges=ranges)
        cases = []
        for client, kind, _, family, *target in ranged.paths():
            if client is OUT:
                outcome = DROPPED if kind == "balanced" else "a1"
                cases.append(Case(OUT, *target, {"a1"}, more={"source": OUT.addresses[family]}, note=kind))
                cases.append(Case(OUT, *target, {outcome}, more={"source": stranger[family]}, note=f"{kind}, stranger"))
        expect(cases)


def health(address, port, field="localEndpoints"):
    connection = http.client.HTTPConnection(address, port, timeout=5)
    try:
        connection.request("GET", "/healthz")
        reply = connection.getresponse()
        return reply.status, json.load(reply)[field]
    finally:
        connection.close()
