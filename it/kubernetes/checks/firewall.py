"""EgressFirewalls, and ovn-kubernetes' objects without effect. Only with ALL=1."""

import unittest

from cluster import create, get, until
from domains import start_resolver, start_service
from tenants import API, cases, inside, tenant
from traffic import DROPPED, FAMILIES, N1, N2, OUT, Case, direct, endpoint, expect, lossless
from workloads import await_fault, pods, service

CLOSED = [{"type": "Deny", "to": {"cidrSelector": network}} for network in ("0.0.0.0/0", "::/0")]


def allow(port=None, **to):
    return {"type": "Allow", "to": to, "ports": [{"protocol": p, "port": port} for p in ("TCP", "UDP") if port]}


class Firewall(unittest.TestCase):
    def setUp(self):
        self.pairs = [pods("a1 a2"), [inside(pod) for pod in tenant("oak")]]

    def close(self, *allowed):
        for pod, _ in self.pairs:
            body = {"apiVersion": "k8s.ovn.org/v1", "kind": "EgressFirewall", "metadata": {"name": "default"}}
            body["spec"] = {"egress": [*allowed, *CLOSED]}
            path, _ = create(self, f"{API}/namespaces/{pod.namespace}/egressfirewalls", body)
            until("status", lambda: get(path).get("status", {}).get("status") == "EgressFirewall Rules applied")

    def test_networks_ports_and_nodes(self):
        second = {"matchLabels": {"kubernetes.io/hostname": "n2"}}
        self.close(
            allow(8081, cidrSelector="192.0.2.100/32"),
            allow(8081, cidrSelector="2001:db8::100/128"),
            allow(nodeSelector=second),
        )
        wanted = []
        for client, server in self.pairs:
            wanted += cases(client, OUT.addresses, 8081, "out") + cases(client, OUT.addresses, 8080, DROPPED)
            wanted += cases(client, N1.addresses, 8080, DROPPED) + direct(client, server)
            wanted += [Case(client, "tcp", address, 8080, {"n2"}) for address in N2.addresses]
            # Replies to outside clients pass.
            web = service(
                self,
                "walled",
                {"name": client.name},
                namespace=client.namespace,
                type="NodePort",
                externalTrafficPolicy="Local",
            )
            wanted += [Case(OUT, "tcp", address, web.node_ports["tcp"], {client.name}) for address in N1.addresses]
        expect(wanted)

    def test_connections_outlast_the_address_of_their_name(self):
        start_resolver(self, {"www.example.org": OUT.addresses})
        resolver = endpoint(start_service(self)[0], 53)
        self.close(allow(53, cidrSelector="192.0.2.100/32"), allow(dnsName="www.example.org"))

        def connections(outcome):
            return [Case(pod, "tcp", OUT.addresses[f], 8080, {outcome}) for pod, _ in self.pairs for f in FAMILIES]

        expect(connections(DROPPED))
        for pod, _ in self.pairs:
            for protocol in ("tcp4", "tcp6"):
                until(
                    "connection by name",
                    lambda: pod.ask("www.example.org.", 8080, protocol, resolver=resolver)["server"] == "out",
                )
        with lossless(connections("out")):
            expect(connections(DROPPED))  # when the addresses have expired


class Unsupported(unittest.TestCase):
    def test_an_egress_ip_has_an_event(self):
        schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
        spec = {"group": "k8s.ovn.org", "scope": "Cluster", "names": {"kind": "EgressIP", "plural": "egressips"}}
        spec["versions"] = [{"name": "v1", "served": True, "storage": True, "schema": schema}]
        kind = {"metadata": {"name": "egressips.k8s.ovn.org"}, "spec": spec}
        create(self, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", kind)
        body = {"apiVersion": "k8s.ovn.org/v1", "kind": "EgressIP", "metadata": {"name": "left"}}
        until("EgressIP", lambda: create(self, f"{API}/egressips", body))
        await_fault("left", "replace it with an EgressAddress")
