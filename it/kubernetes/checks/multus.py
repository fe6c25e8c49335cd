"""Real Multus, thin and thick. MULTUS names a folder with its static programs."""

import json
import os
import shutil
import unittest

from cluster import STATE, api, create, delete, get, on, until
from interfaces import define_kind
from tenants import SUBNETS, definition, inside, network, networks, tenant
from traffic import FAMILIES, Case, direct, expect
from workloads import await_fault, own_pod, pods

PROGRAMS = ("multus", "thin_entrypoint", "multus-shim", "multus-daemon")
NODES = ("n1", "n2")
SYSTEM = "/api/v1/namespaces/kube-system"
ROLES = "/apis/rbac.authorization.k8s.io/v1"
NETWORKS = "k8s.v1.cni.cncf.io/networks"
CONFIGURATION = "/etc/cni/net.d/05-heddle.conflist"


def configure(node, content):
    on(node, f"echo '{json.dumps(content)}' >{CONFIGURATION}")


def status(pod):
    """Returns what Multus reports about each interface."""
    entries = json.loads(get(pod.path)["metadata"]["annotations"]["k8s.v1.cni.cncf.io/network-status"])
    return {entry["interface"]: entry for entry in entries}


def between(client, server, name):
    sources, targets = (status(pod)[name]["ips"] for pod in (client, server))
    return [Case(client, "tcp", targets[f], 8080, {server.name}, sources[f]) for f in FAMILIES]


