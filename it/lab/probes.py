"""Traffic from the VMs of the lab that LAB_PREFIX names, all sent by one process.

Times are those of the monotonic clock.
"""
import asyncio
import contextlib
import ctypes
import itertools
import os
import socket
import struct
import sys
import time

PORT = 7000
BLOCKED_PORT = 7001
CLONE_NEWNET = 0x40000000
ICMPV6 = 58

libc = ctypes.CDLL(None, use_errno=True)
identifiers = itertools.count(1)
tasks = []


def spawn(coroutine):
    tasks.append(asyncio.ensure_future(coroutine))


def open_socket(vm, ip, kind, protocol=0):
    """A socket stays in the namespace in which it was created.

    The VM is one of the lab, or the path of a network namespace.
    """
    path = vm if "/" in vm else f"/run/netns/{os.environ['LAB_PREFIX']}-{vm}"
    with open(path) as namespace:
        if libc.setns(namespace.fileno(), CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), f"cannot enter {vm}")
    made = socket.socket(
        socket.AF_INET6 if ":" in ip else socket.AF_INET, kind, protocol
    )
    made.setblocking(False)
    return made


def checksum(data):
    total = sum(struct.unpack(f"!{len(data) // 2}H", data))
    total = (total & 0xFFFF) + (total >> 16)
    return ~(total + (total >> 16)) & 0xFFFF


class Ping:
    """Echo requests. Those from the number `first` on count."""

    def __init__(self, vm, ip, seconds):
        self.ip, self.seconds = ip, seconds
        self.ipv6 = ":" in ip
        self.socket = open_socket(vm, ip, socket.SOCK_RAW, ICMPV6 if self.ipv6 else 1)
        self.identifier = next(identifiers)
        self.sent = []
        self.answered = set()

    async def start(self):
        asyncio.get_running_loop().add_reader(self.socket, self.receive)
        spawn(self.send())
        for _ in range(250):
            await asyncio.sleep(self.seconds)
            if self.answered:
                # Earlier requests have found the next hops.
                self.first = len(self.sent)
                return
        raise OSError("no reply")

    async def send(self):
        while True:
            kind, number = 128 if self.ipv6 else 8, len(self.sent)
            rest = struct.pack("!HHI", self.identifier, number & 0xFFFF, number)
            total = checksum(bytes([kind, 0]) + rest)
            self.sent.append(time.monotonic())
            try:
                packet = struct.pack("!BBH", kind, 0, total) + rest
                self.socket.sendto(packet, (self.ip, 0))
            except OSError:
                pass  # It counts as lost.
            await asyncio.sleep(self.seconds)

    def receive(self):
        """Reads all waiting packets.

        The socket gets all ICMP of its VM. On a busy machine, that is more than one
        packet for each round of the event loop.
        """
        with contextlib.suppress(BlockingIOError):
            while True:
                self.record(self.socket.recv(2000)[0 if self.ipv6 else 20 :])

    def record(self, packet):
        if len(packet) == 12:
            kind, _, _, identifier, _, number = struct.unpack("!BBHHHI", packet)
            if kind == (129 if self.ipv6 else 0) and identifier == self.identifier:
                self.answered.add(number)


class Stream:
    """A TCP connection. In an "echo" both ends speak, in a "download" the server."""

    def __init__(self, kind, vm, ip, seconds):
        self.kind, self.ip, self.seconds = kind, ip, seconds
        self.socket = open_socket(vm, ip, socket.SOCK_STREAM)
        self.heard = []
        self.ended = None

    async def start(self):
        loop = asyncio.get_running_loop()
        await asyncio.wait_for(loop.sock_connect(self.socket, (self.ip, PORT)), 10)
        await loop.sock_sendall(self.socket, self.kind[0].encode())
        self.heard.append(time.monotonic())
        spawn(self.run(loop))

    async def run(self, loop):
        try:
            while await loop.sock_recv(self.socket, 9999):
                self.heard.append(time.monotonic())
                if self.kind == "echo":
                    await asyncio.sleep(self.seconds)
                    await loop.sock_sendall(self.socket, b"x")
        except OSError:
            pass
        self.ended = time.monotonic()


async def serve(vm, seconds):
    """Answers streams at both ports."""

    async def answer(reader, writer):
        try:
            kind = await reader.read(1)
            while kind:
                writer.write(b"x" * (1000 if kind == b"d" else 1))
                await writer.drain()
                if kind == b"d":
                    await asyncio.sleep(seconds)
                else:
                    kind = await reader.read(1)
        except OSError:
            pass  # The client reports it.
        writer.close()

    for port in PORT, BLOCKED_PORT:
        listener = open_socket(vm, "::", socket.SOCK_STREAM)
        listener.bind(("::", port))
        tasks.append(await asyncio.start_server(answer, sock=listener))


async def blocked(vm, ip):
    """Fails if a connection to the second port is answered."""
    with open_socket(vm, ip, socket.SOCK_STREAM) as client:
        connected = asyncio.get_running_loop().sock_connect(client, (ip, BLOCKED_PORT))
        try:
            await asyncio.wait_for(connected, 0.3)
        except asyncio.TimeoutError:
            return
    raise OSError("the ACLs let the connection pass")


class Discover:
    """DHCPDISCOVER (RFC 2131), and the offer of an address."""

    target = ("255.255.255.255", 67)

    def __init__(self, vm, mac, ip):
        self.ip = ip
        self.request = struct.pack("!BBBBI20x", 1, 1, 6, 0, os.getpid())
        self.request += bytes.fromhex(mac.replace(":", "")).ljust(208, b"\0")
        self.request += bytes([99, 130, 83, 99, 53, 1, 1, 255]).ljust(64, b"\0")
        self.socket = open_socket(vm, ip, socket.SOCK_DGRAM)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
        self.socket.bind(("0.0.0.0", 68))

    def is_answer(self, reply):
        return reply[16:20] == socket.inet_aton(self.ip)


async def obey(perform):
    """Performs one command per line of input, and answers "ok" or with the fault."""
    commands = asyncio.StreamReader()
    protocol = asyncio.StreamReaderProtocol(commands)
    await asyncio.get_running_loop().connect_read_pipe(lambda: protocol, sys.stdin)
    while line := await commands.readline():
        try:
            await perform(*line.decode().split())
            print("ok", flush=True)
        except (OSError, asyncio.TimeoutError) as fault:
            print(str(fault) or "no answer", flush=True)
    os._exit(0)
