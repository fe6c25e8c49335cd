"""Pods lose no packet while the controller, the API server or another node restarts."""

import unittest

from cluster import HERE, STATE, get, kill_container, on, run, system_pod, until
from pods import all_paths
from traffic import KINDS, N2, OUT, Case, direct, expect, lossless
from workloads import pods, service


def across_nodes(test, name):
    """Cases within a node, between nodes, and through a service."""
    a1, b1, a2, b2 = pods("a1 b1 a2 b2")
    # No selector, because Kubernetes withdraws the pods of nodes that have been silent for a while.
    target = service(test, name, servers=[a1], type="NodePort")
    cases = direct(a1, b1) + direct(a1, a2) + [Case(b2, p, target.addresses[f], 80, {"a1"}) for f, p in KINDS]
    return cases + [Case(OUT, p, N2.addresses[f], target.node_ports[p], {"a1"}) for f, p in KINDS]


def containers(node):
    """Maps the ID of each container of a node to whether it is ready."""
    listed = get(f"/api/v1/pods?fieldSelector=spec.nodeName={node},status.phase=Running")["items"]
    return {entry.get("containerID"): entry["ready"] for pod in listed for entry in pod["status"]["containerStatuses"]}


class Container:
    """A container of Heddle's pods, which can be killed and watched without the API server."""

    def __init__(self, component, node, name):
        pod = system_pod(component, node)
        (status,) = (entry for entry in pod["status"]["containerStatuses"] if entry["name"] == name)
        folder = f"heddle-system_{pod['metadata']['name']}_{pod['metadata']['uid']}"
        self.node, self.status = node, status
        self.next_log = STATE / node / "var/log/pods" / folder / name / f"{status['restartCount'] + 1}.log"

    def kill(self):
        kill_container(self.node, self.status)

    def await_restart(self, text=""):
        until(f"{text!r} in {self.next_log}", lambda: text in self.next_log.read_text())


class Restarts(unittest.TestCase):
    def test_without_the_api_server(self):
        """The controller and the containers of a node restart while it is down."""
        controller = Container("controller", "n1", "heddle")
        others = [Container("controller", "n1", "bootstrap")] + [
            Container("node", "n2", c) for c in ("bootstrap", "node")
        ]
        cases = across_nodes(self, "steady")
        with lossless(cases):
            on("n1", "touch /run/kube-apiserver.hold; kill -9 $(cat /run/kube-apiserver.pid)")
            try:
                for container in (controller, *others):
                    container.kill()
                for container in others:
                    container.await_restart()
                controller.await_restart("Heddle is ready")
                connected = "ovs-vsctl --bare --columns=role list Controller"
                until("master", lambda: all(on(node, connected).strip() == "master" for node in ("n1", "n2")))
                expect(cases)  # New connections work too.
            finally:
                on("n1", "rm /run/kube-apiserver.hold")
            until("API server", lambda: get("/api/v1/namespaces/red/pods/a1"))
            # Not a new pod: the kubelets take up to a minute to return to the API server.
            # The API server refuses services ("range is full") until it has read the ranges of their addresses.
            later = until("service", lambda: service(self, "later", servers=pods("a2")))
            expect(Case(client, p, later.addresses[f], 80, {"a2"}) for client in pods("b1 b2") for f, p in KINDS)

    def test_node(self):
        a1, b1 = pods("a1 b1")
        target = service(self, "near", {"name": "a1"})
        before = {pod.name: list(pod.addresses) for pod in pods("a2 b2 c2")}
        old = containers("n2")
        with lossless(direct(a1, b1) + [Case(b1, p, target.addresses[f], 80, {"a1"}) for f, p in KINDS]):
            for step in ("stop", "start"):
                run(HERE / "cluster", step, "n2")
            for pod in pods("a2 b2 c2"):
                self.assertEqual(before[pod.name], until("address", lambda: pod.await_running().addresses))
            # The kubelet retries each pod at another time. None may start during a later check; see lossless().
            until("new containers", lambda: all(ready and key not in old for key, ready in containers("n2").items()))
            expect(all_paths())
