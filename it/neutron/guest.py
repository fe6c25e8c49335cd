"""DHCP and metadata of a VM that boots, for the scripts beside this file."""
import re
import subprocess

from cloud import LAB

METADATA = "203.0.113.254"  # stands for the usual address; see services.sh
# Applies what the client was told, and prints it.
CLIENT = """
[ "$1" = bound ] || exit 0
ip address replace "$ip/$mask" dev "$interface"
ip link set "$interface" mtu "$mtu"
set -- $staticroutes
while [ $# -gt 1 ]; do
  if [ "$2" = 0.0.0.0 ]; then ip route replace "$1" dev "$interface"; else ip route replace "$1" via "$2"; fi
  shift 2
done
echo "address=$ip mtu=$mtu dns=$dns routes=$staticroutes"
"""


# Tells each VM its own ID, which the agent has found by the VM's address.
NOVA = """
import http.server, sys
class Nova(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = f"{self.path} of {self.headers['X-Instance-ID']}".encode()
        self.send_response(200)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
server = http.server.ThreadingHTTPServer(("127.0.0.1", 8775), Nova)
print("listens", flush=True)
server.serve_forever()
"""


def execute(vm, *command):
    return subprocess.run([LAB, "exec", vm, *command], text=True, stdout=subprocess.PIPE).stdout


def boot(vm):
    """What the VM is told by DHCP."""
    client = ["busybox", "udhcpc", "-f", "-q", "-n", "-t", "10", "-i", "eth0", "-O", "mtu", "-O", "staticroutes"]
    steps = f"f=$(mktemp) && cat >$f && chmod +x $f && {' '.join(client)} -s $f 2>/dev/null; rm $f"
    command = [LAB, "exec", vm, "sh", "-c", steps]
    said = subprocess.run(command, input="#!/bin/sh" + CLIENT, text=True, stdout=subprocess.PIPE).stdout
    return dict(re.findall(r"(\w+)=([^=]*?)(?= \w+=|$)", said, re.MULTILINE))


def reads_metadata(vm):
    url = f"http://{METADATA}/latest/meta-data/instance-id"
    return execute(vm, "curl", "-s", "-m", "5", url).strip() == f"/latest/meta-data/instance-id of {vm}"
