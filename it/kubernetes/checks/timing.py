"""A pod that is created again and again: each one works at once, and has new addresses. Prints the times."""

import statistics
import subprocess
import threading
import time
import unittest

from cluster import ALL, HERE, PATIENCE, get, until
from traffic import direct, faults
from workloads import own_pod, pods


class Timing(unittest.TestCase):
    def test_recreated_pod(self):
        (peer,) = pods("a1")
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
        changes = []  # (time, line)
        monitor = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        reader = threading.Thread(target=lambda: changes.extend((time.monotonic(), line) for line in monitor.stdout))
        reader.start()
        self.addCleanup(monitor.stdout.close)
        self.addCleanup(reader.join, PATIENCE)
        self.addCleanup(monitor.wait)
        self.addCleanup(subprocess.run, ["sh", "-c", f"kill $(pgrep --parent {monitor.pid})"])
        until("first rows of the monitor", lambda: changes)

        used, total, own = [], [], []
        for _ in range(9 if ALL else 3):
            start = time.monotonic()
            pod = own_pod(self, "again", "n2").await_running()
            uid = get(pod.path)["metadata"]["uid"]
            self.assertEqual([], faults(direct(peer, pod) + direct(pod, peer), timeout=20), "the first connections")
            until("report of the monitor", lambda: any(uid in line and "ovn-installed=" in line for _, line in changes))
            mine = [(when, line) for when, line in changes if uid in line]
            installed = next(when for when, line in mine if "ovn-installed=" in line)
            total.append(installed - start)
            own.append(installed - mine[0][0])
            used += pod.addresses
            pod.remove()
        self.assertEqual(sorted(set(used)), sorted(used), "addresses are used again")
        print(
            f"BENCH one pod, from the API server until its port is installed: {1000 * statistics.median(total):.0f} ms;"
            f" from the plugin's interface: {1000 * statistics.median(own):.0f} ms (medians of {len(total)})"
        )
