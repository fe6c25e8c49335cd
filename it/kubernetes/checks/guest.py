"""A guest in QEMU, in pods with KubeVirt's marks. This module does KubeVirt's part, as for its binding l2bridge."""

import functools
import ipaddress
import itertools
import json
import socket
import threading

from cluster import HERE, PATIENCE, STATE, api, on, run, until
from traffic import Peer, unix_address
from workloads import own_pod

_NUMBERS = itertools.count()
_PREPARE = """
ip address flush dev {link}; sysctl -qw net.ipv6.conf.all.disable_ipv6=1; ip link set {link} address 02:00:00:00:00:fe
ip link add k6t up type bridge mcast_snooping 0; ip tuntap add tap0 mode tap
ip link set tap0 master k6t up; ip link set {link} master k6t; bridge link set dev {link} learning off
"""
_QEMU = """cd /run/cluster/probes
qemu-system-x86_64 -daemonize -pidfile {name}.pid -nodefaults -no-reboot -display none \\
-M pc,accel=tcg -cpu qemu64,+rdrand -m 192 -kernel ../guest/vmlinuz -initrd ../guest/initrd \\
-append "console=ttyS0 loglevel=0 panic=-1 no_timer_check nosoftlockup tsc=reliable mitigations=off" \\
-serial unix:{name}.console,server,nowait -qmp unix:{name}.qmp,server,nowait \\
-netdev tap,id=n,ifname=tap0,script=no,downscript=no,vnet_hdr=off \\
-device virtio-net-pci,romfile=,netdev=n,mac={address},host_mtu={mtu} {more}
[ ! -e /proc/self/autogroup ] || echo -6 >/proc/$(cat {name}.pid)/autogroup  # as much time as a node has
"""


@functools.cache
def _build():
    run(HERE / "guest", STATE)


def _connect(name):
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(PATIENCE)
        connection.connect(unix_address(name))
        return connection.makefile("rw")


def _monitor(pod, command, **arguments):
    with _connect(f"{pod.name}.qmp") as qmp:
        for request in ({"execute": "qmp_capabilities"}, {"execute": command, "arguments": arguments}):
            print(json.dumps(request), file=qmp, flush=True)
            reply = next(one for one in map(json.loads, qmp) if one.keys() & {"return", "error"})
        assert "return" in reply, reply
        return reply["return"]


class Guest(Peer):
    """It gets its addresses by DHCP, and takes orders on its console."""

    def __init__(self, test, namespace, link, annotations):
        super().__init__("guest", [])
        self.test, self.namespace, self.link, self.annotations = test, namespace, link, annotations
        self.console = threading.Lock()
        _build()

    def start(self, node):
        self.pod = self._launch(node, {}, "")
        with _connect(f"{self.pod.name}.console") as console:
            lines = [next(console)]
            while not lines[-1].startswith("ready"):
                lines.append(next(console))
        leased = lines[-1].split()[1:]
        assert len(leased) == 2, "".join(lines)
        self.addresses = [str(ipaddress.ip_address(text)) for text in leased]
        self._mark({"labels": {"kubevirt.io/nodeName": node}})

    def prepare(self, node):
        """Returns the pod that is the target of a migration."""
        labels = {"kubevirt.io/migrationJobUID": str(next(_NUMBERS)), "kubevirt.io/nodeName": self.pod.node}
        return self._launch(node, labels, "-incoming unix:migration.sock")

    def migrate(self, target):
        """Returns the former pod, and QEMU's own pause in seconds."""
        source, self.pod = self.pod, target
        _monitor(source, "migrate", uri="unix:/run/cluster/probes/migration.sock")
        until("end of the migration", lambda: _monitor(source, "query-migrate")["status"] == "completed")
        return source, _monitor(source, "query-migrate")["downtime"] / 1000

    def finish(self, source):
        self._mark({"annotations": {"kubevirt.io/migration-target-ready-timestamp": "now"}})
        self._mark({"labels": {"kubevirt.io/nodeName": self.pod.node}})
        self.stop(source)

    def stop(self, pod):
        file = f"/run/cluster/probes/{pod.name}.pid"
        on(pod.node, f"if [ -e {file} ]; then kill -9 $(cat {file}); rm {file}; fi")
        pod.remove()

    def order(self, orders):
        number = next(_NUMBERS)
        self._run(f"begin {number} '{json.dumps(orders)}'")
        return lambda: json.loads(self._run(f"end {number}"))

    def _run(self, command):
        with self.console, _connect(f"{self.pod.name}.console") as console:
            print(command, file=console, flush=True)
            return console.readline()

    def _mark(self, metadata):
        api("PATCH", self.pod.path, {"metadata": metadata})

    def _launch(self, node, labels, more):
        labels = {**labels, "kubevirt.io": "virt-launcher"}
        annotations = {**self.annotations, "kubevirt.io/domain": self.name}
        name = f"launcher-{next(_NUMBERS)}"
        pod = own_pod(self.test, name, node, namespace=self.namespace, labels=labels, annotations=annotations)
        self.test.addCleanup(self.stop, pod)
        enter = f"nsenter --net --target {pod.await_running().process()}"
        (link,) = json.loads(on(node, f"{enter} ip -json link show {self.link}"))
        qemu = _QEMU.format(name=name, address=link["address"], mtu=link["mtu"], more=more)
        on(node, f"{enter} sh -ec '{_PREPARE.format(link=self.link)}{qemu}'")
        return pod
