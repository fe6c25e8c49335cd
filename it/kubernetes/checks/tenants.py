"""Tenant networks, as docs/kubernetes-tenants.md describes them. Only with ALL=1."""

import dataclasses
import functools
import json
import time
import unittest

from cluster import EMULATED, HERE, Refused, api, create, delete, get, heddlectl, kubectl, on, run, until
from interfaces import define_kind, plugin
from policies import namespaced
from pools import page
from traffic import DROPPED, FAMILIES, KINDS, N1, N2, OUT, Case, direct, expect, lossless
from workloads import await_fault, own_pod, pods, service, start_pod

API = "/apis/k8s.ovn.org/v1"
SUBNETS = ["10.0.0.0/16", "fd10::/60"]
DIVIDED = [{"cidr": subnet} for subnet in SUBNETS]


def network(name, topology, **config):
    spec = {"topology": topology, topology.lower(): config}
    return {"apiVersion": "k8s.ovn.org/v1", "kind": "UserDefinedNetwork", "metadata": {"name": name}, "spec": spec}


def networks(namespace):
    return f"{API}/namespaces/{namespace}/userdefinednetworks"


def await_condition(path, status):
    until(
        f"condition of {path}", lambda: get(path).get("status", {}).get("conditions", [{}])[0].get("status") == status
    )


def inside(pod):
    """Returns the pod with its addresses in its primary network."""
    text = until("annotation", lambda: get(pod.path)["metadata"].get("annotations", {}).get("k8s.heddle.io/interfaces"))
    return dataclasses.replace(pod, addresses=[ip.split("/")[0] for ip in json.loads(text)["ovn-udn1"]["ips"]])


@functools.cache
def tenant(name, topology="Layer2"):
    """Returns a pod on n1 and one on n2. The second one has a probe, and opens port 8081 to the pod network."""
    if not get(f"/api/v1/namespaces/{name}"):
        labels = {"k8s.ovn.org/primary-user-defined-network": ""}
        api("POST", "/api/v1/namespaces", {"metadata": {"name": name, "labels": labels}})
        subnets = SUBNETS if topology == "Layer2" else DIVIDED
        api("POST", networks(name), network("net", topology, role="Primary", subnets=subnets))
    await_condition(f"{networks(name)}/net", "True")
    until("service account", lambda: get(f"/api/v1/namespaces/{name}/serviceaccounts/default"))
    first = start_pod(f"{name}-1", "n1", name)
    inside(first)
    opened = {"k8s.ovn.org/open-default-ports": "- protocol: tcp\n  port: 8081\n"}
    probe = {"tcpSocket": {"port": 8082}, "periodSeconds": 2, "timeoutSeconds": 10, "failureThreshold": 10}
    second = start_pod(f"{name}-2", "n2", name, annotations=opened, readinessProbe=probe)
    return first.await_running(), second.await_running()


def cases(client, addresses, port, outcome):
    return [Case(client, protocol, addresses[family], port, {outcome}) for family, protocol in KINDS]


