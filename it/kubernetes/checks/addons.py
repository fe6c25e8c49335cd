"""CoreDNS and an admission webhook, in pods on the emulated nodes (KERNEL=1)."""

import base64
import unittest

from cluster import API_ADDRESS, Refused, api, create, run, until
from policies import namespaced
from traffic import N1, Case, expect
from workloads import own_pod, pods, service

WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"


def admission(name):
    """Returns the API server's verdict about a ConfigMap that needs several full packets."""
    body = {"metadata": {"name": name, "labels": {"checked": "yes"}}, "data": {"text": "x" * 20_000}}
    try:
        api("POST", "/api/v1/namespaces/red/configmaps?dryRun=All", body)
        return "admitted"
    except Refused as refusal:
        return str(refusal)


class Addons(unittest.TestCase):
    def test_coredns(self):
        service(self, "named", {"name": "a1"})
        service(self, "headless", {"name": "a2"}, clusterIP="None")
        b1, b2 = pods("b1 b2")
        cases = [Case(b1, "tcp", "named", 80, {"a1"}), Case(b2, "tcp", "named.red", 80, {"a1"})]
        for client in (b1, b2, N1):
            for protocol, resolver in (("tcp4", "10.96.0.10:53"), ("tcp6", "[fd00:96::10]:53")):
                name = "headless.red.svc.cluster.local."
                cases.append(Case(client, protocol, name, 8080, {"a2"}, more={"resolver": resolver}))
        expect(cases)

    def test_admission_webhook(self):
        """The API server calls it by its service. Under a default deny, an ipBlock of the API server admits that."""
        key = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "-")
        text = run("openssl", "req", "-x509", *key, "-subj", "/CN=hook", "-addext", "subjectAltName=DNS:hook.red.svc")
        own_pod(self, "hook", "n1", env=[{"name": "WEBHOOK", "value": text}]).await_running()
        service(self, "hook", {"name": "hook"}, port=8443)
        authority = base64.b64encode(text[text.index("-----BEGIN CERTIFICATE") :].encode()).decode()
        hook = {
            "name": "hook.example.com",
            "clientConfig": {"service": {"namespace": "red", "name": "hook", "port": 80}, "caBundle": authority},
            "rules": [
                {"operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"]}
            ],
            "objectSelector": {"matchLabels": {"checked": "yes"}},
            "admissionReviewVersions": ["v1"],
            "sideEffects": "None",
        }
        create(self, WEBHOOKS, {"metadata": {"name": "hook"}, "webhooks": [hook]})
        until("refusal by the webhook", lambda: "denied the request" in admission("refused"))
        self.assertEqual("admitted", admission("other"))
        spec = {"podSelector": {"matchLabels": {"name": "hook"}}, "policyTypes": ["Ingress"]}
        path, _ = create(self, namespaced("red"), {"metadata": {"name": "hook"}, "spec": spec})
        until("blocked webhook", lambda: "failed calling webhook" in admission("other"))
        api("PATCH", path, {"spec": {"ingress": [{"from": [{"ipBlock": {"cidr": f"{API_ADDRESS}/32"}}]}]}})
        until("admitted API server", lambda: "denied the request" in admission("refused"))
