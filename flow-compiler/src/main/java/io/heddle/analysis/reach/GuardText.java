package io.heddle.analysis.reach;

import com.google.protobuf.Message;
import io.heddle.analysis.reach.network.Cause;
import io.heddle.analysis.reach.network.MatchSets;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.network.Party;
import io.heddle.analysis.reach.network.PortClass;
import io.heddle.analysis.reach.network.Walk;
import io.heddle.engine.Reads;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.Uuids;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Reads the row of a guard, and states it in words. */
final class GuardText {
  static final String DELETIONS = "deletes-at-most";

  /** The row cannot be checked; the message says why. */
  static final class UnusableException extends Exception {
    UnusableException(String message) {
      super(message, null, false, false);
    }
  }

  private GuardText() {}

  /** The beginning of all results of a guard. */
  static GuardResult.Builder result(Guard guard) {
    return GuardResult.newBuilder()
        .setGuard(guard.getName())
        .setStatement(statement(guard))
        .setRefuses(!guard.getAction().equals("warn"));
  }

  private static String statement(Guard guard) {
    if (guard.getRule().equals(DELETIONS)) {
      var rows =
          (guard.getLimit() == 1 ? "row" : "rows")
              + (guard.getRows().isEmpty() ? "" : " of kind " + guard.getRows());
      return "no commit deletes more than "
          + Integer.toUnsignedString(guard.getLimit())
          + " "
          + rows;
    }
    var from = words(guard.getFrom());
    var to = words(guard.getTo());
    return (guard.getRule().equals("isolated")
            ? from + " and " + to + " are isolated"
            : String.join(" ", from, guard.getRule().replace('-', ' '), to))
        + (guard.getViaCount() == 0 ? "" : " at " + String.join(", ", guard.getViaList()))
        + (guard.getMatch().isBlank() ? "" : " with " + Cause.quoted(guard.getMatch()));
  }

  static String words(String selector) {
    return selector.equals("any") ? "any other port" : selector.replaceFirst(":", " ");
  }

  /**
   * The claims of a guard about packets.
   *
   * @param replaced parties to use instead of those that these selectors name
   */
  static List<Claim> claims(Guard guard, Map<String, Party> replaced, Reads network)
      throws UnusableException {
    if (!guard.getRows().isEmpty() || guard.getLimit() != 0) {
      throw new UnusableException("rows and limit are only for " + DELETIONS + "; remove them");
    }
    boolean fromAny = guard.getFrom().equals("any");
    boolean toAny = guard.getTo().equals("any");
    if (fromAny && toAny) {
      throw new UnusableException("from and to are both any; name the ports of one end");
    }
    var from =
        fromAny
            ? new Party.Others(party("to", guard.getTo(), replaced, network))
            : party("from", guard.getFrom(), replaced, network);
    var to = toAny ? new Party.Others(from) : party("to", guard.getTo(), replaced, network);
    var match = guard.getMatch().isBlank() ? "ip" : guard.getMatch();
    var fault = MatchSets.fault(match, network);
    if (fault.isPresent()) {
      throw new UnusableException("match: " + fault.get() + "; correct it");
    }
    boolean always = guard.getRule().equals("always-reaches");
    boolean forges = !always && !guard.getIgnoreSpoofing();
    var via =
        guard.getViaList().stream()
            .map(Prefix::of)
            .map(prefix -> Packets.subnet(prefix).address())
            .toList();
    if (always) {
      var claim =
          new Claim(
              withoutLocal(from), withoutLocal(to), true, false, match, via, Claim.Relay.NONE);
      var used =
          throughNodes(claim, network)
              .filter(one -> one.relay() == Claim.Relay.RECEIVER)
              .findFirst()
              .orElse(claim);
      requirePackets(guard, used, network);
      return List.of(used);
    }
    var claim = new Claim(from, to, false, forges, match, via, Claim.Relay.NONE);
    return (guard.getRule().equals("isolated")
            ? Stream.of(claim, claim.between(to, from, via))
            : Stream.of(claim))
        .flatMap(one -> Stream.concat(throughNodes(one, network), Stream.of(one)))
        .toList();
  }

