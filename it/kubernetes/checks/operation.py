"""What an operator sees and does: problems, events, traces, and pods beside VMs."""

import json
import unittest

from cluster import HERE, Failed, create, get, heddlectl, kubectl, on, run, until
from policies import namespaced
from traffic import DROPPED, Case, expect
from workloads import own_pod, pods, service

VM = """
ip netns add vm
ip link add vm-port up type veth peer name eth0 address 0a:00:00:00:77:05 netns vm
ip netns exec vm sh -ec 'ethtool -K eth0 tx off; ip address add 10.77.0.5/24 dev eth0; ip link set eth0 up'
ovs-vsctl add-port br-int vm-port -- set Interface vm-port external_ids:iface-id=vm
"""


class Operation(unittest.TestCase):
    def test_a_pod_waits_for_the_switch_of_a_vm_and_then_joins_it(self):
        pod = own_pod(self, "guest", "n2", annotations={"k8s.heddle.io/switch": "machines"})
        events = "/api/v1/namespaces/red/events?fieldSelector=involvedObject.name=guest,reason=NotRealised"
        event = until("event", lambda: get(events)["items"])[0]
        self.assertEqual("Warning", event["type"])
        self.assertIn("machines", event["message"])
        until("problem", lambda: "red/guest" in heddlectl("problems", check=False))

        switch = {"kind": "LogicalSwitch", "name": "machines", "external_ids": {"k8s.heddle.io/namespaces": "red"}}
        switch["other_config"] = {"subnet": "10.77.0.0/24"}
        port = {"kind": "LogicalSwitchPort", "name": "vm", "logical_switch": "machines"}
        port["addresses"] = ["0a:00:00:00:77:05 10.77.0.5"]
        heddlectl("apply", "-", stdin=json.dumps([switch, port]))
        self.addCleanup(heddlectl, "delete", "LogicalSwitch", "machines")
        self.addCleanup(pod.remove)
        on("n1", VM)
        self.addCleanup(on, "n1", "ovs-vsctl del-port vm-port; ip link delete vm-port; ip netns delete vm")
        (address,) = pod.await_running().addresses
        self.assertRegex(address, r"^10\.77\.0\.")
        answer = until("answer", lambda: on("n1", f"ip netns exec vm /run/cluster/probe tcp {address}:8080"))
        self.assertEqual("guest answers the client 10.77.0.5\n", answer)

    def test_a_trace_names_the_policy(self):
        a2, b1, c1 = pods("a2 b1 c1")
        guarded = service(self, "db", {"name": "a2"})
        rule = {"from": [{"podSelector": {"matchLabels": {"name": "b1"}}}]}
        spec = {"podSelector": {"matchLabels": {"name": "a2"}}, "ingress": [rule]}
        create(self, namespaced("red"), {"metadata": {"name": "only-b1"}, "spec": spec})
        expect(Case(client, "tcp", guarded.addresses[0], 80, {end}) for client, end in ((b1, "a2"), (c1, DROPPED)))
        allowed = heddlectl("trace", "red/b1", "red/db", "tcp", "80")
        self.assertIn("red/only-b1", allowed)
        self.assertIn("red/a2", allowed)
        denied = heddlectl("trace", "blue/c1", "red/a2", "tcp", "8080", check=False)
        self.assertIn("red/only-b1", denied)
        self.assertIn("drop", denied.lower())

    def test_the_controller_may_have_a_limit_below_its_default_request(self):
        def requested(limit):
            generate = HERE.parent.parent / "distribution/kubernetes/generate"
            manifest = run(
                generate, "-s", "templates/controller.yaml", f"--set=controller.resources.limits.memory={limit}"
            )
            path = "jsonpath={.spec.template.spec.containers[?(@.name=='heddle')].resources.requests.memory}"
            return kubectl("apply", "--dry-run=server", "-f", "-", "-o", path, stdin=manifest)

        self.assertEqual(["800Mi", "512Mi", "900M"], [requested(limit) for limit in ("800Mi", "0.5Gi", "900000000")])
        self.assertNotEqual("64G", requested("64G"))

    def test_without_faults_there_are_no_problems(self):
        """On a busy machine Open vSwitch gives up some TLS handshakes, which are problems of the kind "connection"."""

        def none():
            problems = [json.loads(line) for line in heddlectl("problems", "--json").splitlines()]
            if others := [problem for problem in problems if problem["kind"] != "connection"]:
                raise Failed(others)
            return True

        until("empty list of problems", none, pause=2)