class Primary(unittest.TestCase):
    def setUp(self):
        self.tenants = [tenant("oak"), tenant("elm", "Layer3")] + ([] if EMULATED else [tenant("ash")])

    def test_each_tenant_reaches_its_own_service_and_never_another(self):
        (b1,) = pods("b1")
        self.assertEqual(1, len({tuple(inside(first).addresses) for first, _ in self.tenants}))
        wanted = []
        for first, second in self.tenants:
            web = service(self, "web", {"name": second.name}, namespace=first.namespace, type="NodePort")
            wanted += direct(first, inside(second)) + direct(second, inside(first))
            wanted += cases(first, web.addresses, 80, second.name) + cases(second, web.addresses, 80, second.name)
            wanted += [
                Case(OUT, p, n.addresses[f], web.node_ports[p], {second.name}) for f, p in KINDS for n in (N1, N2)
            ]
            wanted += [Case(b1, "tcp", address, 8081, {second.name}) for address in second.addresses]
            wanted += cases(first, b1.addresses, 8080, DROPPED)
            for other in [b1] + [pod for pod, _ in self.tenants if pod != first]:
                wanted += cases(other, web.addresses, 80, DROPPED) + cases(other, second.addresses, 8080, DROPPED)
        expect(wanted)

        guard = {"kind": "Guard", "name": "apart", "rule": "isolated", "from": "namespace:oak", "to": "namespace:elm"}
        heddlectl("apply", "-", stdin=json.dumps([guard]))
        self.addCleanup(heddlectl, "delete", "Guard", "apart")
        self.assertIn("Guard apart holds", heddlectl("verify"))
        self.assertIn("tenant network oak/net", heddlectl("trace", "oak/oak-1", "oak/web", "tcp", "80"))
        self.assertEqual(["oak/net"], page("oak/oak-1")["Tenant network"])

    def test_the_outside_dns_and_the_api_server(self):
        everyone = [pod for both in self.tenants for pod in both]
        expect(case for pod in everyone for case in direct(pod, OUT))
        large = [dict(action=action, size=100_000) for action in ("upload", "download")]
        expect(Case(pod, "tcp", ip, 8080, {"out"}, more=m) for pod in everyone for ip in OUT.addresses for m in large)
        expect(Case(pod, "tcp", "10.96.0.1", 443, {""}, more={"action": "connect"}) for pod in everyone)
        if EMULATED:  # with CoreDNS
            expect(Case(pod, "tcp", "kubernetes.default", 443, {""}, more={"action": "connect"}) for pod in everyone)
            return
        dns = service(self, "kube-dns", servers=pods("a1 a2"), namespace="kube-system").addresses
        expect(Case(pod, p, dns[f], 80, {"a1", "a2"}, any_of=True, times=6) for pod in everyone for f, p in KINDS)

    def test_policies_tell_namesakes_apart(self):
        peer = {"namespaceSelector": {}, "podSelector": {"matchLabels": {"name": "oak-1"}}}
        policy = {"metadata": {"name": "from-oak"}, "spec": {"podSelector": {}, "ingress": [{"from": [peer]}]}}
        (oak1, oak2), (elm1, elm2), *_ = self.tenants
        for namespace in ("oak", "elm"):
            create(self, namespaced(namespace), policy)
        expect(direct(oak1, inside(oak2)) + cases(elm1, inside(elm2).addresses, 8080, DROPPED) + direct(elm1, OUT))

    def test_another_gateway_takes_over(self):
        for node, staying in (("n2", 0), ("n1", 1)):
            run(HERE / "cluster", "unplug", node)
            try:
                expect(case for both in self.tenants for case in direct(both[staying], OUT))
            finally:
                run(HERE / "cluster", "plug", node)
            expect(case for both in self.tenants for pod in both for case in direct(pod, OUT))

    def test_connections_outlast_a_pause_of_their_gateway(self):
        everyone = [pod for both in self.tenants for pod in both]
        # A connection that begins at a substitute ends when the first gateway returns.
        sessions = "ovs-vsctl --bare --columns=name find Interface bfd:enable=true bfd_status:forwarding!=true"
        until("sessions with all gateways", lambda: "heddle-gw" not in on("n1", sessions) + on("n2", sessions))
        with lossless([Case(pod, "tcp", ip, 8080, {"out"}) for pod in everyone for ip in OUT.addresses]):
            expect(direct(everyone[-1], OUT))
            run(HERE / "cluster", "unplug", "n2")
            time.sleep(2)
            run(HERE / "cluster", "plug", "n2")

    def test_a_node_reaches_only_probes_and_opened_ports(self):
        _, second = tenant("oak")
        outcomes = {8080: DROPPED, 8081: second.name, 8082: second.name}
        expect(Case(N2, "tcp", ip, port, {outcomes[port]}) for ip in second.addresses for port in outcomes)

    def test_the_pod_network_reaches_opened_ports_by_the_cluster_ip(self):
        (b1,), (first, second) = pods("b1"), tenant("oak")
        web = service(self, "opened", {"name": second.name}, port=8081, namespace="oak", type="NodePort")
        wanted = [Case(pod, "tcp", ip, 80, {second.name}) for pod in (b1, first) for ip in web.addresses]
        wanted += [Case(b1, "udp", ip, 80, {DROPPED}) for ip in web.addresses]
        expect(wanted + [Case(OUT, p, N1.addresses[f], web.node_ports[p], {second.name}) for f, p in KINDS])

    def test_headless_services(self):
        """DNS gives the addresses in the EndpointSlices, which are those of eth0."""
        (b1,), wanted = pods("b1"), []
        for first, second in self.tenants:
            spec = {"clusterIP": "None", "ipFamilyPolicy": "RequireDualStack", "selector": {"name": second.name}}
            create(self, f"/api/v1/namespaces/{first.namespace}/services", {"metadata": {"name": "db"}, "spec": spec})
            own = inside(first).addresses
            wanted += [Case(first, p, second.addresses[f], 8080, {second.name}, own[f]) for f, p in KINDS]
            for other in [b1] + [pod for pod, _ in self.tenants if pod != first]:
                wanted += cases(other, second.addresses, 8080, DROPPED)
        expect(wanted)

    def test_external_traffic_policy_local(self):
        (b1,), wanted = pods("b1"), []
        for first, second in self.tenants:
            spec = dict(namespace=first.namespace, type="NodePort", externalTrafficPolicy="Local")
            ports, own = service(self, "local", {"name": second.name}, **spec).node_ports, inside(first).addresses
            for f, p in KINDS:
                wanted.append(Case(OUT, p, N2.addresses[f], ports[p], {second.name}, OUT.addresses[f]))
                wanted.append(Case(OUT, p, N1.addresses[f], ports[p], {DROPPED}))
                wanted.append(Case(b1, p, N1.addresses[f], ports[p], {second.name}))
                wanted += [Case(first, p, n.addresses[f], ports[p], {second.name}, own[f]) for n in (N1, N2)]
            wanted += cases(b1, second.addresses, 8080, DROPPED)
        expect(wanted)

    def test_node_ports_reach_endpoints_outside_the_network(self):
        wanted = []
        for (first, _), server in zip(self.tenants, (N2, OUT, N1)):
            web = service(self, "beyond", servers=[server], namespace=first.namespace, type="NodePort")
            wanted += cases(first, web.addresses, 80, server.name)
            for node in (N1, N2):
                wanted += [Case(OUT, p, node.addresses[f], web.node_ports[p], {server.name}) for f, p in KINDS]
        expect(wanted)

    def test_traffic_distribution(self):
        wanted = []
        for both in self.tenants[:2]:
            for pod in both:
                api("PATCH", pod.path, {"metadata": {"labels": {"app": "near"}}})
            spec = dict(namespace=both[0].namespace, type="NodePort", trafficDistribution="PreferSameNode")
            web = service(self, "near", {"app": "near"}, **spec)
            wanted += [Case(pod, p, web.addresses[f], 80, {pod.name}, times=8) for pod in both for f, p in KINDS]
            names = {pod.name for pod in both}
            wanted += [Case(OUT, p, N1.addresses[f], web.node_ports[p], names, any_of=True) for f, p in KINDS]
        expect(wanted)

    def test_further_subnets(self):
        path, more = f"{networks('elm')}/net", {"cidr": "10.7.0.0/16"}
        for subnets in ([more] + DIVIDED, DIVIDED[:1], [DIVIDED[0] | {"hostSubnet": 25}, DIVIDED[1], more]):
            with self.assertRaisesRegex(Refused, "cannot follow"):
                api("PATCH", path, {"spec": {"layer3": {"subnets": subnets}}})
        define_kind(self)
        until("definition", lambda: get(definition("net", "elm")))
        first, second = tenant("elm", "Layer3")
        with lossless(direct(first, inside(second))):
            api("PATCH", path, {"spec": {"layer3": {"subnets": DIVIDED + [more]}}})
            until("further subnet", lambda: more["cidr"] in get(definition("net", "elm"))["spec"]["config"])
        self.assertIn("net", kubectl("-n", "elm", "get", "udn,cudn"))

    def test_refusals(self):
        path, _ = create(self, networks("oak"), network("odd", "Layer2", role="Secondary", subnets=SUBNETS, later=1))
        await_condition(path, "False")
        await_fault("odd", 'the field "later"')
        with self.assertRaisesRegex(Refused, "cannot follow"):
            api("PATCH", f"{networks('oak')}/net", {"spec": {"layer2": {"subnets": ["10.1.0.0/16"]}}})


