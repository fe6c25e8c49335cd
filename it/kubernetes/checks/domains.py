"""Egress rules with domainNames. The machine `out` is the DNS server, behind the service kube-dns."""

import subprocess
import unittest

from cluster import EMULATED, HERE, api, create, delete, heddlectl, until
from policies import CLUSTER_POLICIES, define_cluster_policies
from traffic import DROPPED, FAMILIES, OUT, PROTOCOLS, Case, endpoint, expect, faults, lossless
from workloads import await_fault, own_pod, pods


class Domains(unittest.TestCase):
    def test_only_answers_of_the_clusters_dns_open_addresses(self):
        client = own_pod(self, "by-name", "n2").await_running()
        large, other = pods("b1 a1")
        many = [f"203.0.113.{number}" for number in range(1, 100)]
        start_resolver(
            self,
            {"a.b.example.org": OUT.addresses, "large.test": large.addresses + many, "example.org": other.addresses},
        )
        path = accept_only(self, client, ["*.example.org", "large.test"])
        if EMULATED:  # CoreDNS has the service there.
            trusted = start_service(self, "resolver")
            api("PATCH", path, {"metadata": {"annotations": {"k8s.heddle.io/dns-servers": ",".join(trusted)}}})
            until("trusted servers", lambda: trusted[0] in heddlectl("list", "DomainSet", "--json"))
        else:
            await_fault("names", "there is no service kube-system/kube-dns")
            trusted = start_service(self)

        def trace():
            return heddlectl("trace", "red/by-name", "a.b.example.org", "tcp", "8080", check=False)

        def cases(server, outcome):
            return [Case(client, "tcp", server.addresses[family], 8080, {outcome}) for family in FAMILIES]

        def resolves(name, server):
            return not client.ask(name, 8080, "udp", resolver=endpoint(server, 53), action="connect")["error"]

        until("set of the name", lambda: "no address of a.b.example.org is known" in trace())
        for family in FAMILIES:
            until("answer for another name", lambda: resolves("example.org.", trusted[family]))
            self.assertTrue(resolves("a.b.example.org.", OUT.addresses[family]))
        self.assertEqual([], faults(cases(OUT, DROPPED) + cases(other, DROPPED) + cases(large, DROPPED), 10))

        # One datagram, which follows the answer at once and is not repeated.
        for protocol, server in zip(("udp4", "udp6"), trusted):
            result = client.ask("a.b.example.org.", 8080, protocol, resolver=endpoint(server, 53))
            self.assertEqual(("", "out"), (result["error"], result["server"]), protocol)
        self.assertTrue(resolves("large.test.", trusted[0]))
        self.assertEqual([], faults(cases(OUT, "out") + cases(large, large.name) + cases(other, DROPPED), 10))
        self.assertIn("red/by-name reaches", trace())

        with lossless(cases(OUT, "out")):
            expect(cases(OUT, DROPPED))  # when the addresses have expired
        delete(path)
        expect(cases(other, other.name))


def accept_only(test, client, names, name="names"):
    """Returns the path of a policy that admits only DNS and these names."""
    define_cluster_policies()
    dns = [{protocol: {"destinationPort": {"number": 53}}} for protocol in PROTOCOLS]
    anywhere = [{"networks": ["0.0.0.0/0", "::/0"]}]
    rules = [
        {"action": "Accept", "to": anywhere, "protocols": dns},
        {"action": "Accept", "to": [{"domainNames": names}]},
        {"action": "Deny", "to": anywhere},
    ]
    subject = {"pods": {"namespaceSelector": {}, "podSelector": {"matchLabels": {"name": client.name}}}}
    policy = {
        "apiVersion": "policy.networking.k8s.io/v1alpha2",
        "kind": "ClusterNetworkPolicy",
        "metadata": {"name": name},
        "spec": {"tier": "Admin", "priority": 1, "subject": subject, "egress": rules},
    }
    return create(test, CLUSTER_POLICIES, policy)[0]


def start_resolver(test, names, listening=OUT.addresses, prefix=()):
    records = [f"{name}={','.join(addresses)}" for name, addresses in names.items()]
    command = [*prefix, HERE.parent / "lab/resolver", ",".join(listening), "1", *records]
    server = test.enterContext(subprocess.Popen(command, stdout=subprocess.PIPE))
    test.addCleanup(server.kill)
    test.assertEqual(b"ready\n", server.stdout.readline())


def start_service(test, name="kube-dns"):
    """Returns its cluster IPs."""
    ports = [{"name": protocol, "protocol": protocol.upper(), "port": 53} for protocol in PROTOCOLS]
    metadata = {"generateName": f"{name}-", "labels": {"kubernetes.io/service-name": name}}
    for kind, address in zip(("IPv4", "IPv6"), OUT.addresses):
        body = {"metadata": metadata, "addressType": kind, "endpoints": [{"addresses": [address]}], "ports": ports}
        create(test, "/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices", body)
    body = {"metadata": {"name": name}, "spec": {"ports": ports, "ipFamilyPolicy": "RequireDualStack"}}
    return create(test, "/api/v1/namespaces/kube-system/services", body)[1]["spec"]["clusterIPs"]
