"""Other values of the chart, and kube-proxy beside Heddle. Only with ALL=1."""

import subprocess
import unittest

import egress
import pools
import services
from addresses import ADDRESSES, admit
from cluster import HERE, PATIENCE, install, on, until
from pods import all_paths
from traffic import direct, expect, faults
from workloads import own_pod, pods

setUpModule = services.setUpModule


def on_the_wire(pattern):
    """Whether a packet between pods on two nodes matches a filter of tcpdump."""
    a1, a2 = pods("a1 a2")
    command = [HERE / "cluster", "exec", "n1", "timeout", "5", "tcpdump", "-c1", "-ni", "eth1", pattern]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as capture:
        while capture.poll() is None:
            faults(direct(a1, a2), timeout=1)
        return capture.wait(PATIENCE) == 0


class Variants(unittest.TestCase):
    def check(self, name):
        expect([*all_paths(), *services.to_one_pod(self, name)])
        admit("10.250.0.0/24, fd00:250::/64")
        self.addCleanup(admit, None)
        fixed = own_pod(self, name, "n2", annotations={ADDRESSES: "10.250.0.7, fd00:250::7"}).await_running()
        expect(case for peer in pods("a1 a2") for case in direct(peer, fixed) + direct(fixed, peer))
        pools.resource(self, "AddressPool", "lan", addresses=pools.LAN)
        egress.egress(self, egress.FIXED)
        balanced = pools.from_outside(pools.balancer(self, f"{name}-pool", "a1", "Local"), "a1", local=True)
        expect(balanced + [case for pod in pods("a1 a2") for case in egress.seen_as(pod, egress.FIXED)])

    def test_vxlan(self):
        self.addCleanup(install)
        install("encapsulation=vxlan")
        until("VXLAN", lambda: on_the_wire("udp port 4789"))
        self.check("vxlan")

    def test_direct_routing(self):
        self.addCleanup(install)
        install("directBridge=br-phys")
        until("packets without a tunnel", lambda: on_the_wire("net 10.244.0.0/16 and port 8080"))
        self.check("direct")

    def test_beside_kube_proxy(self):
        flags = "--kubeconfig /run/cluster/admin.conf --proxy-mode nftables --conntrack-max-per-core 0"
        flags += " --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0"
        flags += " --cluster-cidr 10.244.0.0/16,fd00:244::/56 --oom-score-adj $(cat /proc/self/oom_score_adj)"
        for node in ("n1", "n2"):
            on(node, f"kube-proxy {flags} >/var/log/kube-proxy.log 2>&1 </dev/null & echo $! >/run/kube-proxy.pid")
            self.addCleanup(on, node, "kill -9 $(cat /run/kube-proxy.pid); kube-proxy --cleanup || true")
        for node in ("n1", "n2"):
            until("rules of kube-proxy", lambda: "10.96.0.1 " in on(node, "nft list table ip kube-proxy"))
        self.check("proxied")
