package io.heddle.kubernetes.object;

import io.heddle.kubernetes.object.Policy.Action;
import io.heddle.kubernetes.object.Policy.Direction;
import io.heddle.kubernetes.object.Policy.Peer;
import io.heddle.kubernetes.object.Policy.Port;
import io.heddle.kubernetes.object.Policy.Rule;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.Quoted;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Reads a NetworkPolicy. A peer or port that cannot be realised admits nothing. */
final class NetworkPolicyReader {
  private final Selector namespace;
  private final List<String> faults = new ArrayList<>();

  private NetworkPolicyReader(String namespace) {
    this.namespace = Selector.namespace(namespace);
  }

  static Policy read(Fields object) {
    return new NetworkPolicyReader(object.at("metadata", "namespace").text())
        .policy(object.at("metadata", "uid").text(), object.at("spec"));
  }

  private Policy policy(String uid, Fields spec) {
    var pods =
        Selector.read(
            spec.at("podSelector"),
            why -> faults.add("podSelector: " + why + "; the policy admits nothing"));
    boolean admits = faults.isEmpty();
    var isolated = isolated(spec);
    var rules = new ArrayList<Rule>();
    for (var direction : isolated) {
      var written = spec.at(direction.word()).list();
      for (int index = 0; admits && index < written.size(); index++) {
        rule(direction, index, written.get(index)).ifPresent(rules::add);
      }
    }
    return new Policy(
        uid,
        Policy.Tier.NAMESPACE,
        0,
        new Policy.Pods(namespace, pods),
        isolated,
        List.copyOf(rules),
        List.copyOf(faults));
  }

  private static Set<Direction> isolated(Fields spec) {
    var types = spec.at("policyTypes").texts();
    var isolated = EnumSet.noneOf(Direction.class);
    if (types.isEmpty() || types.contains("Ingress")) {
      isolated.add(Direction.INGRESS);
    }
    if (types.isEmpty() ? !spec.at("egress").list().isEmpty() : types.contains("Egress")) {
      isolated.add(Direction.EGRESS);
    }
    return isolated;
  }

  private Optional<Rule> rule(Direction direction, int index, Fields rule) {
    Consumer<String> fault =
        why -> faults.add(direction.word() + "[" + index + "]: " + why + "; it admits nothing");
    var writtenPeers = rule.at(direction.peers()).list();
    var writtenPorts = rule.at("ports").list();
    var peers = writtenPeers.stream().flatMap(peer -> peer(peer, fault).stream()).toList();
    var ports = writtenPorts.stream().flatMap(port -> port(port, fault).stream()).toList();
    // An empty list would admit everything.
    return peers.isEmpty() == writtenPeers.isEmpty() && ports.isEmpty() == writtenPorts.isEmpty()
        ? Optional.of(new Rule(direction, index, Action.ACCEPT, peers, ports))
        : Optional.empty();
  }

  private Optional<Peer> peer(Fields peer, Consumer<String> fault) {
    if (peer.at("ipBlock").isPresent()) {
      return block(peer.at("ipBlock"), fault);
    }
    var namespaces = peer.at("namespaceSelector");
    if (!namespaces.isPresent() && !peer.at("podSelector").isPresent()) {
      fault.accept("a peer has neither a selector nor an ipBlock");
      return Optional.empty();
    }
    int before = faults.size();
    var pods =
        new Policy.Pods(
            namespaces.isPresent() ? Selector.read(namespaces, fault) : namespace,
            Selector.read(peer.at("podSelector"), fault));
    return faults.size() == before ? Optional.of(pods) : Optional.empty();
  }

  private static Optional<Peer> block(Fields block, Consumer<String> fault) {
    var texts = new ArrayList<>(block.at("except").texts());
    texts.add(0, block.at("cidr").text());
    var networks = new ArrayList<Prefix>();
    for (var text : texts) {
      var network = Cidrs.parse(text);
      if (network.isEmpty()) {
        fault.accept("an ipBlock has " + Quoted.of(text) + ", which is not a network");
        return Optional.empty();
      }
      networks.add(network.get());
    }
    var whole = networks.remove(0);
    networks.removeIf(except -> except.isIpv6() != whole.isIpv6());
    return Optional.of(new Policy.Block(whole, List.copyOf(networks)));
  }

  private static Optional<Port> port(Fields port, Consumer<String> fault) {
    var valid = Protocol.read(port.at("protocol")).flatMap(protocol -> port(port, protocol));
    if (valid.isEmpty()) {
      fault.accept("a port has an unknown protocol or invalid numbers");
    }
    return valid;
  }

  private static Optional<Port> port(Fields port, Protocol protocol) {
    var first = port.at("port");
    if (!first.isPresent()) {
      return Optional.of(Policy.Range.all(protocol));
    }
    if (!first.text().isEmpty()) {
      return Optional.of(new Policy.Named(first.text(), Set.of(protocol)));
    }
    return Policy.Range.of(protocol, first.number(0), port.at("endPort").number(first.number(0)));
  }
}
