"""Random policies allow exactly the connections that the evaluator allows."""

import itertools
import json
import os
import unittest
from collections import Counter

from cluster import ALL, api, delete, get, until
from evaluator import Connection, End, allows
from generator import Generator
from traffic import DROPPED, FAMILIES, N1, N2, OUT, Case, direct, expect
from workloads import service, shared

CLUSTER_POLICIES = "/apis/policy.networking.k8s.io/v1alpha2/clusternetworkpolicies"
PORTS = (("tcp", 8080), ("tcp", 8081), ("tcp", 8082), ("udp", 8080))
FIRST_SEED = int(os.environ.get("SEED") or 1)


def namespaced(namespace):
    return f"/apis/networking.k8s.io/v1/namespaces/{namespace}/networkpolicies"


def define_cluster_policies():
    """Installs a definition without validation, while Heddle runs."""
    definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
    name = "clusternetworkpolicies.policy.networking.k8s.io"
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    spec = {
        "group": "policy.networking.k8s.io",
        "scope": "Cluster",
        "names": {"kind": "ClusterNetworkPolicy", "plural": "clusternetworkpolicies"},
        "versions": [{"name": "v1alpha2", "served": True, "storage": True, "schema": schema}],
    }
    metadata = {"name": name, "annotations": {"api-approved.kubernetes.io": "unapproved, for tests"}}
    if not get(f"{definitions}/{name}"):
        api("POST", definitions, {"metadata": metadata, "spec": spec})
    until("ClusterNetworkPolicy", lambda: get(CLUSTER_POLICIES))


def remove_policies():
    for collection in (namespaced("red"), namespaced("blue"), CLUSTER_POLICIES):
        delete(collection)


class Policies(unittest.TestCase):
    def test_random_policies(self):
        define_cluster_policies()
        self.pods = list(shared().values())
        self.service = service(self, "guarded", {"name": "a2"})
        self.addCleanup(expect, [case for a, b in itertools.permutations(self.pods, 2) for case in direct(a, b)])
        self.addCleanup(remove_policies)
        verdicts = Counter()
        for seed in range(FIRST_SEED, FIRST_SEED + (40 if ALL else 8)):
            remove_policies()
            random = Generator(seed)
            random.addresses = [address for peer in (*self.pods, N1, OUT) for address in peer.addresses]
            labels = self.label(random)
            policies = [random.policy(f"p{i}", random.choice(("red", "blue"))) for i in range(random.randint(1, 4))]
            # The first seeds have none, which leaves Heddle time to notice the definition.
            priorities = random.sample((0, 1, 7, 500, 1000), 0 if seed < FIRST_SEED + 3 else random.randint(1, 4))
            cluster_policies = [random.cluster_policy(f"c{priority}", priority) for priority in priorities]
            for policy in policies:
                api("POST", namespaced(policy["metadata"]["namespace"]), policy)
            for policy in cluster_policies:
                api("POST", CLUSTER_POLICIES, policy)
            cases = list(self.cases(labels, policies, cluster_policies))
            verdicts.update(DROPPED in case.outcomes for case in cases)
            try:
                expect(cases)
            except AssertionError as failure:
                objects = "\n".join(json.dumps(entry) for entry in (labels, *policies, *cluster_policies))
                raise AssertionError(f"seed {seed}: {failure}\n{objects}") from None
        self.assertGreater(min(verdicts[True], verdicts[False]), 100, "connections that are dropped and allowed")

    def label(self, random):
        """Gives new labels to the pods and namespaces, and returns all labels by name."""
        paths = {pod.name: pod.path for pod in self.pods} | {n: f"/api/v1/namespaces/{n}" for n in ("red", "blue")}
        changed = {name: api("PATCH", path, {"metadata": {"labels": random.labels()}}) for name, path in paths.items()}
        return {name: entry["metadata"]["labels"] for name, entry in changed.items()}

    def cases(self, labels, policies, cluster_policies):
        def end(peer, family):
            address = peer.addresses[family]
            if peer in self.pods:
                return End(address, peer.namespace, labels[peer.namespace], labels[peer.name], peer.named_ports)
            return End(address, node_labels=None if peer is OUT else {"kubernetes.io/hostname": peer.name})

        for client, family, (protocol, port) in itertools.product(self.pods, FAMILIES, PORTS):
            own_node, other_node = (N1, N2) if client.node == "n1" else (N2, N1)
            yield Case(own_node, protocol, client.addresses[family], port, {client.name}, note="(its node)")
            for server in (*self.pods, other_node, OUT):
                if server is client:
                    continue
                connection = Connection(end(client, family), end(server, family), protocol, port)
                outcome = server.name if allows(policies, cluster_policies, connection) else DROPPED
                yield Case(client, protocol, server.addresses[family], port, {outcome}, note=f"({server.name})")
                if (server.name, port) == ("a2", 8080):  # Policies see the back end, not the service.
                    yield Case(client, protocol, self.service.addresses[family], 80, {outcome}, note="(service of a2)")
