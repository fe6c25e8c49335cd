"""The API server, the nodes and Heddle's controller. The checks run on the machine `out`."""

import http.client
import json
import os
import ssl
import subprocess
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent.parent
STATE = Path(os.environ["STATE"])
NAMESPACES = os.environ["NAMESPACES"]  # begins the paths of the machines' network namespaces
PATIENCE = int(os.environ.get("PATIENCE") or 420)  # seconds; a busy machine needs minutes to start a controller
ALL = os.environ.get("ALL", "") not in ("", "0")
EMULATED = ("n1", "n2") if (STATE / "emulated").exists() else ()  # The control plane is then on n3.
CONTROL = "n3" if EMULATED else "n1"
API_ADDRESS = f"192.0.2.1{CONTROL[1]}"
SYSTEM = "/api/v1/namespaces/heddle-system"

_TLS = ssl.create_default_context(cafile=STATE / "cert.pem")
_ADMIN = (STATE / "tokens").read_text().split(",")[0]


class Refused(Exception):
    """The API server has refused a request."""


def api(method, path, body=None, token=_ADMIN, absent_ok=False):
    """Returns the reply, or None with absent_ok if there is no such object. PATCH takes a merge patch."""
    kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
    connection = http.client.HTTPSConnection(API_ADDRESS, 6443, context=_TLS, timeout=60)
    try:
        headers = {"Authorization": f"Bearer {token}", "Content-Type": kind}
        connection.request(method, path, None if body is None else json.dumps(body), headers)
        reply = connection.getresponse()
        text = reply.read()
    finally:
        connection.close()
    if reply.status == 404 and absent_ok:
        return None
    if reply.status >= 300:
        raise Refused(f"{method} {path}: {reply.status} {text.decode()}")
    return json.loads(text)


def get(path):
    return api("GET", path, absent_ok=True)


def create(test, collection, body, **options):
    """Creates an object, which is deleted after the test. Returns its path and the object."""
    created = api("POST", collection, body, **options)
    path = f"{collection}/{created['metadata']['name']}"
    test.addCleanup(delete, path)
    return path, created


def delete(path):
    api("DELETE", path, absent_ok=True)


def until(what, attempt, pause=0.3):
    """Returns the first true result of the function. An unavailable server or a failed command count as false."""
    deadline, last = time.monotonic() + PATIENCE, None
    while time.monotonic() < deadline:
        try:
            if last := attempt():
                return last
        except (OSError, Refused, http.client.HTTPException, Failed) as error:
            last = error
        time.sleep(pause)
    raise AssertionError(f"no {what} after {PATIENCE} s: {last}")


class Failed(Exception):
    """A command has failed."""


def run(*command, stdin="", check=True):
    done = subprocess.run(command, input=stdin, capture_output=True, text=True, timeout=3 * PATIENCE)
    if check and done.returncode != 0:
        raise Failed(f"{' '.join(map(str, command))}: {done.stdout}{done.stderr}")
    return done.stdout


def kubectl(*arguments, **options):
    return run(HERE / "kubectl", *arguments, **options)


def on(node, script):
    """Runs a shell script on a node."""
    return run(HERE / "cluster", "exec", node, "sh", "-ec", script)


def kill_container(node, status):
    """Kills the container with this ContainerStatus, without the API server."""
    name = status["containerID"].removeprefix("containerd://")
    on(node, f"ctr --namespace k8s.io tasks kill --all --signal KILL {name}")


def system_pod(component, node="n1"):
    """Returns the pod of one of Heddle's DaemonSets on a node."""
    query = f"labelSelector=app.kubernetes.io/component={component}&fieldSelector=spec.nodeName={node}"
    return until(f"pod of {component} on {node}", lambda: get(f"{SYSTEM}/pods?{query}")["items"])[0]


def own_files(ca, certificate, key):
    """Options with which root on a controller's node uses the controller's certificate."""
    folder = "/var/lib/heddle-kubernetes/controller"
    return f"{ca} {folder}/authority.pem {certificate} {folder}/certificate.pem {key} {folder}/key.pem"


def heddlectl(*arguments, node=CONTROL, **options):
    pod = system_pod("controller", node)["metadata"]["name"]
    return kubectl("-n", "heddle-system", "exec", "-i", pod, "--", "/opt/heddle/bin/heddlectl", *arguments, **options)


def install(*values):
    """Applies the chart with values "NAME=VALUE", and waits for its pods."""
    generate = HERE.parent.parent / "distribution/kubernetes/generate"
    kubectl("apply", "-f", "-", stdin=run(generate, *(f"--set={value}" for value in values)))
    await_rollout()


def await_rollout():
    for component in ("controller", "node", "openvswitch"):
        kubectl("-n", "heddle-system", "rollout", "status", f"--timeout={2 * PATIENCE}s", f"ds/heddle-{component}")
