package io.heddle.kubernetes.object;

import io.heddle.kubernetes.object.Policy.Action;
import io.heddle.kubernetes.object.Policy.Direction;
import io.heddle.kubernetes.object.Policy.Peer;
import io.heddle.kubernetes.object.Policy.Port;
import io.heddle.kubernetes.object.Policy.Rule;
import io.heddle.model.net.Quoted;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * ovn-kubernetes' firewall for the connections from a namespace to all but pods. It is a policy
 * whose first rule passes the connections to pods. An invalid rule allows nothing, or denies all.
 *
 * @param status that in the object, with its messages
 */
public record EgressFirewall(Policy policy, String status, List<String> messages)
    implements ClusterObject {
  /** The most rules, as in ovn-kubernetes. */
  public static final int RULES = 8_000;

  /** The priority of the first rule of a firewall with another name, which follows the real one. */
  private static final int MISNAMED = 2;

  static EgressFirewall read(Fields object) {
    var metadata = object.at("metadata");
    var written = object.at("spec", "egress");
    var faults = new ArrayList<String>();
    var rules = new ArrayList<Rule>();
    rules.add(new Rule(Direction.EGRESS, 0, Action.PASS, List.of(Policy.Pods.ALL), List.of()));
    boolean named = metadata.at("name").text().equals("default");
    if (!named) {
      faults.add(
          "its name must be default; it denies all that the firewall with this name does not allow");
      rules.add(denyAll(1));
    } else if (!written.isList()) {
      faults.add("spec.egress must be a list; all traffic is denied");
      rules.add(denyAll(1));
    } else {
      readRules(
          written.list(), metadata.at("annotations", Policy.DNS_SERVERS).text(), rules, faults);
    }
    var policy =
        new Policy(
            metadata.at("uid").text(),
            Policy.Tier.FIREWALL,
            named ? MISNAMED + 1 + rules.get(rules.size() - 1).index() : MISNAMED,
            new Policy.Pods(Selector.namespace(metadata.at("namespace").text()), Selector.ALL),
            Set.of(),
            List.copyOf(rules),
            faults.stream().limit(10).toList());
    var status = object.at("status");
    return new EgressFirewall(policy, status.at("status").text(), status.at("messages").texts());
  }

  private static void readRules(
      List<Fields> written, String servers, List<Rule> rules, List<String> faults) {
    for (int i = 0; i < Math.min(RULES, written.size()); i++) {
      var rule = written.get(i);
      var found = new ArrayList<String>();
      boolean allows = rule.at("type").text().equals("Allow");
      if (!allows && !rule.at("type").text().equals("Deny")) {
        found.add("type must be Allow or Deny");
      }
      if (!Set.of("type", "to", "ports").containsAll(rule.map().keySet())) {
        found.add("it may have only type, to and ports");
      }
      var peer = peer(rule.at("to"), servers, found);
      var ports = ports(rule.at("ports"), found);
      if (found.isEmpty()) {
        var action = allows ? Action.PASS : Action.DENY;
        rules.add(new Rule(Direction.EGRESS, i + 1, action, List.of(peer.orElseThrow()), ports));
      } else {
        faults.add(
            "egress[%d]: %s; the rule %s"
                .formatted(i, found.get(0), allows ? "allows nothing" : "denies all traffic"));
        if (!allows) {
          rules.add(denyAll(i + 1));
        }
      }
    }
    if (written.size() > RULES) {
      faults.add("it has more than " + RULES + " rules; all traffic is denied after them");
      rules.add(denyAll(RULES + 1));
    }
  }

  private static Rule denyAll(int index) {
    return new Rule(Direction.EGRESS, index, Action.DENY, List.of(), List.of());
  }

  private static Optional<? extends Peer> peer(Fields to, String servers, List<String> faults) {
    var fields = to.map().keySet();
    var network = to.at("cidrSelector").text();
    var name = to.at("dnsName").text();
    var nodes = to.at("nodeSelector");
    if (fields.equals(Set.of("cidrSelector"))) {
      var parsed = Cidrs.parse(network).filter(any -> network.contains("/"));
      if (parsed.isEmpty()) {
        faults.add(Quoted.of(network) + " is not a network");
      }
      return parsed.map(one -> new Policy.Block(one, List.of()));
    } else if (fields.equals(Set.of("dnsName"))) {
      return ClusterPolicyReader.domains(List.of(name), servers, faults).stream().findFirst();
    } else if (fields.equals(Set.of("nodeSelector"))) {
      if (!nodes.isMap()
          || !Set.of("matchLabels", "matchExpressions").containsAll(nodes.map().keySet())) {
        faults.add("nodeSelector may have only matchLabels and matchExpressions");
      }
      return Optional.of(new Policy.Nodes(Selector.read(nodes, faults::add)));
    }
    faults.add("to needs exactly one of cidrSelector, dnsName and nodeSelector");
    return Optional.empty();
  }

  private static List<Port> ports(Fields written, List<String> faults) {
    var ports = written.list().stream().flatMap(EgressFirewall::port).toList();
    if (ports.size() < written.list().size() || (written.isPresent() && !written.isList())) {
      faults.add(
          "ports must be a list, each with the protocol TCP, UDP or SCTP and a port from 1 to 65535");
    }
    return ports;
  }

  private static Stream<Port> port(Fields port) {
    int number = port.at("port").number(0);
    return Protocol.read(port.at("protocol"))
        .filter(any -> port.at("protocol").isPresent())
        .flatMap(protocol -> Policy.Range.of(protocol, number, number))
        .stream();
  }
}
