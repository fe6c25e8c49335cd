"""Addresses for LoadBalancer services, as docs/kubernetes-load-balancers.md describes them. Only with ALL=1."""

import json
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from cluster import CONTROL, HERE, api, create, delete, get, heddlectl, on, own_files, run, until
from traffic import KINDS, N1, N2, OUT, Case, expect, faults
from workloads import pods, service

LAN = ["192.0.2.50-192.0.2.59", "2001:db8::50/124"]
BIRD = """
router id 192.0.2.100;
protocol device {}
protocol kernel { ipv4 { export all; }; merge paths; }
protocol kernel { ipv6 { export all; }; merge paths; }
protocol bgp {
  local as 65000; neighbor 192.0.2.11 as 65000; passive; direct;
  ipv4 { import all; export none; add paths rx; };
  ipv6 { import all; export none; add paths rx; };
}
"""


def resource(test, kind, name, **spec):
    plural = {"AddressPool": "addresspools", "EgressAddress": "egressaddresses"}[kind]
    body = {"apiVersion": "k8s.heddle.io/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec}
    return create(test, f"/apis/k8s.heddle.io/v1alpha1/{plural}", body)[0]


def await_event(name, text):
    events = f"/api/v1/events?fieldSelector=involvedObject.name={name},reason=NotRealised"
    until(f"event {text!r}", lambda: any(text in event["message"] for event in get(events)["items"]))


def page(pod):
    """The fields that the web page shows for a pod."""
    url = f"https://127.0.0.1:9654/data/row?kind=LogicalSwitchPort&id={pod}"
    answer = on(CONTROL, f"curl -fsS --noproxy '*' {own_files('--cacert', '--cert', '--key')} '{url}'")
    return {f["name"]: f["texts"] for f in json.loads(answer)["fields"]}


def ingress(target):
    return [entry["ip"] for entry in get(target.path)["status"]["loadBalancer"].get("ingress", [])]


def balancer(test, name, servers, policy):
    """Returns the addresses of a new service."""
    target = service(test, name, servers=pods(servers), type="LoadBalancer", externalTrafficPolicy=policy)
    return until("addresses", lambda: ingress(target))


def from_outside(addresses, server, local=False):
    return [Case(OUT, p, addresses[f], 80, {server}, OUT.addresses[f] if local else "") for f, p in KINDS]


def await_holder(node, addresses):
    def held(name):
        return set(addresses) & set(on(name, "ip neighbour show proxy").split())

    wanted = {"n1": set(), "n2": set(), node: set(addresses)}
    until(f"{addresses} on {node} alone", lambda: all(held(name) == own for name, own in wanted.items()))


def failover(test, node, cases, condition=lambda: True, afterwards=lambda: None):
    """A node falls silent for a while. The cases and the condition must hold within 3 s."""
    run(HERE / "cluster", "unplug", node)
    start = time.monotonic()
    try:
        until("failover", lambda: condition() and not faults(cases, timeout=0.2), pause=0.05)
        seconds = time.monotonic() - start
        print(f"     the addresses of {node} work again after {seconds:.1f} s")
        test.assertLess(seconds, 3)
        afterwards()
    finally:
        run(HERE / "cluster", "plug", node)


def start_bgp(test):
    """Makes `out` a router that learns from Heddle."""
    folder = Path(test.enterContext(tempfile.TemporaryDirectory()))
    (folder / "bird.conf").write_text(BIRD)
    bird = test.enterContext(subprocess.Popen(["bird", "-f", "-c", folder / "bird.conf", "-s", folder / "bird.ctl"]))
    test.addCleanup(bird.terminate)
    peer = {"kind": "BgpPeer", "name": "out", "address": OUT.addresses[0], "local_as": 65000}
    heddlectl("apply", "-", stdin=json.dumps([peer]))
    test.addCleanup(heddlectl, "delete", "BgpPeer", "out")
    nbctl = f"ovn-nbctl --db=ssl:127.0.0.1:6641 {own_files('-C', '-c', '-p')}"
    router = f"{nbctl} set Logical_Router k8s.router options:dynamic-routing"
    on("n1", f"{router}=true options:dynamic-routing-redistribute=lb")
    test.addCleanup(on, "n1", f"{router}=false")


class Pools(unittest.TestCase):
    def test_addresses_move_when_a_node_dies(self):
        resource(self, "AddressPool", "lan", addresses=LAN)
        anywhere, local = balancer(self, "anywhere", "a1", "Cluster"), balancer(self, "local", "a1 a2", "Local")
        await_holder("n2", anywhere + local)
        usual = from_outside(anywhere, "a1") + from_outside(local, "a2", local=True)
        expect(usual + [Case(c, p, anywhere[f], 80, {"a1"}) for c in (N1, N2, *pods("b2")) for f, p in KINDS])
        place = f"{local[0]} at n2 (AddressPool lan)"
        self.assertIn(place, heddlectl("trace", "red/b1", "red/local", "tcp", "80"))
        self.assertIn(place, page("red/a2")["Load balancers"][0])
        moved = from_outside(anywhere, "a1") + from_outside(local, "a1", local=True)
        failover(self, "n2", moved, afterwards=lambda: await_event("n2", "gets no reply to pings"))
        await_holder("n2", anywhere + local)
        expect(usual)

    def test_addresses_move_without_the_controller_and_the_api_server(self):
        taint = {"key": "ToBeDeletedByClusterAutoscaler", "effect": "PreferNoSchedule"}  # n2 becomes the last choice.
        api("PATCH", "/api/v1/nodes/n2", {"spec": {"taints": [taint]}})
        self.addCleanup(api, "PATCH", "/api/v1/nodes/n2", {"spec": {"taints": None}})
        resource(self, "AddressPool", "lan", addresses=LAN)
        addresses = balancer(self, "alone", "a2", "Cluster")
        await_holder("n1", addresses)
        # n2 must know the service before it loses the controller. Its own connections would also work through n1.
        for command in ("nft list ruleset", "ovs-ofctl -O OpenFlow13 dump-flows br-int"):
            until(f"the service in {command}", lambda: all(address in on("n2", command) for address in addresses))
        expect(from_outside(addresses, "a2") + [Case(N2, p, addresses[f], 80, {"a2"}) for f, p in KINDS])
        failover(self, "n1", from_outside(addresses, "a2"))
        await_holder("n1", addresses)

    def test_bgp(self):
        resource(self, "AddressPool", "routed", addresses=["198.18.0.8/29", "2001:db8:18::8/125"], announce="BGP")
        await_event("routed", "BGP does not announce")
        start_bgp(self)
        anywhere, local = balancer(self, "far", "a1", "Cluster"), balancer(self, "far-local", "a2", "Local")

        def next_hops(family):
            words = run("ip", ("-4", "-6")[family], "route", "show", anywhere[family]).split()
            return [node for node in (N1, N2) if node.addresses[family] in words]

        until("two next hops", lambda: next_hops(0) == next_hops(1) == [N1, N2])
        expect(from_outside(anywhere, "a1") + from_outside(local, "a2", local=True))
        failover(self, "n2", from_outside(anywhere, "a1"), lambda: next_hops(0) == next_hops(1) == [N1])
        until("two next hops", lambda: next_hops(0) == next_hops(1) == [N1, N2])

    def test_services_keep_the_addresses_of_another_allocator(self):
        old = service(self, "old", servers=pods("a1"), type="LoadBalancer")
        addresses = ["192.0.2.57", "2001:db8::57"]
        api("PATCH", f"{old.path}/status", {"status": {"loadBalancer": {"ingress": [{"ip": a} for a in addresses]}}})
        pool = resource(self, "AddressPool", "lan", addresses=LAN)
        until("condition", lambda: get(old.path)["status"].get("conditions"))
        self.assertEqual(addresses, ingress(old))
        expect(from_outside(addresses, "a1"))
        service(self, "late", type="LoadBalancer", loadBalancerIP=addresses[0])
        await_event("late", "another service has this address")
        delete(pool)
        until("empty status", lambda: get(old.path)["status"] == {"loadBalancer": {}})
        until("end of the announcements", lambda: not on("n2", "ip neighbour show proxy"))
