"""Random labels and policies, from few values so that they often match."""

import random
from ipaddress import ip_network

KEYS, VALUES = ("role", "stage"), ("x", "y")


class Generator(random.Random):
    addresses = ()  # those that blocks contain or exclude

    def several(self, make, least, most):
        return [make() for _ in range(self.randint(least, most))]

    def labels(self):
        """None removes a label."""
        return {key: self.choice((*VALUES, *VALUES, None)) for key in KEYS}

    def selector(self):
        key, value = self.choice(KEYS), self.choice(VALUES)
        term = {"key": key, "operator": self.choice(("In", "NotIn", "Exists", "DoesNotExist"))}
        if term["operator"].endswith("In"):
            term["values"] = self.sample(VALUES, self.randint(1, 2))
        both = {"matchLabels": {self.choice(KEYS): value}, "matchExpressions": [term]}
        return self.choice(({}, {}, {"matchLabels": {key: value}}, {"matchExpressions": [term]}, both))

    def block(self):
        address = self.choice(self.addresses)
        lengths = (0, 32, 64, 128) if ":" in address else (0, 16, 24, 32)
        wide, narrow = (str(ip_network(f"{address}/{n}", strict=False)) for n in sorted(self.sample(lengths, 2)))
        return self.choice(({"cidr": wide}, {"cidr": narrow}, {"cidr": wide, "except": [narrow]}))

    def port(self):
        protocol, number = {"protocol": self.choice(("TCP", "TCP", "UDP", "SCTP"))}, self.randint(8080, 8082)
        ports = ({}, {"port": number}, {"port": number - 1, "endPort": number}, {"port": self.choice(("web", "dns"))})
        return protocol | self.choice(ports)

    def peer(self):
        pods, namespaces = {"podSelector": self.selector()}, {"namespaceSelector": self.selector()}
        return self.choice((pods, namespaces, pods | namespaces, {"ipBlock": self.block()}))

    def rule(self, peers):
        return {peers: self.several(self.peer, 0, 2), "ports": self.several(self.port, 0, 2)}

    def policy(self, name, namespace):
        spec = {
            "podSelector": self.selector(),
            "policyTypes": self.choice((["Ingress"], ["Egress"], ["Ingress", "Egress"])),
        }
        for direction, peers in (("ingress", "from"), ("egress", "to")):
            spec[direction] = self.several(lambda: self.rule(peers), 0, 3)
        return {"metadata": {"name": name, "namespace": namespace}, "spec": spec}

    def subject(self):
        pods = {"namespaceSelector": self.selector(), "podSelector": self.selector()}
        return self.choice(({"namespaces": self.selector()}, {"pods": pods}))

    def protocol(self, named):
        number = self.randint(8080, 8082)
        port = self.choice(({"number": number}, {"range": {"start": number - 1, "end": number}}))
        numbered = {self.choice(("tcp", "tcp", "udp", "sctp")): {"destinationPort": port}}
        return {"destinationNamedPort": self.choice(("web", "dns"))} if named and self.random() < 0.3 else numbered

    def cluster_rule(self, peers):
        rule = {"action": self.choice(("Accept", "Deny", "Pass")), peers: self.several(self.subject, 1, 2)}
        machines = peers == "to" and self.random() < 0.4
        if machines:
            node = {"matchLabels": {"kubernetes.io/hostname": self.choice(("n1", "n2"))}}
            rule[peers][0] = self.choice(({"networks": [self.block()["cidr"]]}, {"nodes": node}))
        if self.random() < 0.6:
            rule["protocols"] = self.several(lambda: self.protocol(named=not machines), 1, 2)
        return rule

    def cluster_policy(self, name, priority):
        spec = {"tier": self.choice(("Admin", "Baseline")), "priority": priority, "subject": self.subject()}
        spec["ingress"] = self.several(lambda: self.cluster_rule("from"), 0, 3)
        spec["egress"] = self.several(lambda: self.cluster_rule("to"), 0, 3)
        kind = {"apiVersion": "policy.networking.k8s.io/v1alpha2", "kind": "ClusterNetworkPolicy"}
        return kind | {"metadata": {"name": name}, "spec": spec}
