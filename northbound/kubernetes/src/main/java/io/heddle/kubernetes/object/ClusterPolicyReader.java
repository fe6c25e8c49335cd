package io.heddle.kubernetes.object;

import com.google.common.base.Splitter;
import io.heddle.kubernetes.object.Policy.Action;
import io.heddle.kubernetes.object.Policy.Direction;
import io.heddle.kubernetes.object.Policy.Peer;
import io.heddle.kubernetes.object.Policy.Port;
import io.heddle.kubernetes.object.Policy.Rule;
import io.heddle.kubernetes.object.Policy.Tier;
import io.heddle.model.net.DomainPattern;
import io.heddle.model.net.Quoted;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads a ClusterNetworkPolicy of version v1alpha2. It fails closed as that API demands: a peer
 * that cannot be realised accepts nothing, and makes a Deny or Pass rule deny all traffic.
 */
final class ClusterPolicyReader {
  private static final Map<String, Tier> TIERS =
      Map.of("Admin", Tier.ADMIN, "Baseline", Tier.BASELINE);
  private static final Map<String, Action> ACTIONS =
      Map.of("Accept", Action.ACCEPT, "Deny", Action.DENY, "Pass", Action.PASS);

  private ClusterPolicyReader() {}

  static Policy read(Fields object) {
    var spec = object.at("spec");
    var faults = new ArrayList<String>();
    Consumer<String> general =
        why -> faults.add(why + "; the policy accepts nothing, and its Pass rules deny");
    var subject = pods(spec.at("subject"), why -> general.accept("subject: " + why));
    if (subject.isEmpty()) {
      general.accept("subject has neither namespaces nor pods, so it is all pods");
    }
    var tier = Optional.ofNullable(TIERS.get(spec.at("tier").text()));
    if (tier.isEmpty()) {
      general.accept("tier must be Admin or Baseline");
    }
    int priority = spec.at("priority").number(-1);
    if (priority < 0 || priority > Policy.LAST_PRIORITY) {
      general.accept("priority must be from 0 to " + Policy.LAST_PRIORITY);
      priority = 0;
    }
    boolean onlyDenies = !faults.isEmpty();
    var servers = object.at("metadata", "annotations", Policy.DNS_SERVERS).text();
    var rules = new ArrayList<Rule>();
    for (var direction : Direction.values()) {
      rules(direction, spec.at(direction.word()).list(), servers, faults).stream()
          .filter(rule -> !onlyDenies || rule.action() != Action.ACCEPT)
          .map(rule -> onlyDenies ? denying(rule) : rule)
          .forEach(rules::add);
    }
    return new Policy(
        object.at("metadata", "uid").text(),
        tier.orElse(Tier.ADMIN),
        priority,
        subject.orElse(Policy.Pods.ALL),
        Set.of(),
        List.copyOf(rules),
        List.copyOf(faults));
  }

  private static Rule denying(Rule rule) {
    return new Rule(rule.direction(), rule.index(), Action.DENY, rule.peers(), rule.ports());
  }

  private static Rule denyAll(Direction direction, int index) {
    return new Rule(direction, index, Action.DENY, List.of(), List.of());
  }

  private static List<Rule> rules(
      Direction direction, List<Fields> written, String servers, List<String> faults) {
    var rules = new ArrayList<Rule>();
    int runs = 0;
    for (int index = 0; index < written.size(); index++) {
      var rule = rule(direction, index, written.get(index), servers, faults);
      if (rule.isEmpty()) {
        continue;
      }
      if ((rules.isEmpty() || rules.get(rules.size() - 1).action() != rule.get().action())
          && ++runs > Policy.RULES) {
        int first = rules.size() - 1;
        while (rules.get(first - 1).action() == rules.get(first).action()) {
          first--;
        }
        int last = rules.get(first).index();
        faults.add(
            "%s has more than %d rules with alternating actions; rule %d denies all traffic instead of the rest"
                .formatted(direction.word(), Policy.RULES, last));
        rules.subList(first, rules.size()).clear();
        rules.add(denyAll(direction, last));
        break;
      }
      rules.add(rule.get());
    }
    return rules;
  }