  /** The same claim for the nodes of Kubernetes, by which pods and the outside reach each other. */
  private static Stream<Claim> throughNodes(Claim claim, Reads network) {
    boolean sends = claim.from().equals(new Party.Outside());
    if (sends == claim.to().equals(new Party.Outside())) {
      return Stream.empty();
    }
    var inside = sends ? claim.to() : claim.from();
    return network.index(PortGroup.class, "name", KubernetesMarks.NODES).stream()
        .map(Party.Group::new)
        .filter(
            nodes ->
                nodes.switches(network).stream()
                    .limit(1)
                    .anyMatch(in -> Walk.isLinked(inside, in, network)))
        .map(
            nodes ->
                sends
                    ? new Claim(
                        nodes,
                        inside,
                        claim.always(),
                        true,
                        claim.match(),
                        claim.via(),
                        Claim.Relay.SENDER)
                    : new Claim(
                        inside,
                        nodes,
                        claim.always(),
                        claim.forges(),
                        claim.match(),
                        claim.via(),
                        Claim.Relay.RECEIVER));
  }

  /** A local port is never reached for certain, and each of Neutron's switches has one. */
  private static Party withoutLocal(Party party) {
    return party instanceof Party.InSwitch
            || party instanceof Party.BehindRouter
            || party instanceof Party.Others
        ? new Party.WithoutLocal(party)
        : party;
  }

  /** Otherwise the guard would hold after all servers are deleted. */
  private static void requirePackets(Guard guard, Claim claim, Reads network)
      throws UnusableException {
    for (var end :
        List.of(Map.entry(guard.getFrom(), claim.from()), Map.entry(guard.getTo(), claim.to()))) {
      if (end.getValue().switches(network).stream()
          .allMatch(in -> end.getValue().parts(in, network).isEmpty())) {
        throw new UnusableException(words(end.getKey()) + " has no ports; add some");
      }
    }
    if (network.ask(new Claim.Wanted(claim)).possible().isEmpty()) {
      throw new UnusableException(
          "it is about no TCP, UDP or SCTP packet and no ping; correct match, or give the ports addresses");
    }
  }

  static Party party(String field, String selector, Map<String, Party> replaced, Reads network)
      throws UnusableException {
    if (replaced.containsKey(selector)) {
      return replaced.get(selector);
    } else if (selector.equals("outside")) {
      return new Party.Outside();
    }
    int colon = selector.indexOf(':');
    var name = selector.substring(colon + 1);
    return switch (selector.substring(0, colon + 1)) {
      case "group:" -> new Party.Group(named(PortGroup.class, name, selector, network));
      case "switch:" ->
          new Party.InSwitch(named(LogicalSwitch.class, name, selector, network), false);
      case "router:" -> new Party.BehindRouter(named(LogicalRouter.class, name, selector, network));
      case "pods:" -> pods("", name, selector);
      case "namespace:" -> namespace(name.split(":", 2), selector);
      case "outside:" -> physical(name, network);
      case "port:" ->
          port(named(LogicalSwitchPort.class, name, selector, network), selector, network);
      default ->
          throw new UnusableException(
              field
                  + " is not group:NAME, switch:NAME, router:NAME, port:NAME, namespace:NAME, pods:LABELS,"
                  + " outside, outside:NETWORK or any; set one of them");
    };
  }

  private static Party namespace(String[] parts, String selector) throws UnusableException {
    if (!parts[0].matches("[a-z0-9-]+")) {
      throw new UnusableException(
          words(selector) + " names no namespace; write namespace:NAME or namespace:NAME:LABELS");
    }
    return pods(parts[0], parts.length > 1 ? parts[1] : "", selector);
  }

  private static Party pods(String namespace, String labels, String selector)
      throws UnusableException {
    return new Party.Pods(
        namespace,
        LabelSelector.parse(labels)
            .orElseThrow(
                () ->
                    new UnusableException(
                        words(selector)
                            + " has no valid selector; write one as for kubectl, such as app=web,tier!=db")));
  }

  private static Party physical(String name, Reads network) throws UnusableException {
    var party = new Party.Outside(Optional.of(name));
    if (party.switches(network).isEmpty()) {
      throw new UnusableException(
          "no port has the network_name " + name + "; name another physical network");
    }
    return party;
  }

  private static Party port(UUID port, String selector, Reads network) throws UnusableException {
    var type = PortClass.of(port, network).type();
    if (type == PortClass.Type.LINK || type == PortClass.Type.PATCH) {
      throw new UnusableException(
          words(selector) + " leads to a router or switch; name the ports behind it");
    }
    return new Party.Listed(Set.of(port));
  }

  private static UUID named(
      Class<? extends Message> type, String name, String selector, Reads network)
      throws UnusableException {
    var rows = new HashSet<>(network.index(type, "name", name));
    Uuids.parse(name).filter(uuid -> network.row(type, uuid).isPresent()).ifPresent(rows::add);
    if (rows.size() != 1) {
      throw new UnusableException(
          words(selector)
              + (rows.isEmpty()
                  ? " does not exist; create it, or name another"
                  : " exists several times; name it by its UUID"));
    }
    return rows.iterator().next();
  }
}
