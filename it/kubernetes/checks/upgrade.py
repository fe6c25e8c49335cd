"""`helm upgrade` from the chart and image of an earlier commit. Only with FROM=COMMIT, which installs those."""

import unittest

from cluster import EMULATED, HERE, SYSTEM, await_rollout, get, run, until
from egress import FIXED, egress, seen_as
from pools import LAN, balancer, from_outside, resource
from traffic import KINDS, N1, N2, OUT, Case, direct, expect, lossless
from upkeep import affinity_stays
from workloads import own_pod, pods, service


def images():
    running = get(f"{SYSTEM}/pods?fieldSelector=spec.nodeName=n2")["items"]
    return {container["image"] for pod in running for container in pod["spec"]["containers"]}


class Upgrade(unittest.TestCase):
    def test_no_connection_is_reset(self):
        self.assertEqual({"heddle:former"}, images())
        a1, a2, b1, b2 = pods("a1 a2 b1 b2")
        # The userspace datapath forgets its translations. So there only n1, with its own Open vSwitch, may have any.
        servers, nodes = ((a1, a2), (N1, N2)) if EMULATED else ((a1,), (N1,))
        only = {
            "matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [n.name for n in nodes]}]
        }
        resource(self, "AddressPool", "lan", addresses=LAN, nodeSelector=only)
        egress(self, FIXED, nodeSelector=only)
        cases = direct(b1, a2) + direct(b2, a1) + direct(b1, OUT) + direct(b2, OUT)
        for server in servers:
            cases += seen_as(server, FIXED)
            for policy in ("Cluster", "Local"):
                name = f"{server.name}-{policy.lower()}"
                cases += from_outside(balancer(self, f"pool-{name}", server.name, policy), server.name)
                target = service(self, name, servers=[server], type="NodePort", externalTrafficPolicy=policy)
                entrances = [node for node in nodes if policy == "Cluster" or node.name == server.node]
                clients = [*nodes, b1] + ([b2] if EMULATED else [])
                for f, p in KINDS:
                    cases += [Case(client, p, target.addresses[f], 80, {server.name}) for client in clients]
                    for node in entrances:
                        cases += [Case(c, p, node.addresses[f], target.node_ports[p], {server.name}) for c in (OUT, b1)]
        # A restart of Open vSwitch loses datagrams.
        cases = [case for case in cases if case.protocol == "tcp"]
        for case in cases:
            case.more = {"interval": 2}
        with affinity_stays(self), lossless(cases):
            run(HERE / "helm", "upgrade", "--reset-values")
            await_rollout()
            # A rollout is complete while the pod that Open vSwitch takes over from still ends.
            until("the former pods to end", lambda: "heddle:former" not in images())
            expect(direct(own_pod(self, "upgraded", "n2").await_running(), a1))
