"""SCTP between pods, to services and under policies. Only emulated nodes (KERNEL=1) are sure to have it."""

import itertools
import unittest

from cluster import create, delete, on
from policies import namespaced
from traffic import DROPPED, FAMILIES, N1, N2, REFUSED, Case, expect
from workloads import pods, service


def associations(client, target, port, outcomes, **options):
    return [Case(client, "sctp", address, port, outcomes, **options) for address in target.addresses]


class Sctp(unittest.TestCase):
    def test_pods_and_nodes(self):
        a1, b1, a2 = pods("a1 b1 a2")
        cases = [Case(c, "sctp", a1.addresses[f], 8080, {"a1"}, c.addresses[f]) for c in (b1, a2) for f in FAMILIES]
        for client, server in ((N1, a1), (N1, a2), (a1, N1), (a1, N2)):
            cases += associations(client, server, 8080, {server.name})
        expect(cases + associations(a1, a2, 8080, {"a2"}, more={"action": "upload", "size": 50_000}))

    def test_services(self):
        one = service(self, "sctp-one", {"name": "a1"}, protocols=["sctp"], type="NodePort")
        both = service(self, "sctp-both", {"app": "a"}, protocols=["sctp"])
        none = service(self, "sctp-none", {"name": "nothing"}, protocols=["sctp"])
        (b1,) = pods("b1")
        cases = associations(b1, both, 80, {"a1", "a2"}, times=12) + associations(b1, none, 80, {REFUSED})
        for client in (*pods("a1 b1 b2"), N1, N2):
            cases += associations(client, one, 80, {"a1"})
            for node in (N1, N2):
                cases += associations(client, node, one.node_ports["sctp"], {"a1"})
        expect(cases)

    def test_policies(self):
        a2, b1, b2 = pods("a2 b1 b2")
        guarded = service(self, "sctp-guarded", {"name": "a2"}, protocols=["sctp"])
        ports = [{"protocol": "SCTP", "port": 8080}, {"protocol": "TCP", "port": 8081}]
        rule = {"from": [{"podSelector": {"matchLabels": {"name": "b1"}}}], "ports": ports}
        spec = {"podSelector": {"matchLabels": {"name": "a2"}}, "ingress": [rule]}
        path, _ = create(self, namespaced("red"), {"metadata": {"name": "sctp"}, "spec": spec})
        cases = [Case(b1, "tcp", address, 8080, {DROPPED}) for address in a2.addresses]
        for client, (target, port) in itertools.product((b1, b2), ((a2, 8080), (a2, 8081), (guarded, 80))):
            cases += associations(client, target, port, {"a2" if client is b1 and port != 8081 else DROPPED})
        expect(cases)
        delete(path)
        expect(Case(case.client, case.protocol, case.address, case.port, {"a2"}) for case in cases)

    def test_associations_that_are_older_than_their_service(self):
        """Clients keep their port, as those of Diameter do, so all their attempts are one connection for conntrack."""
        addresses, external = ["10.96.0.82", "fd00:96::82"], ["203.0.113.82", "2001:db8:3::82"]
        # Another service makes the switches track SCTP.
        other = service(self, "sctp-early", {"name": "a1"}, protocols=["sctp"])
        clients = (*pods("b1 b2"), N1, N2)
        expect(case for client in clients for case in associations(client, other, 80, {"a1"}))
        # No entry expires on n1, so Heddle must delete them.
        timeout = "sysctl net.netfilter.nf_conntrack_sctp_timeout_closed"
        on("n1", f"{timeout}=3600")
        self.addCleanup(on, "n1", f"{timeout}=10")

        def attempts(*outcomes):
            for port, (client, address) in enumerate(itertools.product(clients, addresses + external), 3868):
                yield Case(client, "sctp", address, 80, set(outcomes), any_of=True, more={"port": port})

        expect(attempts(DROPPED, REFUSED, "network is unreachable"))
        ips = dict(clusterIP=addresses[0], clusterIPs=addresses, externalIPs=external)
        service(self, "sctp-late", {"name": "a1"}, protocols=["sctp"], **ips)
        for attempt in attempts("a1"):
            expect([attempt])
