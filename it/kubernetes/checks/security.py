"""Pods cannot reach Heddle, and a node gets no certificate but its own."""

import base64
import json
import socket
import ssl
import unittest

from cluster import PATIENCE, SYSTEM, Failed, api, create, get, heddlectl, kubectl, on, run, system_pod, until
from traffic import DROPPED, FAMILIES, N1, OUT, REFUSED, Case, expect
from workloads import pods, service

CONNECT = {"action": "connect"}
REQUESTS = "/apis/certificates.k8s.io/v1/certificatesigningrequests"


class Security(unittest.TestCase):
    def test_pods_cannot_reach_the_controller(self):
        listening = (6640, 6653, 6646)
        node_in_pod_network = on("n1", "ip -brief address show heddle0 scope global").split()[2:]
        addresses = N1.addresses + [address.split("/")[0] for address in node_in_pod_network] + ["198.51.100.11"]
        self.assertEqual(5, len(addresses), addresses)
        cases = [Case(OUT, "tcp", N1.addresses[0], port, {""}, more=CONNECT) for port in listening]
        detour = service(self, "detour", servers=[N1], port=6640)
        harmless = service(self, "harmless", servers=[N1])
        targets = [
            (address, port) for address in addresses for port in (*listening, 6641, 6642, 8101, 9653, 9654, 50051)
        ]
        targets += [(detour.addresses[family], 80) for family in FAMILIES]
        for pod in pods("a1 a2"):
            cases.append(Case(pod, "tcp", harmless.addresses[0], 80, {"n1"}))
            cases += [Case(pod, "tcp", *target, {DROPPED, REFUSED}, any_of=True, more=CONNECT) for target in targets]
        expect(cases)

    def test_root_with_the_network_of_the_node_gets_only_the_metrics(self):
        pods("a1")
        image = system_pod("controller")["spec"]["containers"][0]["image"]
        container = {"name": "stranger", "image": image, "command": ["sleep", "600"]}
        container["securityContext"] = {"runAsUser": 0}
        spec = {"nodeName": "n1", "hostNetwork": True, "terminationGracePeriodSeconds": 1, "containers": [container]}
        create(self, "/api/v1/namespaces/red/pods", {"metadata": {"name": "stranger"}, "spec": spec})
        inside = ("-n", "red", "exec", "-i", "stranger", "--")

        def answer(port, request):
            script = f"exec 3<>/dev/tcp/127.0.0.1/{port}; cat >&3; read -rt 10 -N 200 <&3; printf %q $REPLY"
            return kubectl(*inside, "bash", "-c", script, stdin=request)

        get_request = "GET {} HTTP/1.0\r\nHost: localhost\r\n\r\n".format
        self.assertIn("HTTP/1.1200", until("metrics", lambda: answer(9653, get_request("/metrics"))))
        self.assertNotIn("HTTP", answer(9654, get_request("/data/topology")))
        for port in (6641, 6642):
            self.assertNotIn("id", answer(port, json.dumps({"id": 1, "method": "list_dbs", "params": []})))
        with self.assertRaisesRegex(Failed, "if it expects TLS"):
            kubectl(*inside, "/opt/heddle/bin/heddlectl", "list", "Chassis")
        self.assertIn("n1", heddlectl("list", "Chassis"))

    def test_a_machine_without_a_certificate_gets_nothing(self):
        context = ssl.create_default_context()
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        for port in (6640, 6653, 6646):
            with socket.create_connection((N1.addresses[0], port), PATIENCE) as connection:
                try:
                    received = context.wrap_socket(connection).recv(1)
                except (ssl.SSLError, ConnectionError):
                    received = b""
                self.assertEqual(b"", received, port)

    def test_nodes_connect_with_tls(self):
        for node in ("n1", "n2"):
            self.assertEqual("ssl:192.0.2.11:6653", on(node, "ovs-vsctl get-controller br-int").strip())
            self.assertEqual({"ssl:192.0.2.11:6640"}, set(on(node, "ovs-vsctl get-manager").split()))

    def test_a_node_gets_only_its_own_certificate(self):
        own = self.request("n2", token_of_pod_on("n2"))
        certificate = base64.b64decode(until("certificate", lambda: get(own)["status"].get("certificate"))).decode()
        purposes = run("openssl", "x509", "-noout", "-subject", "-purpose", "-nameopt", "compat", stdin=certificate)
        for line in ("subject=/CN=n2", "SSL client : Yes", "SSL server : No"):
            self.assertIn(line, purposes.splitlines())
        unbound = api("POST", f"{SYSTEM}/serviceaccounts/heddle-node/token", {"spec": {}})["status"]["token"]
        for name, token in (("n1", token_of_pod_on("n2")), ("controller_n1", token_of_pod_on("n1")), ("n1", unbound)):
            other = self.request(name, token)
            conditions = until("decision", lambda: get(other)["status"].get("conditions"))
            self.assertEqual(["Denied"], [condition["type"] for condition in conditions], name)

    def test_service_accounts_have_few_rights(self):
        def may(account, verb, resource, name="", namespace="heddle-system"):
            attributes = {"verb": verb, "resource": resource, "name": name, "namespace": namespace}
            spec = {"user": f"system:serviceaccount:heddle-system:{account}", "resourceAttributes": attributes}
            return api("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", {"spec": spec})["status"][
                "allowed"
            ]

        self.assertTrue(may("heddle-controller", "get", "secrets", "heddle-authority"))
        self.assertFalse(may("heddle-controller", "get", "secrets", "other", "kube-system"))
        self.assertFalse(may("heddle-controller", "patch", "nodes", "n1", ""))
        self.assertFalse(may("heddle-node", "get", "secrets", "heddle-authority"))
        self.assertFalse(may("heddle-node", "patch", "configmaps", "heddle-controllers"))
        self.assertFalse(may("heddle-node", "list", "pods"))

    def request(self, name, token):
        """Requests a certificate as heddle-bootstrap does, and returns the request's path."""
        key = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "-")
        text = run("openssl", "req", "-new", *key, "-subj", f"/CN={name}")
        request = base64.b64encode(text[text.index("-----BEGIN CERTIFICATE REQUEST") :].encode()).decode()
        spec = {"request": request, "signerName": "k8s.heddle.io/node", "usages": ["digital signature", "client auth"]}
        return create(self, REQUESTS, {"metadata": {"generateName": "check-"}, "spec": spec}, token=token)[0]


def token_of_pod_on(node):
    pod = system_pod("node", node)["metadata"]
    spec = {"boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": pod["name"], "uid": pod["uid"]}}
    return api("POST", f"{SYSTEM}/serviceaccounts/heddle-node/token", {"spec": spec})["status"]["token"]
