"""The steps of docs/kubernetes-installation.md after the installation, in this order. Only with ALL=1."""

import re
import subprocess
import unittest

import domains
import egress
from cluster import (
    HERE,
    STATE,
    SYSTEM,
    api,
    await_rollout,
    get,
    heddlectl,
    install,
    kubectl,
    on,
    run,
    system_pod,
    until,
)
from pods import all_paths
from pools import LAN, await_holder, balancer, from_outside, resource
from restarts import across_nodes
from tenants import networks, tenant
from traffic import DROPPED, KINDS, OUT, Case, direct, expect, lossless
from workloads import own_pod, pods, service

THREE = ("controller.count=3", r"controller.nodeSelector.kubernetes\.io/os=linux", "controller.heap=400m")


def assert_changes_work(test, name):
    """A new pod behind a new service needs all parts."""
    pod = own_pod(test, name, "n2").await_running()
    target = service(test, name, {"name": name})
    expect(Case(client, p, target.addresses[f], 80, {name}) for client in pods("b1 b2") for f, p in KINDS)
    pod.remove()


def restart(component):
    kubectl("-n", "heddle-system", "rollout", "restart", f"ds/heddle-{component}")
    await_rollout()


def flows(node):
    return sorted(on(node, "ovs-ofctl -O OpenFlow13 dump-flows --no-names --no-stats br-int").splitlines())


class Lifecycle(unittest.TestCase):
    def test_1_upgrade(self):
        with lossless(across_nodes(self, "upgraded")):
            restart("controller")
            restart("node")
        assert_changes_work(self, "after-upgrade")

    def test_2_open_vswitch_keeps_its_flows_without_a_controller(self):
        controllers = "/apis/apps/v1/namespaces/heddle-system/daemonsets/heddle-controller"
        selector = {"spec": {"template": {"spec": {"nodeSelector": {"nowhere": "true"}}}}}
        cases = list(all_paths())
        api("PATCH", controllers, selector)
        until("end of the controller", lambda: "heddle-controller" not in kubectl("-n", "heddle-system", "get", "pods"))
        try:
            before = flows("n2")
            restart("openvswitch")
            self.assertEqual(before, flows("n2"))
            expect(cases)
        finally:
            selector["spec"]["template"]["spec"]["nodeSelector"]["nowhere"] = None
            api("PATCH", controllers, selector)
            await_rollout()

    def test_3_new_authority(self):
        certificate = "cat /var/lib/heddle-kubernetes/node/certificate.pem"
        before = on("n2", certificate)
        api("PATCH", f"{SYSTEM}/secrets/heddle-authority", {"data": None})
        until("new certificate", lambda: on("n2", certificate) != before)
        restart("controller")
        assert_changes_work(self, "after-authority")

    def test_4_three_controllers(self):
        def live(node):
            return len(re.findall(r"^controller_n\d .* yes +(leader|follower)", heddlectl("cluster", node=node), re.M))

        cases = across_nodes(self, "grown")
        with lossless([case for case in cases if case.protocol == "tcp"]):
            run(HERE / "cluster", "start", "n3")
            for network in until("third node", lambda: api("GET", "/api/v1/nodes/n3")["spec"].get("podCIDRs")):
                for node in ("n1", "n2"):
                    until("route to the third node", lambda: network in on(node, "ip route show table all"))
        with lossless(cases):
            install(*THREE)
            until("three members", lambda: live("n1") == 3, pause=3)
            third = own_pod(self, "third", "n3").await_running()
            expect(case for pod in pods("a1 a2") for case in direct(pod, third) + direct(third, pod))
            third.remove()
            restart("controller")
            run(HERE / "cluster", "stop", "n3")
            expect(across_nodes(self, "shrunk"))
        assert_changes_work(self, "with-two")
        run(HERE / "cluster", "start", "n3")
        until("three members", lambda: live("n2") == 3, pause=3)

    def test_5_upgrade_of_three_controllers(self):
        def upgrade(*values):
            run(HERE / "helm", "upgrade", *(f"--set={value}" for value in THREE + values))
            await_rollout()

        a1, a2, b1, b2 = pods("a1 a2 b1 b2")
        nodes = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["n1", "n2"]}]}
        egress.egress(self, egress.FIXED, nodeSelector=nodes)
        resource(self, "AddressPool", "lan", addresses=LAN, nodeSelector=nodes)
        pooled = balancer(self, "upgraded-pool", "a1", "Cluster")
        await_holder("n2", egress.FIXED + pooled)
        cases = egress.seen_as(a1, egress.FIXED) + direct(a1, a2) + from_outside(pooled, "a1")
        domains.start_resolver(self, {"db.test": OUT.addresses})
        server = domains.start_service(self)[0]
        askers = []
        for pod in (b1, b2):
            domains.accept_only(self, pod, ["db.test"], name=pod.name)
            expect([Case(pod, "tcp", a1.addresses[0], 8080, {DROPPED})])
            enter = [HERE / "cluster", "exec", pod.node, "nsenter", "--net", "--target", pod.process()]
            command = [*enter, "/usr/bin/python3", "-c", (HERE / "checks/queries.py").read_text(), server]
            askers.append(self.enterContext(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)))
        values = ("controller.heap=450m", "node.resources.requests.cpu=60m")
        with lossless(cases):
            upgrade(*values)
        self.assertRegex(b"".join(asker.communicate()[0] for asker in askers), rb"^(0 of \d{3,} lost\n){2}$")
        # The userspace datapath forgets its translations, so the pool's connections are left out.
        with lossless([case for case in cases if case.protocol == "tcp" and case.client is a1]):
            upgrade(*values, "openvswitch.resources.requests.cpu=150m")
        self.assertNotIn("holding", kubectl("-n", "heddle-system", "logs", system_pod("node")["metadata"]["name"]))
        expect(cases)

    def test_6_removal(self):
        def finalizers():
            return get(f"{networks('oak')}/net")["metadata"].get("finalizers")

        tenant("oak")  # Its pods stay.
        until("finalizer", finalizers)
        for namespace in ("default", "red", "blue", "elm", "ash"):
            kubectl("-n", namespace, "delete", "pods", "--all", "--grace-period=1")
        kubectl("-n", "heddle-system", "set", "env", "ds/heddle-node", "-c", "node", "REMOVE=true")
        await_rollout()
        for node in ("n1", "n2"):
            left = on(node, "ls /etc/cni/net.d /opt/cni/bin; nft list tables; ip link; ovs-vsctl show")
            self.assertNotRegex(left, "heddle|br-int|ssl:")
        until("end of the finalizer", lambda: not finalizers())
        pool = resource(self, "AddressPool", "kept", addresses=LAN)
        helm = STATE.parent / "kubernetes-tools/conda/bin/helm"
        options = ("--kubeconfig", STATE / "admin.conf", "--namespace=heddle-system", "--ignore-not-found", "--wait")
        run("env", "no_proxy=*", "NO_PROXY=*", helm, "uninstall", "heddle", *options)
        self.assertIsNotNone(get(pool))
        kubectl("delete", "--ignore-not-found", "-f", HERE.parent.parent / "distribution/kubernetes/heddle.yaml")
        self.assertIsNone(get(SYSTEM))
