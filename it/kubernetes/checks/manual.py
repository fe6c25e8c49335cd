"""The how-tos for Kubernetes work as they are printed. Only with ALL=1."""

import re
import unittest

from cluster import CONTROL, HERE, create, delete, get, run, system_pod, until
from traffic import OUT, Case, expect
from workloads import start_pod

BLOCK = re.compile(r"^```sh\n(.*?)^```\n(?:```text\n(.*?)\n```\n)?", re.MULTILINE | re.DOTALL)


def shell(commands):
    controller = system_pod("controller", CONTROL)["metadata"]["name"]
    programs = f"""
        kubectl() {{ "{HERE}/kubectl" "$@"; }}
        heddlectl() {{ kubectl -n heddle-system exec {controller} -- /opt/heddle/bin/heddlectl "$@"; }}
    """
    return run("bash", "-ec", programs + commands)


def await_output(commands, excerpt):
    """An ellipsis stands for any text, and the number of spaces does not matter."""
    pattern = " +".join(re.escape(word).replace("…", ".*") for word in excerpt.split())
    until(f"output {excerpt!r}", lambda: re.search(pattern, shell(commands)))


def follow(page):
    for commands, excerpt in BLOCK.findall((HERE.parent.parent / "docs/how-to" / page).read_text()):
        if excerpt:
            await_output(commands, excerpt)
        else:
            shell(commands)


def web_pod(test, namespace):
    until("service account", lambda: get(f"/api/v1/namespaces/{namespace}/serviceaccounts/default"))
    pod = start_pod("web", "n2", namespace, {"app": "web"})
    test.addCleanup(pod.remove)
    return pod.await_running()


class HowTos(unittest.TestCase):
    def test_external_and_egress_addresses(self):
        create(self, "/api/v1/namespaces", {"metadata": {"name": "shop"}})
        web = web_pod(self, "shop")

        self.addCleanup(delete, "/apis/k8s.heddle.io/v1alpha1/addresspools/lan")
        self.addCleanup(delete, "/api/v1/namespaces/shop/services/web")
        follow("expose-service.md")
        expect([Case(OUT, "tcp", "192.0.2.50", 80, {"web"})])

        self.addCleanup(delete, "/apis/k8s.heddle.io/v1alpha1/egressaddresses/web")
        follow("egress-ip.md")
        expect([Case(web, "tcp", OUT.addresses[0], 8080, {"out"}, "192.0.2.60")])

    def test_tenant_network(self):
        self.addCleanup(delete, "/api/v1/namespaces/acme")
        self.addCleanup(delete, "/apis/k8s.ovn.org/v1/namespaces/acme/userdefinednetworks/net")
        follow("tenant-network.md")
        web = web_pod(self, "acme")
        self.assertIn('"10.0.', get(web.path)["metadata"]["annotations"]["k8s.heddle.io/interfaces"])
        expect([Case(web, "tcp", OUT.addresses[0], 8080, {"out"})])
