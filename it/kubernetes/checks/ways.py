"""Random policies judge each kind of client on each way into a pod.

The verdicts are those of the evaluator for the true client. Where Kubernetes leaves a choice, a denied pair stays
denied, and an allowed pair may connect or not.
"""

import dataclasses
import functools
import itertools
import json
import unittest
from collections import Counter
from ipaddress import ip_network

from cluster import ALL, api, get, on, until
from evaluator import Connection, End, allows
from generator import Generator
from policies import CLUSTER_POLICIES, FIRST_SEED, define_cluster_policies, namespaced, remove_policies
from pools import LAN, ingress, resource
from services import NODES, routed, setUpModule  # noqa: F401, because unittest calls it
from traffic import DROPPED, KINDS, N1, N2, OUT, REFUSED, Case, Peer, direct, expect
from workloads import own_pod, pods, service

HOST_PORT, PORT = 9100, 8080
UNLISTED = 119  # the number of an address of each node that its Node does not list
FAR = ("198.19.0.1", "2001:db8:ffff::1")  # of machines that the lab does not have
# A run must meet each of these, or it would not notice if a node's address for hidden clients counted as a pod's.
TRAPS = {"an outside client that the pod network would admit", "an outside client that the pod network would exclude"}


@dataclasses.dataclass
class Way:
    name: str
    addresses: list
    ports: dict  # by protocol
    entry: str = ""  # the node at which outside clients arrive, if they can use the way. "?" is any node
    of_node: bool = False  # whether the address is that node's, so that other nodes are outside clients too
    local: bool = False  # whether outside clients keep their address, and reach only pods of that node
    relayed: bool = False  # whether it is a service whose endpoint is another way. Kubernetes need not serve these


class Aimed(Generator):
    """Adds the blocks that users write for "only from the cluster" and "only from outside"."""

    pod_networks = ()

    def block(self):
        network = self.choice(self.pod_networks)
        outside = {"cidr": "::/0" if ":" in network else "0.0.0.0/0", "except": [network]}
        return self.choice(({"cidr": network}, outside, super().block()))

    def guard(self, server):
        peers = self.several(lambda: self.choice((self.peer(), {"ipBlock": self.block()})), 1, 3)
        spec = {"podSelector": {"matchLabels": {"name": server.name}}, "policyTypes": ["Ingress"]}
        metadata = {"name": server.name, "namespace": server.namespace}
        return {"metadata": metadata, "spec": spec | {"ingress": [{"from": peers}]}}


def both(port):
    return {"tcp": port, "udp": port}


@functools.cache
def reserved(node, number):
    """The addresses with this number in a node's pod networks."""
    return [str(ip_network(cidr)[number]) for cidr in get(f"/api/v1/nodes/{node}")["spec"]["podCIDRs"]]


