"""Neutron's API and the hosts of the lab that LAB_PREFIX names, for the scripts beside this file."""
import ipaddress
import json
import os
import pathlib
import subprocess
import sys
import time
import urllib.error
import urllib.request

PATIENCE = 60  # seconds, for whatever takes its time
TRIES = 3  # for each request
LAB = pathlib.Path(__file__).parent.parent / "lab" / "lab"


class Neutron:
    def __init__(self, address):
        self.address = address

    def _ask(self, method, path, body=None):
        """The answer to a request. Neutron's server can fail on a busy machine, with OVN too."""
        for _ in range(TRIES):
            status, answer = self._answer(method, path, body)
            if status < 400:
                return answer
            if status != 500:
                break
            print(f"note  {method} {path}: {status} {answer}", flush=True)
            if (method, path) == ("POST", "ports"):
                self._delete_unbound(body["port"].get("name"))
        sys.exit(f"FAIL  {method} {path}: {status} {answer}")

    def _delete_unbound(self, name):
        """Neutron keeps a new port if it fails while it binds it."""
        for port in self.list("port"):
            if name and port["name"] == name:
                self.delete("port", port)

    def _answer(self, method, path, body):
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"{self.address}/v2.0/{path}", data, method=method)
        request.add_header("Content-Type", "application/json")
        # The scripts also act as Nova, and Neutron 26 lets only a service write a port's binding:profile.
        request.add_header("X-Roles", "admin,service")
        try:
            with urllib.request.urlopen(request, timeout=PATIENCE) as answer:
                return answer.status, json.loads(answer.read() or b"{}")
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()

    @staticmethod
    def _all(kind):
        return kind.replace("_", "-") + "s"

    def create(self, kind, **values):
        return self._ask("POST", self._all(kind), {kind: values})[kind]

    def update(self, kind, row, **values):
        return self._ask("PUT", f"{self._all(kind)}/{row['id']}", {kind: values})[kind]

    def get(self, kind, row):
        return self._ask("GET", f"{self._all(kind)}/{row['id']}")[kind]

    def list(self, kind):
        return self._ask("GET", self._all(kind))[kind + "s"]

    def delete(self, kind, row):
        self._ask("DELETE", f"{self._all(kind)}/{row['id']}")

    def interface(self, router, action, subnet):
        self._ask("PUT", f"routers/{router['id']}/{action}_router_interface", {"subnet_id": subnet["id"]})


def lab(*command):
    return subprocess.run([LAB, *command], check=True, text=True, stdout=subprocess.PIPE).stdout


def check(what, is_so):
    """Waits until is_so() is true."""
    start = time.monotonic()
    while not is_so():
        if time.monotonic() > start + PATIENCE:
            sys.exit(f"FAIL  not within {PATIENCE} s: {what}")
        time.sleep(0.2)
    print(f"ok    {what} ({time.monotonic() - start:.1f} s)", flush=True)


def check_healthy():
    """Waits until Heddle reports no problem. With OVN in its place, there is nothing to ask."""
    if "HEDDLECTL" not in os.environ:
        return
    seen = []

    def healthy():
        found = subprocess.check_output([os.environ["HEDDLECTL"], "problems", "--json"], text=True).splitlines()
        for problem in found:
            if problem not in seen:
                seen.append(problem)
                print(f"note  {problem}", flush=True)
        return not found

    check("Heddle reports no problem", healthy)


def pings(vm, address):
    ping = [LAB, "exec", vm, "ping", "-n", "-c", "3", "-i", "0.2", "-W", "1", address]
    return subprocess.run(ping, stdout=subprocess.DEVNULL).returncode == 0


# Answers each line with the same line, but "address" with the client's address, until its own input ends.
ECHO = """
import socketserver, sys, threading
class Echo(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            self.wfile.write(line if line != b"address\\n" else (self.client_address[0] + "\\n").encode())
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer.daemon_threads = True
server = socketserver.ThreadingTCPServer(("", 22), Echo)
threading.Thread(target=server.serve_forever, daemon=True).start()
print("listens", flush=True)
sys.stdin.read()
"""

# Sends each line of its input by one TCP connection, and prints what comes back within a second.
SESSION = """
import socket, sys
connection = socket.create_connection((sys.argv[1], 22), 1)
for line in sys.stdin:
    connection.sendall(line.encode())
    try:
        print(connection.recv(100).decode().strip(), flush=True)
    except TimeoutError:
        print("nothing", flush=True)
"""


def script(vm, text, *arguments):
    command = [LAB, "exec", vm, "python3", "-c", text, *arguments]
    quiet = subprocess.DEVNULL
    return subprocess.Popen(command, text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=quiet)


def says(session, line):
    """What a script prints after it has read a line; empty if it has ended."""
    try:
        print(line, file=session.stdin, flush=True)
    except BrokenPipeError:
        return ""
    return session.stdout.readline().strip()


def connects(vm, address):
    with script(vm, SESSION, address) as session:
        return says(session, "hello") == "hello"


def network(neutron, name, cidr, **more):
    """A network with its subnet."""
    row = neutron.create("network", name=name)
    return row, neutron.create("subnet", network_id=row["id"], ip_version=4, cidr=cidr, **more)


def address(port, version=4):
    own = (one["ip_address"] for one in port["fixed_ips"])
    return next(ip for ip in own if ipaddress.ip_address(ip).version == version)


def plug_in(vm, host, port, *subnets):
    length = {subnet["id"]: subnet["cidr"].partition("/")[2] for subnet in subnets}
    own = ",".join(f"{one['ip_address']}/{length[one['subnet_id']]}" for one in port["fixed_ips"])
    gateways = (word for subnet in subnets for word in ("--gateway", subnet["gateway_ip"]))
    lab("vm", vm, host, port["id"], port["mac_address"], own, *gateways)
