"""Further interfaces from a NetworkAttachmentDefinition. The cluster has no Multus, so the check calls the plugin."""

import json
import unittest

from cluster import create, get, heddlectl, on, until
from traffic import FAMILIES, Case, direct, expect
from workloads import await_fault, own_pod

GROUP, KIND, PLURAL = "k8s.cni.cncf.io", "NetworkAttachmentDefinition", "network-attachment-definitions"
CONFIG = json.dumps({"cniVersion": "1.0.0", "name": "storage", "type": "heddle-cni", "switch": "storage"})


def plugin(command, pod, config=CONFIG):
    found = get(pod.path)
    arguments = f"K8S_POD_NAMESPACE=red;K8S_POD_NAME={pod.name};K8S_POD_UID={found['metadata']['uid']}"
    variables = f"CNI_CONTAINERID={pod.name} CNI_NETNS=/proc/{pod.process()}/ns/net CNI_IFNAME=net1"
    return on(
        pod.node, f"echo '{config}' | CNI_COMMAND={command} {variables} CNI_ARGS='{arguments}' /opt/cni/bin/heddle-cni"
    )


def define_kind(test):
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    spec = {"group": GROUP, "scope": "Namespaced", "names": {"kind": KIND, "plural": PLURAL}}
    spec["versions"] = [{"name": "v1", "served": True, "storage": True, "schema": schema}]
    definition = {"metadata": {"name": f"{PLURAL}.{GROUP}"}, "spec": spec}
    until(KIND, lambda: create(test, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition))


class Interfaces(unittest.TestCase):
    def test_pods_share_a_further_network(self):
        switch = {"kind": "LogicalSwitch", "name": "storage", "external_ids": {"k8s.heddle.io/namespaces": "red"}}
        switch["other_config"] = {"subnet": "10.78.0.0/24", "ipv6_prefix": "fd00:78::"}
        annotations = {"k8s.v1.cni.cncf.io/networks": "storage"}
        client, server = (own_pod(self, f"attached-{node}", node, annotations=annotations) for node in ("n1", "n2"))
        self.define_network()
        await_fault(client.name, "admits the namespace")
        heddlectl("apply", "-", stdin=json.dumps([switch]))
        self.addCleanup(heddlectl, "delete", "LogicalSwitch", "storage")

        sources, targets = self.attach(client), self.attach(server)
        further = [Case(client, "tcp", targets[f], 8080, {server.name}, sources[f]) for f in FAMILIES]
        expect(further + direct(client, server))
        self.assertIn("reaches", heddlectl("trace", "red/attached-n1/net1", "red/attached-n2/net1", "tcp", "8080"))

    def attach(self, pod):
        """Returns the addresses of the new interface."""
        result = json.loads(plugin("ADD", pod.await_running()))
        self.addCleanup(pod.remove)
        self.addCleanup(plugin, "DEL", pod)
        self.assertRegex(result["ips"][0]["address"], r"^10\.78\.0\.\d+/24$")
        return [ip["address"].split("/")[0] for ip in result["ips"]]

    def define_network(self):
        define_kind(self)
        body = {"apiVersion": f"{GROUP}/v1", "kind": KIND, "metadata": {"name": "storage"}, "spec": {"config": CONFIG}}
        until(KIND, lambda: create(self, f"/apis/{GROUP}/v1/namespaces/red/{PLURAL}", body))
