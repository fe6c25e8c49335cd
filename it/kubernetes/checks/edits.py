"""Random edits under the running pods of tenants. Only with ALL=1; SEED=N chooses the edits.

RandomEditsTest tries many more, without real pods.
"""

import itertools
import os
import random
import unittest

from cluster import CONTROL, Refused, api, delete, get, until
from restarts import Container
from tenants import API, SUBNETS, await_condition, cases, inside, network, networks
from traffic import DROPPED, OUT, direct, expect
from workloads import await_fault, start_pod

LABEL = "k8s.ovn.org/primary-user-defined-network"
ALLOWED = "k8s.heddle.io/allow-pod-network"
FINALIZER = "k8s.heddle.io/network-in-use"
SEEDS = int(os.environ.get("SEEDS") or 3)


def edit(namespace, **metadata):
    api("PATCH", f"/api/v1/namespaces/{namespace}", {"metadata": metadata})


class Tenant:
    """A namespace with a pod on each node. Its network is its own, or one of the cluster."""

    def __init__(self, name, kind):
        self.name, self.kind = name, kind
        labels = {name: ""} | ({LABEL: ""} if kind else {})
        api("POST", "/api/v1/namespaces", {"metadata": {"name": name, "labels": labels}})
        self.collection = f"{API}/clusteruserdefinednetworks" if kind == "cluster" else networks(name)
        self.path = f"{self.collection}/{name}"
        if kind:
            self.add_network(SUBNETS)
            await_condition(self.path, "True")
        until("service account", lambda: get(f"/api/v1/namespaces/{name}/serviceaccounts/default"))
        self.pods = [start_pod(f"{name}-{node}", node, name) for node in ("n1", "n2")]

    def note_start(self):
        """Remembers the addresses that the pods have got."""
        self.started = [inside(pod.await_running()) if self.kind else pod.await_running() for pod in self.pods]

    def add_network(self, subnets):
        body = network(self.name, "Layer2", role="Primary", subnets=subnets)
        if self.kind == "cluster":
            spec = {"namespaceSelector": {"matchLabels": {self.name: ""}}, "network": body["spec"]}
            body.update(kind="ClusterUserDefinedNetwork", spec=spec)
        if not get(self.path):
            api("POST", self.collection, body)

    def remove_label(self):
        edit(self.name, labels={LABEL: None}, annotations={ALLOWED: "true"})

    def isolate(self):
        edit(self.name, labels={LABEL: ""})
        self.add_network(SUBNETS)

    def deselect(self):
        edit(self.name, labels={self.name: None})

    def delete_network(self):
        delete(self.path)

    def replace_network(self):
        def gone():  # Heddle restores its finalizer until the object is deleted.
            api("PATCH", self.path, {"metadata": {"finalizers": None}}, absent_ok=True)
            return not get(self.path)

        delete(self.path)
        until("end of the network", gone)
        self.add_network(["10.7.0.0/16"])


def restart_controller(_):
    Container("controller", CONTROL, "heddle").kill()


class Edits(unittest.TestCase):
    def test_random_edits(self):
        for seed in range(int(os.environ["SEED"]), int(os.environ["SEED"]) + SEEDS):
            with self.subTest(seed=seed):
                self.play(seed)

    def play(self, seed):
        tenants = [Tenant(f"{kind or 'plain'}-{seed}", kind) for kind in ("own", "cluster", None)]
        for tenant in tenants:
            self.addCleanup(delete, tenant.path)
            self.addCleanup(delete, f"/api/v1/namespaces/{tenant.name}")
            tenant.note_start()
        own, _, plain = tenants
        self.check_refusals(own)
        wanted = []
        for tenant in tenants:
            first, second = tenant.started
            wanted += direct(first, second) + direct(second, first) + direct(first, OUT)
        for one, other in itertools.permutations(tenants, 2):
            wanted += cases(one.pods[0], other.pods[1].addresses, 8080, DROPPED)
        expect(wanted)

        draw = random.Random(seed)
        steps = [Tenant.remove_label, Tenant.isolate, Tenant.deselect, Tenant.delete_network, Tenant.replace_network]
        edits = [(step, tenant) for step in steps for tenant in tenants]
        draw.shuffle(edits)
        edits.insert(draw.randrange(len(edits)), (restart_controller, own))
        for number, (step, tenant) in enumerate(edits, 1):
            print(f"seed {seed}: {step.__name__} {tenant.name}", flush=True)
            step(tenant)
            if number % 4 == 0:
                self.await_controller(f"marker-{seed}-{number}")
                expect(wanted)

        plain.isolate()
        await_fault(plain.pods[0].name, "has started in the pod network")
        for tenant in tenants:
            for pod in tenant.pods:
                pod.remove()
            delete(tenant.path)
            until("end of the network", lambda: not get(tenant.path))

    def check_refusals(self, tenant):
        until("finalizer", lambda: FINALIZER in get(tenant.path)["metadata"].get("finalizers", []))
        with self.assertRaisesRegex(Refused, ALLOWED):
            edit(tenant.name, labels={LABEL: None})
        with self.assertRaisesRegex(Refused, "create the pod again"):
            api("PATCH", tenant.pods[0].path, {"metadata": {"annotations": {"k8s.heddle.io/switch": "other"}}})

    def await_controller(self, name):
        """The controller has seen the edits when it answers a later one."""
        api("POST", networks("default"), network(name, "Layer2", role="Secondary", subnets=SUBNETS))
        await_condition(f"{networks('default')}/{name}", "True")
        delete(f"{networks('default')}/{name}")