class Ways(unittest.TestCase):
    def setUp(self):
        define_cluster_policies()
        ports = [{"containerPort": PORT, "hostPort": HOST_PORT, "protocol": p} for p in ("TCP", "UDP")]
        self.servers = [
            own_pod(self, "way-1", "n1", ports=ports),
            own_pod(self, "way-2", "n2", ports=ports, namespace="blue"),
        ]
        in_host = own_pod(self, "way-host", "n2", host_network=True)
        resource(self, "AddressPool", "ways", addresses=LAN)
        for node in NODES:
            for address in routed(node, UNLISTED):
                on(node.name, f"ip address replace {address} dev lo")
                self.addCleanup(on, node.name, f"ip address delete {ip_network(address)} dev lo")
        self.ways = {server.name: list(self.ways_to(server)) for server in self.servers}
        for name, ways in self.ways.items():
            ways += [self.relay(f"{name}-relay-{number}", way) for number, way in enumerate(ways) if way.name != "pod"]
        self.pods = [pod.await_running() for pod in (*pods("b1 b2"), *self.servers)]
        self.machines = [in_host.await_running(), N1, N2, OUT]
        self.addCleanup(expect, direct(*pods("b1 b2")) + direct(*pods("b2 b1")))
        self.addCleanup(remove_policies)

    def ways_to(self, server):
        own, other = NODES if server.node == "n1" else NODES[::-1]
        yield Way("pod", server.await_running().addresses, both(PORT))
        yield Way("host port", own.addresses, both(HOST_PORT), own.name, of_node=True, local=True)
        yield Way("host port, unlisted", routed(own, UNLISTED), both(HOST_PORT), own.name, of_node=True, local=True)
        for number, (policy, entry) in enumerate((("Cluster", other), ("Local", own))):
            local, external = policy == "Local", routed(entry, 120 + number)
            spec = dict(type="LoadBalancer", externalTrafficPolicy=policy, externalIPs=external)
            name = f"{server.name}-{policy.lower()}"
            target = service(self, name, {"name": server.name}, namespace=server.namespace, **spec)
            pooled = until("addresses of the pool", lambda: ingress(target))
            yield Way(f"cluster IP, {policy}", target.addresses, both(80))
            yield Way(f"external IP, {policy}", external, both(80), entry.name, local=local)
            yield Way(f"pool, {policy}", pooled, both(80), own.name if local else "?", local=local)
            yield Way(
                f"node port, unlisted, {policy}", routed(entry, UNLISTED), target.node_ports, entry.name, True, local
            )
            for node in NODES:
                yield Way(f"node port, {policy}", node.addresses, target.node_ports, node.name, True, local)

    def relay(self, name, way):
        target = service(self, name, servers=[Peer(name, way.addresses, "out")], port=way.ports["tcp"])
        return Way(f"endpoint at {way.name}", target.addresses, both(80), relayed=True)

    def test_random_policies(self):
        rounds, traps, verdicts = 0, set(), Counter()
        for seed in itertools.count(FIRST_SEED):
            enough = rounds >= (30 if ALL else 4)
            if enough and traps == TRAPS:
                break
            self.draw(seed)
            cases = list(self.cases())
            if enough and self.traps <= traps:
                continue
            rounds, traps = rounds + 1, traps | self.traps
            verdicts.update((DROPPED in case.outcomes, case.any_of) for case in cases)
            self.install()
            try:
                expect(cases)
            except AssertionError as failure:
                objects = "\n".join(map(json.dumps, (self.labels, *self.policies, *self.cluster_policies)))
                raise AssertionError(f"seed {seed}: {failure}\n{objects}") from None
        allowed, denied, either = verdicts[False, False], verdicts[True, False], verdicts[True, True]
        print(f"     {rounds} rounds: {allowed} connections allowed, {denied} denied, {either} left open")
        self.assertGreater(min(allowed, denied), 0)

    def draw(self, seed):
        random = Aimed(seed)
        random.addresses = [address for peer in (*self.pods, N1, OUT) for address in peer.addresses]
        random.pod_networks = [
            str(ip_network(f"{address}/{length}", strict=False)) for address, length in zip(reserved("n1", 0), (16, 56))
        ]
        self.labels = {name: random.labels() for name in ("red", "blue", *(pod.name for pod in self.pods))}
        self.policies = [random.guard(server) for server in self.servers if random.random() < 0.8]
        self.policies += [random.policy(f"p{i}", random.choice(("red", "blue"))) for i in range(random.randint(0, 2))]
        self.cluster_policies = [random.cluster_policy(f"c{i}", i) for i in range(random.randint(0, 2))]
        self.traps = set()

    def install(self):
        remove_policies()
        paths = {pod.name: pod.path for pod in self.pods} | {n: f"/api/v1/namespaces/{n}" for n in ("red", "blue")}
        for name, path in paths.items():
            api("PATCH", path, {"metadata": {"labels": self.labels[name]}})
        for policy in self.policies:
            api("POST", namespaced(policy["metadata"]["namespace"]), policy)
        for policy in self.cluster_policies:
            api("POST", CLUSTER_POLICIES, policy)

    def end(self, pod, family):
        of_namespace, own = (
            {key: value for key, value in self.labels[name].items() if value} for name in (pod.namespace, pod.name)
        )
        return End(pod.addresses[family], pod.namespace, of_namespace, own | {"name": pod.name}, pod.named_ports)

    def cases(self):
        for server, client, (family, protocol) in itertools.product(self.servers, self.pods + self.machines, KINDS):

            def admits(source):
                connection = Connection(source, self.end(server, family), protocol, PORT)
                return allows(self.policies, self.cluster_policies, connection)

            for way in self.ways[server.name]:
                if client is server or (client is OUT and not way.entry) or (way.relayed and client not in self.pods):
                    continue
                if "unlisted" in way.name and client not in self.pods and client.node not in (way.entry, "out"):
                    continue  # Nodes have no route to these addresses.
                judge = self.of_pod if client in self.pods else self.of_outside if client is OUT else self.of_node
                may, must, seen_as = judge(client, server, way, family, admits)
                outcomes = ({server.name} if may else set()) | (set() if must else {DROPPED})
                target = protocol, way.addresses[family], way.ports[protocol]
                outcomes |= {DROPPED, REFUSED} if way.relayed else set()
                yield Case(client, *target, outcomes, seen_as, len(outcomes) > 1, note=f"({way.name}, {server.name})")

    # Each of these returns whether the client may connect, whether it must, and the address that the server must see.

    def of_pod(self, client, server, way, family, admits):
        allowed = admits(self.end(client, family))
        # The API reference lets the policy Local apply to the node ports that pods use.
        elsewhere = way.of_node and way.local and way.entry != server.node
        return allowed, allowed and not elsewhere, client.addresses[family]

    def of_node(self, client, server, way, family, admits):
        """A node has several addresses, and may always reach its own pods. A pod with hostNetwork is its node."""
        node = N1 if client.node == "n1" else N2
        addresses = (node.addresses, reserved(node.name, 2), reserved(node.name, 3))
        verdicts = [client.node == server.node or admits(End(own[family])) for own in addresses]
        if way.of_node and way.local and way.entry != server.node:
            return any(verdicts), False, ""
        if way.of_node and way.entry != client.node:
            return any(verdicts), admits(End(node.addresses[family]) if way.local else stranger(family)), ""
        return any(verdicts), all(verdicts), ""

    def of_outside(self, client, server, way, family, admits):
        allowed = admits(End(client.addresses[family]))
        if way.local:
            allowed &= way.entry == server.node
            return allowed, allowed, client.addresses[family]
        must, as_pod = admits(stranger(family)), admits(End(reserved("n1", 4)[family]))
        if as_pod and not allowed:
            self.traps.add("an outside client that the pod network would admit")
        if must and not as_pod:
            self.traps.add("an outside client that the pod network would exclude")
        return allowed, must, ""


def stranger(family):
    """A client whose address the policy Cluster may replace. It could be any machine outside the pod network."""
    return End(FAR[family], other_addresses=[machine.addresses[family] for machine in (*NODES, OUT)])