class Secondary(unittest.TestCase):
    def test_layer_3(self):
        pods("a1")
        add_routed(self)
        expect(attach(self, "routed"))

    def test_vlan(self):
        for node in ("n1", "n2"):
            on(node, "ovs-vsctl set Open_vSwitch . external_ids:ovn-bridge-mappings=lan:br-phys")
            self.addCleanup(on, node, "ovs-vsctl remove Open_vSwitch . external_ids ovn-bridge-mappings")
        vlan = {"mode": "Access", "access": {"id": 30}}
        body = network("wired", "Localnet", role="Secondary", subnets=SUBNETS, physicalNetworkName="lan", vlan=vlan)
        body.update(kind="ClusterUserDefinedNetwork", spec={"namespaceSelector": {}, "network": body["spec"]})
        path, _ = create(self, f"{API}/clusteruserdefinednetworks", body)
        connections = attach(self, "wired")
        expect(connections)
        self.assertEqual(2, on("n1", "ovs-appctl fdb/show br-phys").count(" 30  0a:58:"))
        until("unused definition", lambda: get(definition("wired", "default")))
        api("PATCH", path, {"spec": {"namespaceSelector": {"matchLabels": {"no": "namespace"}}}})
        until("end of the unused definition", lambda: not get(definition("wired", "default")))
        # Running pods keep the network, and Multus needs its definition until they have ended.
        expect(connections)
        self.assertIsNotNone(get(definition("wired")))
        kubectl("-n", "red", "delete", "pods", "wired-n1", "wired-n2", "--grace-period=1")
        until("end of the definition", lambda: not get(definition("wired")))


def add_routed(test):
    create(test, networks("red"), network("routed", "Layer3", role="Secondary", subnets=DIVIDED, mtu=1300))


def attach(test, name):
    """Does what Multus would do for two new pods, and returns their connections."""
    define_kind(test)
    config = until("definition", lambda: get(definition(name)))["spec"]["config"]
    test.addCleanup(delete, definition(name))
    annotations = {"k8s.v1.cni.cncf.io/networks": name}
    client, server = (own_pod(test, f"{name}-{node}", node, annotations=annotations) for node in ("n1", "n2"))
    ends = []
    for pod in (client, server):
        ends.append(
            [ip["address"].split("/")[0] for ip in json.loads(plugin("ADD", pod.await_running(), config))["ips"]]
        )
        test.addCleanup(pod.remove)
        test.addCleanup(lambda pod=pod: get(pod.path) and plugin("DEL", pod, config))
    return [Case(client, "tcp", ends[1][family], 8080, {server.name}, ends[0][family]) for family in FAMILIES]


def definition(name, namespace="red"):
    return f"/apis/k8s.cni.cncf.io/v1/namespaces/{namespace}/network-attachment-definitions/{name}"
