"""The pods and services of the checks."""

import functools
from dataclasses import dataclass

from cluster import EMULATED, api, create, delete, get, kill_container, on, until
from traffic import PROTOCOLS, Peer


@dataclass
class Pod(Peer):
    namespace: str = "red"
    named_ports: dict = None  # (protocol, number) by name

    @property
    def path(self):
        return f"/api/v1/namespaces/{self.namespace}/pods/{self.name}"

    def await_running(self):
        """Waits until the pod takes orders, and notes its addresses."""

        def running():
            status = get(self.path)["status"]
            self.addresses = [entry["ip"] for entry in status.get("podIPs", [])]
            return any(c["ready"] for c in status.get("containerStatuses", [])) and self.order([])() == []

        until(f"running pod {self.name}", running, pause=0.2)
        return self

    def kill(self):
        """Ends the pod's process, which may ignore SIGTERM."""
        kill_container(self.node, get(self.path)["status"]["containerStatuses"][0])

    def process(self):
        """Returns the number of its process on its node."""
        container = get(self.path)["status"]["containerStatuses"][0]["containerID"].removeprefix("containerd://")
        return on(self.node, f"ctr --namespace k8s.io tasks ps {container}").splitlines()[1].split()[0]

    def remove(self):
        api("DELETE", self.path, {"gracePeriodSeconds": 1}, absent_ok=True)
        until(f"end of pod {self.name}", lambda: not get(self.path), pause=0.2)


def start_pod(
    name, node, namespace="red", labels=(), annotations=(), grace=1, web=8080, ports=(), host_network=False, **container
):
    """Creates a pod unless it exists. Its port "web" has this number. With host_network, it is only a client."""
    pod = Pod(name, [], node, namespace, {"web": ("tcp", web), "dns": ("udp", 8080)})
    named = [{"name": n, "protocol": p.upper(), "containerPort": port} for n, (p, port) in pod.named_ports.items()]
    container.update(name="probe", image="probe:1", args=["serve", name, f"/probes/{name}.sock"])
    container.update(ports=named + list(ports), volumeMounts=[{"name": "probes", "mountPath": "/probes"}])
    container.setdefault("resources", {"requests": {"cpu": "50m"}})  # Without it, a starting controller stalls the pod.
    spec = {
        "nodeName": node,
        "terminationGracePeriodSeconds": grace,
        "automountServiceAccountToken": False,
        "containers": [container],
        "volumes": [{"name": "probes", "hostPath": {"path": "/run/cluster/probes"}}],
    }
    if host_network:
        spec["hostNetwork"] = True
        container.update(args=["obey", f"/probes/{name}.sock"], ports=[])
    metadata = {"name": name, "labels": dict(labels, name=name), "annotations": dict(annotations)}
    if not get(pod.path):
        api("POST", f"/api/v1/namespaces/{namespace}/pods", {"metadata": metadata, "spec": spec})
    return pod


def own_pod(test, name, node, **options):
    """Creates a pod that is deleted after the test."""
    shared()
    pod = start_pod(name, node, **options)
    test.addCleanup(delete, pod.path)
    return pod


@functools.cache
def shared():
    """The pods that all topics use, by name. The digit is the node's; a1 and a2 have the label app=a."""
    for namespace in ("red", "blue"):
        if not get(f"/api/v1/namespaces/{namespace}"):
            api("POST", "/api/v1/namespaces", {"metadata": {"name": namespace}})
        until("service account", lambda: get(f"/api/v1/namespaces/{namespace}/serviceaccounts/default"))
    # The kubelet's probe must pass whatever the policies are.
    probe = {"tcpSocket": {"port": 8082}, "periodSeconds": 1, "timeoutSeconds": 10, "failureThreshold": 10}
    pods = [
        start_pod("a1", "n1", labels={"app": "a"}),
        start_pod("a2", "n2", labels={"app": "a"}, web=8081),
        start_pod("b1", "n1", web=8082),
        start_pod("b2", "n2", "blue"),
    ]
    if not EMULATED:  # Each pod costs much time there.
        pods += [start_pod("c1", "n1", "blue", web=8081), start_pod("c2", "n2", "blue", readinessProbe=probe)]
    return {pod.name: pod.await_running() for pod in pods}


def pods(names):
    return [shared()[name] for name in names.split()]


@dataclass
class Service:
    path: str
    addresses: list
    node_ports: dict  # by protocol
    health_port: int


def service(test, name, selector=None, servers=(), port=8080, protocols=PROTOCOLS, namespace="red", **spec):
    """Creates a dual-stack service for TCP and UDP on port 80. Its back ends are selected pods, or other machines."""
    shared()
    ports = [{"name": p, "protocol": p.upper(), "port": 80, "targetPort": port} for p in protocols]
    spec.update(selector=selector, ports=ports, ipFamilyPolicy="RequireDualStack")
    path, created = create(test, f"/api/v1/namespaces/{namespace}/services", {"metadata": {"name": name}, "spec": spec})
    for family, kind in enumerate(("IPv4", "IPv6") if servers else ()):
        body = {
            "metadata": {"generateName": f"{name}-", "labels": {"kubernetes.io/service-name": name}},
            "addressType": kind,
            "endpoints": [{"addresses": [s.addresses[family]]} | node_name(s) for s in servers],
            "ports": [{"name": p, "protocol": p.upper(), "port": port} for p in protocols],
        }
        create(test, f"/apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices", body)
    spec = created["spec"]
    node_ports = {entry["name"]: entry.get("nodePort") for entry in spec["ports"]}
    return Service(path, spec["clusterIPs"], node_ports, spec.get("healthCheckNodePort"))


def node_name(server):
    return {} if server.node == "out" else {"nodeName": server.node}


def await_fault(name, text):
    """Waits until an object with this name has an event of Heddle that contains the text."""
    events = f"/api/v1/events?fieldSelector=reason=NotRealised,involvedObject.name={name}"
    until(f"event '{text}' of {name}", lambda: any(text in event["message"] for event in get(events)["items"]))
