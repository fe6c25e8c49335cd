"""Decides connections as the API references of NetworkPolicy and ClusterNetworkPolicy (v1alpha2) describe it.

It works on the objects as JSON, and shares nothing with Heddle.
"""

from dataclasses import dataclass
from ipaddress import ip_address, ip_network


@dataclass
class End:
    """One end of a connection. Machines have no namespace, and only nodes have node_labels."""

    address: str
    namespace: str = None
    namespace_labels: dict = None
    labels: dict = None
    named_ports: dict = None  # (protocol, number) by name
    node_labels: dict = None
    other_addresses: list = ()  # which it may have instead; an ipBlock must contain them all


@dataclass
class Connection:
    source: End
    destination: End
    protocol: str  # in lower case
    port: int

    def has_named_port(self, name):
        return (self.destination.named_ports or {}).get(name) == (self.protocol, self.port)


def allows(policies, cluster_policies, connection):
    """The source's egress and the destination's ingress must both allow a connection."""
    sides = (
        ("egress", connection.source, connection.destination),
        ("ingress", connection.destination, connection.source),
    )
    for direction, own, peer in sides:
        if own.namespace:
            verdict = (
                tier_verdict(cluster_policies, "Admin", direction, own, peer, connection)
                or policy_verdict(policies, direction, own, peer, connection)
                or tier_verdict(cluster_policies, "Baseline", direction, own, peer, connection)
            )
            if verdict == "Deny":
                return False
    return True


def selects(selector, labels):
    if labels is None or any(labels.get(key) != value for key, value in selector.get("matchLabels", {}).items()):
        return False
    for term in selector.get("matchExpressions", []):
        found = labels.get(term["key"]) in term["values"] if "values" in term else term["key"] in labels
        if found != (term["operator"] in ("In", "Exists")):
            return False
    return True


def within(end, network):
    return ip_address(end.address) in ip_network(network)


def peers_of(rule, direction):
    return rule.get("from" if direction == "ingress" else "to")


def policy_verdict(policies, direction, own, peer, connection):
    """A pod that policies select for a direction accepts only what one of their rules allows."""
    isolating = [
        policy["spec"]
        for policy in policies
        if policy["metadata"]["namespace"] == own.namespace
        and direction.capitalize() in policy["spec"]["policyTypes"]
        and selects(policy["spec"]["podSelector"], own.labels)
    ]
    for rule in (rule for spec in isolating for rule in spec.get(direction, [])):
        peers, ports = peers_of(rule, direction), rule.get("ports")
        if not peers or any(policy_peer(entry, own.namespace, peer) for entry in peers):
            if not ports or any(policy_port(entry, connection) for entry in ports):
                return "Accept"
    return "Deny" if isolating else None


def policy_peer(entry, namespace, peer):
    if block := entry.get("ipBlock"):
        return all(
            within(end, block["cidr"]) and not any(within(end, hole) for hole in block.get("except", []))
            for end in (peer, *map(End, peer.other_addresses))
        )
    if "namespaceSelector" in entry:
        in_namespace = selects(entry["namespaceSelector"], peer.namespace_labels)
    else:
        in_namespace = peer.namespace == namespace
    return in_namespace and selects(entry.get("podSelector", {}), peer.labels)


def policy_port(entry, connection):
    port = entry.get("port")
    if entry.get("protocol", "TCP").lower() != connection.protocol:
        return False
    if isinstance(port, str):
        return connection.has_named_port(port)
    return port is None or port <= connection.port <= entry.get("endPort", port)


def tier_verdict(cluster_policies, tier, direction, own, peer, connection):
    """The first rule that matches decides, by the policy's priority and then in the order of its rules."""
    specs = sorted((p["spec"] for p in cluster_policies if p["spec"]["tier"] == tier), key=lambda s: s["priority"])
    for rule in (rule for spec in specs if cluster_peer(spec["subject"], own) for rule in spec.get(direction, [])):
        if any(cluster_peer(entry, peer) for entry in peers_of(rule, direction)):
            if "protocols" not in rule or any(cluster_port(entry, connection) for entry in rule["protocols"]):
                return None if rule["action"] == "Pass" else rule["action"]


def cluster_peer(entry, end):
    ((kind, value),) = entry.items()
    if kind == "namespaces":
        return selects(value, end.namespace_labels)
    if kind == "pods":
        return selects(value["namespaceSelector"], end.namespace_labels) and selects(value["podSelector"], end.labels)
    if kind == "nodes":
        return selects(value, end.node_labels)
    return any(within(end, network) for network in value)


def cluster_port(entry, connection):
    ((kind, value),) = entry.items()
    if kind == "destinationNamedPort":
        return connection.has_named_port(value)
    port = value["destinationPort"]
    first, last = (port["number"],) * 2 if "number" in port else (port["range"]["start"], port["range"]["end"])
    return kind == connection.protocol and first <= connection.port <= last