  private static Optional<Rule> rule(
      Direction direction, int index, Fields rule, String servers, List<String> faults) {
    var found = new ArrayList<String>();
    var action = ACTIONS.get(rule.at("action").text());
    if (action == null) {
      found.add("action must be Accept, Deny or Pass");
    }
    var writtenPeers = rule.at(direction.peers()).list();
    if (writtenPeers.isEmpty()) {
      found.add(direction.peers() + " is empty");
    }
    var peers = new ArrayList<Peer>();
    for (var peer : writtenPeers) {
      if (!peer.at("domainNames").isPresent()) {
        peers.addAll(peers(peer, found));
      } else if (direction == Direction.EGRESS && action == Action.ACCEPT) {
        peers.addAll(domains(peer.at("domainNames").texts(), servers, found));
      } else {
        found.add("domainNames work only in egress rules with the action Accept");
      }
    }
    var writtenPorts = rule.at("protocols").list();
    var ports = writtenPorts.stream().flatMap(port -> port(port).stream()).toList();
    if (ports.size() < writtenPorts.size()) {
      found.add("a protocol is unknown or has invalid ports");
    }
    boolean outdated = rule.at("ports").isPresent();
    if (outdated) {
      found.add("ports is from an older definition; install the current one and use protocols");
    }
    boolean accepts = action == Action.ACCEPT;
    var result = accepts ? "; that accepts nothing" : "; the rule denies all traffic";
    found.forEach(why -> faults.add(direction.word() + "[" + index + "]: " + why + result));
    if (!accepts && !found.isEmpty()) {
      return Optional.of(denyAll(direction, index));
    }
    return outdated || peers.isEmpty() || ports.isEmpty() != writtenPorts.isEmpty()
        ? Optional.empty()
        : Optional.of(new Rule(direction, index, action, List.copyOf(peers), ports));
  }

  private static List<Peer> peers(Fields peer, List<String> faults) {
    int before = faults.size();
    var peers = new ArrayList<Peer>();
    pods(peer, faults::add).ifPresent(peers::add);
    if (peer.at("nodes").isPresent()) {
      peers.add(new Policy.Nodes(Selector.read(peer.at("nodes"), faults::add)));
    }
    for (var text : peer.at("networks").texts()) {
      Cidrs.parse(text)
          .ifPresentOrElse(
              network -> peers.add(new Policy.Block(network, List.of())),
              () -> faults.add(Quoted.of(text) + " is not a network"));
    }
    if (peers.isEmpty() && faults.size() == before) {
      faults.add("a peer has no field that Heddle knows");
    }
    return faults.size() == before ? peers : List.of();
  }

  static List<Peer> domains(List<String> names, String annotation, List<String> faults) {
    var written = Splitter.on(',').trimResults().omitEmptyStrings().splitToList(annotation);
    var servers = Cidrs.addresses(written);
    if (servers.size() < written.size()) {
      faults.add(
          "domainNames need different IP addresses, separated by commas, in " + Policy.DNS_SERVERS);
      return List.of();
    }
    var peers = new ArrayList<Peer>();
    for (var name : names) {
      DomainPattern.parse(name)
          .ifPresentOrElse(
              pattern -> peers.add(new Policy.Domain(pattern, servers)),
              () -> faults.add(Quoted.of(name) + " in domainNames is not a domain name"));
    }
    return peers;
  }

  private static Optional<Policy.Pods> pods(Fields peer, Consumer<String> faults) {
    if (peer.at("namespaces").isPresent()) {
      return Optional.of(
          new Policy.Pods(Selector.read(peer.at("namespaces"), faults), Selector.ALL));
    }
    return Optional.of(peer.at("pods"))
        .filter(Fields::isPresent)
        .map(
            pods ->
                new Policy.Pods(
                    Selector.read(pods.at("namespaceSelector"), faults),
                    Selector.read(pods.at("podSelector"), faults)));
  }

  private static Optional<Port> port(Fields port) {
    var name = port.at("destinationNamedPort").text();
    if (!name.isEmpty()) {
      return Optional.of(new Policy.Named(name, Set.of(Protocol.values())));
    }
    for (var protocol : Protocol.values()) {
      if (port.at(protocol.word()).isPresent()) {
        return numbers(protocol, port.at(protocol.word(), "destinationPort"));
      }
    }
    return Optional.empty();
  }

  private static Optional<Port> numbers(Protocol protocol, Fields port) {
    if (!port.isPresent()) {
      return Optional.of(Policy.Range.all(protocol));
    }
    int number = port.at("number").number(0);
    var range = port.at("range");
    return Policy.Range.of(
        protocol, range.at("start").number(number), range.at("end").number(number));
  }
}
