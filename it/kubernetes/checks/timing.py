"""Pods that are created again and again, or many at once: each one works at once. Prints the times."""

import statistics
import subprocess
import threading
import time
import unittest

from cluster import ALL, HERE, PATIENCE, api, get, until
from traffic import direct, faults
from workloads import own_pod, pods


class Timing(unittest.TestCase):
    def setUp(self):
        (self.peer,) = pods("a1")
        command = [
            HERE / "cluster",
            "exec",
            "n2",
            "ovsdb-client",
            "monitor",
            "--format=csv",
            "Interface",
            "external_ids",
        ]
        self.changes = changes = []  # (time, line)
        monitor = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        reader = threading.Thread(target=lambda: changes.extend((time.monotonic(), line) for line in monitor.stdout))
        reader.start()
        self.addCleanup(monitor.stdout.close)
        self.addCleanup(reader.join, PATIENCE)
        self.addCleanup(monitor.wait)
        self.addCleanup(subprocess.run, ["sh", "-c", f"kill $(pgrep --parent {monitor.pid})"])
        until("first rows of the monitor", lambda: changes)

    def times(self, pod):
        """Returns when the pod's interface appeared, and when its port was installed."""
        uid = get(pod.path)["metadata"]["uid"]
        installed = until(
            "report of the monitor", lambda: [t for t, line in self.changes if uid in line and "ovn-installed=" in line]
        )
        return next(when for when, line in self.changes if uid in line), installed[0]

    def test_recreated_pod(self):
        peer = self.peer
        used, total, own = [], [], []
        for _ in range(9 if ALL else 3):
            start = time.monotonic()
            pod = own_pod(self, "again", "n2").await_running()
            self.assertEqual([], faults(direct(peer, pod) + direct(pod, peer), timeout=20), "the first connections")
            appeared, installed = self.times(pod)
            total.append(installed - start)
            own.append(installed - appeared)
            used += pod.addresses
            pod.remove()
        self.assertEqual(sorted(set(used)), sorted(used), "addresses are used again")
        print(
            f"BENCH one pod, from the API server until its port is installed: {1000 * statistics.median(total):.0f} ms;"
            f" from the plugin's interface: {1000 * statistics.median(own):.0f} ms (medians of {len(total)})"
        )

    @unittest.skipUnless(ALL, "only with ALL=1")
    def test_the_pods_of_a_full_node_start_at_once(self):
        """110 is the kubelet's default limit."""
        selected = "/api/v1/namespaces/red/pods?labelSelector=app=crowd"
        start = time.monotonic()
        crowd = [own_pod(self, f"crowd-{n}", "n2", labels={"app": "crowd"}, resources={}) for n in range(110)]
        self.addCleanup(until, "end of the pods", lambda: not get(selected)["items"], pause=2)
        self.addCleanup(api, "DELETE", selected)
        for pod in crowd:
            pod.await_running()
        running = time.monotonic() - start
        for pod in crowd:
            self.assertEqual([], faults(direct(self.peer, pod), timeout=20))
        times = [self.times(pod) for pod in crowd]
        own = [installed - appeared for appeared, installed in times]
        print(
            f"BENCH {len(crowd)} pods on one node: all ports installed after {max(t for _, t in times) - start:.1f} s,"
            f" all pods running after {running:.1f} s; from the plugin's interface:"
            f" median {1000 * statistics.median(own):.0f} ms, at most {1000 * max(own):.0f} ms"
        )
