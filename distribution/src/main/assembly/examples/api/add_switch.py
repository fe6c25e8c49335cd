"""python3 add_switch.py URL FOLDER: adds a switch, and lists all switches. FOLDER has the client's certificate."""

import json
import ssl
import sys
from typing import Any
from urllib.error import HTTPError
from urllib.request import urlopen

url, folder = sys.argv[1:]
tls = ssl.create_default_context(cafile=f"{folder}/ca.pem")
tls.load_cert_chain(f"{folder}/certificate.pem", f"{folder}/key.pem")


def call(method: str, request: dict[str, Any]) -> Any:
    try:
        with urlopen(f"{url}/v1/Northbound/{method}", json.dumps(request).encode(), timeout=60, context=tls) as reply:
            return json.load(reply)
    except HTTPError as refusal:
        sys.exit(refusal.read().decode())


switch = {"@type": "type.googleapis.com/heddle.v1.LogicalSwitch", "name": "from-python"}
call("Commit", {"operations": [{"put": {"row": switch}}]})

token = ""
while token is not None:
    page = call("List", {"kind": "LogicalSwitch", "page_token": token})
    for found in page.get("rows", []):
        print(found["row"].get("name", found["uuid"]))
    token = page.get("next_page_token")