class Multus(unittest.TestCase):
    def setUp(self):
        folder = os.environ.get("MULTUS")
        self.assertTrue(folder, f"set MULTUS to a folder with {', '.join(PROGRAMS)}")
        shutil.rmtree(STATE / "multus", ignore_errors=True)
        (STATE / "multus").mkdir()
        for name in PROGRAMS:
            shutil.copy(os.path.join(folder, name), STATE / "multus")
        pods("a1")
        tenant("oak")
        define_kind(self)
        self.grant_rights()

    def test_thin(self):
        folders = [f"--{option}=/host/etc/cni/net.d" for option in ("multus-autoconfig-dir", "cni-conf-dir")]
        command = ["thin_entrypoint", "--multus-conf-file=auto", "--multus-bin-file=/multus/multus", *folders]
        self.install("multus", command, {"/host/opt/cni/bin": "/opt/cni/bin"})
        self.pods_have_several_networks("thin")

    def test_thick(self):
        # It converts results, and so also works with the versions that Heddle offers to newer runtimes.
        for node in NODES:
            before = on(node, f"cat {CONFIGURATION}")
            self.addCleanup(configure, node, json.loads(before))
            configure(node, json.loads(before) | {"cniVersions": ["1.0.0", "1.1.0"]})
        config = {"chrootDir": "/hostroot", "cniVersion": "0.3.1", "multusConfigFile": "auto", "logToStderr": True}
        config.update(cniConfigDir="/host/etc/cni/net.d", multusAutoconfigDir="/host/etc/cni/net.d")
        (STATE / "multus/daemon.json").write_text(json.dumps(config | {"socketDir": "/host/run/multus/"}))
        mounts = {"/hostroot": "/", "/host/run": "/run", "/opt/cni/bin": "/opt/cni/bin"}
        mounts["/var/run/netns"] = "/run/netns"
        self.install("multus-shim", ["multus-daemon", "--config=/multus/daemon.json"], mounts)
        self.pods_have_several_networks("thick")

    def pods_have_several_networks(self, prefix):
        self.add_network("red", "more", subnets=SUBNETS)
        self.add_network("red", "own", ipam={"mode": "Disabled"})
        self.add_network("oak", "more", subnets=["10.1.0.0/24", "fd11::/64"])
        # As the manual has it for KubeVirt's ipam-extensions.
        config = json.dumps({"cniVersion": "1.0.0", "name": "heddle", "type": "heddle-cni"})
        first = {"apiVersion": "k8s.cni.cncf.io/v1", "kind": "NetworkAttachmentDefinition", "spec": {"config": config}}
        create(self, os.path.dirname(definition("default", "kube-system")), first | {"metadata": {"name": "default"}})
        wish = [{"namespace": "kube-system", "name": "default", "mac": "02:00:00:00:00:07", "ips": ["10.0.9.9/16"]}]

        def start(name, node, namespace="red", **annotations):
            pod = own_pod(self, f"{prefix}-{name}", node, namespace=namespace, annotations=annotations)
            self.addCleanup(pod.remove)
            return pod

        def selection(number):
            own = {"name": "own", "ips": [f"10.9.0.{number}/24", f"fd09::{number}/64"]}
            return {NETWORKS: json.dumps([{"name": "more"}, own])}

        client, server = (start(node, node, **selection(node[1])) for node in NODES)
        plain = start("plain", "n2")
        oak = start("oak", "n1", "oak", **{NETWORKS: "more"})
        vm = start("vm", "n2", "oak", **{NETWORKS: "more", "v1.multus-cni.io/default-network": json.dumps(wish)})
        for pod in (client, server, plain, oak, vm):
            pod.await_running()
        self.assertEqual(["10.9.0.2", "fd09::2"], status(server)["net2"]["ips"])
        expect(between(client, server, "net1") + between(client, server, "net2") + direct(plain, server))
        expect(between(oak, vm, "net1") + direct(oak, inside(vm)))

        # KubeVirt connects the guest to the default interface, and Kubernetes must show the other one.
        (default,) = (entry for entry in status(vm).values() if entry.get("default"))
        self.assertEqual(
            ("ovn-udn1", "02:00:00:00:00:07", "10.0.9.9"), (default["interface"], default["mac"], default["ips"][0])
        )
        self.assertEqual(status(vm)["eth0"]["ips"], vm.addresses)

        wrong = start("first", "n2", **{"v1.multus-cni.io/default-network": "red/more"})
        await_fault(wrong.name, "cannot be its first interface")
        events = f"/api/v1/events?fieldSelector=reason=FailedCreatePodSandBox,involvedObject.name={wrong.name}"
        until("error of the plugin", lambda: "first interface; name it in" in str(get(events)))

    def add_network(self, namespace, name, **config):
        create(self, networks(namespace), network(name, "Layer2", role="Secondary", **config))
        until("definition", lambda: get(definition(name, namespace)))

    def grant_rights(self):
        """The rights of Multus' own manifests."""
        named = {"metadata": {"name": "multus"}}
        rules = [
            {"apiGroups": ["k8s.cni.cncf.io"], "resources": ["*"], "verbs": ["*"]},
            {"apiGroups": [""], "resources": ["pods", "pods/status"], "verbs": ["get", "list", "watch", "update"]},
            {"apiGroups": ["", "events.k8s.io"], "resources": ["events"], "verbs": ["create", "patch", "update"]},
        ]
        create(self, f"{SYSTEM}/serviceaccounts", named)
        create(self, f"{ROLES}/clusterroles", named | {"rules": rules})
        role = {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "multus"}
        subject = {"kind": "ServiceAccount", "name": "multus", "namespace": "kube-system"}
        create(self, f"{ROLES}/clusterrolebindings", named | {"roleRef": role, "subjects": [subject]})

    def install(self, plugin, command, mounts):
        """Starts the pods of Multus' DaemonSet, with its programs from a folder instead of an image."""
        mounts = {"/multus": "/run/cluster/multus", "/host/etc/cni/net.d": "/etc/cni/net.d", **mounts}
        container = {"name": "multus", "image": "probe:1", "command": [f"/multus/{command[0]}", *command[1:]]}
        container["securityContext"] = {"privileged": True}
        container["volumeMounts"] = [
            {"name": f"v{i}", "mountPath": path, "mountPropagation": "HostToContainer"} for i, path in enumerate(mounts)
        ]
        spec = {"hostNetwork": True, "hostPID": True, "serviceAccountName": "multus", "containers": [container]}
        spec["volumes"] = [{"name": f"v{i}", "hostPath": {"path": path}} for i, path in enumerate(mounts.values())]
        for node in NODES:
            on(node, f"cp /run/cluster/multus/{plugin} /opt/cni/bin")
            # The image has no /etc/passwd, in which the daemon would look for its user.
            container["env"] = [{"name": "MULTUS_NODE_NAME", "value": node}, {"name": "USER", "value": "root"}]
            # Multus 4.2.2 puts the address in brackets, which newer versions of Go accept only for IPv6.
            container["env"].append({"name": "KUBERNETES_SERVICE_HOST", "value": "::ffff:10.96.0.1"})
            body = {"metadata": {"name": f"multus-{node}"}, "spec": spec | {"nodeName": node}}
            api("POST", f"{SYSTEM}/pods", body)
            self.addCleanup(uninstall, node)
        for node in NODES:
            until(f"Multus on {node}", lambda: on(node, f"grep '\"{plugin}\"' /etc/cni/net.d/00-multus.*"))


def uninstall(node):
    path = f"{SYSTEM}/pods/multus-{node}"
    delete(path)
    until(f"end of Multus on {node}", lambda: not get(path))
    on(node, "rm -rf /etc/cni/net.d/00-multus.* /etc/cni/net.d/multus.d")
