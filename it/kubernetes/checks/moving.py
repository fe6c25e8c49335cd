"""What a move to Heddle meets, as docs/kubernetes-platforms.md describes it. Only with ALL=1."""

import unittest

import domains
import tenants
from cluster import NAMESPACES, api, get, heddlectl, install, on, run, until
from traffic import DROPPED, FAMILIES, N2, OUT, Case, direct, endpoint, expect
from workloads import pods


class Moving(unittest.TestCase):
    def test_network_unavailable(self):
        def condition():
            return [c["status"] for c in get("/api/v1/nodes/n2")["status"]["conditions"] if c["type"] == name]

        name = "NetworkUnavailable"
        others = [c for c in get("/api/v1/nodes/n2")["status"]["conditions"] if c["type"] != name]
        api("PATCH", "/api/v1/nodes/n2/status", {"status": {"conditions": others + [{"type": name, "status": "True"}]}})
        until("available network", lambda: condition() == ["False"])

    def test_dns_cache_and_routed_pods(self):
        (a2,) = pods("a2")
        cluster_ip = domains.start_service(self)[0]
        cache = [cluster_ip, "169.254.20.10"]
        self.addCleanup(install)
        install("dnsServers={%s}" % ",".join(cache), "noMasquerade={192.0.2.0/24}")
        for node in ("n1", "n2"):
            for address in cache:
                on(node, f"ip address add {address} dev lo")
                self.addCleanup(on, node, f"ip address delete {address}/32 dev lo")
            enter = ["nsenter", f"--net={NAMESPACES}-{node}"]
            domains.start_resolver(self, {"db.test": OUT.addresses}, cache, enter)
        label = {"service.kubernetes.io/service-proxy-name": "node-local-dns"}
        api("PATCH", "/api/v1/namespaces/kube-system/services/kube-dns", {"metadata": {"labels": label}})
        run("ip", "route", "add", a2.addresses[0], "via", N2.addresses[0])
        self.addCleanup(run, "ip", "route", "delete", a2.addresses[0])
        expect(Case(a2, "tcp", OUT.addresses[f], 8080, {"out"}, (a2, N2)[f].addresses[f]) for f in FAMILIES)

        for client in (a2, tenants.tenant("oak")[0]):
            domains.accept_only(self, client, ["db.test"], name=client.name)
            expect([Case(client, "tcp", OUT.addresses[0], 8080, {DROPPED})])
            expect(Case(client, "tcp", "db.test.", 8080, {"out"}, more={"resolver": endpoint(ip, 53)}) for ip in cache)


class BesideAnotherNetwork(unittest.TestCase):
    def test_only_further_interfaces(self):
        """The reference plugin bridge is the pod network. Heddle's pods have none meanwhile."""
        a1, a2 = pods("a1 a2")
        self.addCleanup(expect, direct(a1, a2))
        self.addCleanup(install)
        other = '{"cniVersion": "1.0.0", "name": "other", "type": "bridge", "bridge": "other0", "isGateway": true, '
        other += '"ipam": {"type": "host-local", "subnet": "10.88.0.0/24"}}'
        for node in ("n1", "n2"):
            on(node, "cd /run/tools/debian/usr/lib/cni; cp bridge host-local /opt/cni/bin")
            on(node, f"echo '{other}' >/etc/cni/net.d/10-other.conf")
            self.addCleanup(on, node, "rm /etc/cni/net.d/10-other.conf; ip link delete other0")
        install("secondary=true")
        tenants.add_routed(self)
        cases = tenants.attach(self, "routed")
        self.assertRegex(cases[0].client.addresses[0], r"^10\.88\.")
        expect(cases)
        # The port's MAC address has changed before the interface's. A report of that lasts until the next frame.
        for node in ("n1", "n2"):
            on(node, "ip neighbour replace 169.254.9.9 dev heddle0 use")
        until("faultless heddle0", lambda: "heddle0" not in heddlectl("problems", check=False))
