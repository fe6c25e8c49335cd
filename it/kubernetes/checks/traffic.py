"""Machines and pods that run it/kubernetes/probe, and what their connections must do."""

import contextlib
import json
import os
import socket
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field

from cluster import EMULATED, PATIENCE, STATE

FAMILIES = (0, 1)  # indexes of lists of addresses: IPv4, IPv6
PROTOCOLS = ("tcp", "udp")
KINDS = [(family, protocol) for family in FAMILIES for protocol in PROTOCOLS]

# Outcomes of a connection, beside the name of the server that answers.
DROPPED, REFUSED = "timeout", "refused"

_SOCKETS = os.open(STATE / "probes", os.O_RDONLY)  # The folder's path may be too long for a socket.


def unix_address(name):
    return f"/proc/self/fd/{_SOCKETS}/{name}"


@dataclass
class Peer:
    name: str
    addresses: list
    node: str = ""

    def order(self, orders):
        """Starts connections, and returns a function that waits for their results."""
        connection = socket.socket(socket.AF_INET if self.node in EMULATED else socket.AF_UNIX)
        connection.settimeout(PATIENCE)
        try:
            if self.node in EMULATED:  # by the node's relay
                connection.connect((f"198.18.0.1{self.node[1]}", 23))
                connection.sendall(f"{self.name}.sock\n".encode())
                if not connection.recv(1):
                    raise ConnectionRefusedError(f"{self.name} takes no orders")
            else:
                connection.connect(unix_address(f"{self.name}.sock"))
            connection.sendall(json.dumps(orders).encode())
        except OSError:
            connection.close()
            raise

        def results():
            with connection, connection.makefile() as reply:
                connection.shutdown(socket.SHUT_WR)
                return json.load(reply)

        return results

    def ask(self, address, port, protocol="tcp", timeout=10, **more):
        """Makes one connection and returns its result."""
        return self.order([dict(protocol=protocol, address=endpoint(address, port), timeout=timeout, **more)])()[0]


def machine(name, number):
    return Peer(name, [f"192.0.2.{number}", f"2001:db8::{number}"], name)


N1, N2, N3, OUT = machine("n1", 11), machine("n2", 12), machine("n3", 13), machine("out", 100)


def endpoint(address, port):
    return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"


@dataclass
class Case:
    """Connections of one client to one address. Together they must have exactly these outcomes."""

    client: Peer
    protocol: str
    address: str
    port: int
    outcomes: set
    seen_as: str = ""  # the client's address as the server must see it
    any_of: bool = False  # one of the outcomes is enough
    times: int = 1
    more: dict = field(default_factory=dict)  # further fields of the order
    note: str = ""

    def orders(self, timeout):
        # Waiting longer would only confirm a drop, and a slow machine cannot turn one into an answer.
        timeout = min(timeout, 1) if DROPPED in self.outcomes else timeout
        order = dict(protocol=self.protocol, address=endpoint(self.address, self.port), timeout=timeout, **self.more)
        return [order] * self.times

    def fault(self, results):
        found = {result["error"] or result["server"] for result in results}
        sources = {result["client"] for result in results if not result["error"]}
        start = f"{self.client.name} to {self.protocol} {endpoint(self.address, self.port)} {self.note}"
        if not (found <= self.outcomes if self.any_of else found == self.outcomes):
            return f"{start}: {sorted(found)} instead of {sorted(self.outcomes)}"
        if self.seen_as and sources - {self.seen_as}:
            return f"{start}: seen as {sorted(sources)} instead of {self.seen_as}"


def faults(cases, timeout):
    """Tries all cases at the same time."""
    by_client = defaultdict(list)
    for case in cases:
        by_client[case.client.name].append(case)
    running = [(own, own[0].client.order([o for c in own for o in c.orders(timeout)])) for own in by_client.values()]
    found = []
    for own, wait in running:
        results = iter(wait())
        found += [case.fault([next(results) for _ in range(case.times)]) for case in own]
    return [fault for fault in found if fault]


def expect(cases):
    """Repeats all cases until they all hold in the same round."""
    cases = list(cases)
    assert cases, "there is nothing to check"
    deadline, timeout = time.monotonic() + PATIENCE, 1.5
    while found := faults(cases, timeout):
        if time.monotonic() > deadline:
            raise AssertionError(f"{len(found)} of {len(cases)} cases fail:\n" + "\n".join(found[:60]))
        timeout = min(timeout * 1.5, 8)
        time.sleep(0.3)


def direct(client, server, **options):
    """The cases of all kinds of connection to a server's own addresses."""
    return [Case(client, protocol, server.addresses[f], 8080, {server.name}, **options) for f, protocol in KINDS]


def spread(client, protocol, address, port, servers):
    """Connections reach all these servers."""
    return Case(client, protocol, address, port, servers, times=16)


@contextlib.contextmanager
def lossless(cases):
    """Keeps a connection of each case busy during the block. Each packet must be answered.

    With UDP, no node may join, and no pod may start or end on their nodes meanwhile: the userspace datapath can lose
    tunnelled packets when any route or interface of its host changes.
    """
    expect(cases)
    running = [(case, case.client.order([dict(case.orders(20)[0], action="stream")])) for case in cases]
    try:
        yield
    finally:
        with ThreadPoolExecutor(len(running)) as threads:
            results = list(threads.map(lambda entry: (entry[0], entry[1]()[0]), running))
    lost = [
        f"{case.fault([result])}; {result['answered']} of {result['sent']} answered"
        for case, result in results
        if case.fault([result]) or not 0 < result["sent"] == result["answered"]
    ]
    assert not lost, "\n".join(lost)
