package io.heddle.firewall;

import io.heddle.firewall.Frame.Kind;
import io.heddle.firewall.MatchText.Surroundings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Predicts which VMs receive a frame, as docs/firewall.md describes the rules. Remembers the
 * connections of each VM's port.
 */
final class Verdicts {
  private static final String NO_RULE = "no rule";
  private static final String REFUSED = "refused";

  /**
   * A connection at one port.
   *
   * @param byClient whether the conversation's client began it
   * @param answered whether a packet of the other side was seen
   * @param rule what the rule that accepted it says
   */
  private record Connection(boolean byClient, boolean answered, String rule) {}

  /** Where a frame passes: into a switch or out of it, by a VM's port or the router's. */
  private record Passage(End end, boolean leaving, Surroundings around) {}

  private record AtPort(String port, Conversation conversation) {}

  private final Firewall firewall;
  private final Map<AtPort, Connection> connections = new HashMap<>();

  /** Whether a rule has rejected the current frame. */
  private boolean rejected;

  Verdicts(Firewall firewall) {
    this.firewall = firewall;
  }

  /**
   * The names of the VMs that receive a frame, in order. The sender is among them if it receives an
   * answer to a rejected packet.
   */
  List<String> receivers(End from, Frame frame) {
    rejected = false;
    forget();
    var receivers = new ArrayList<>(reached(from, frame));
    if (rejected && frame.conversation().isPresent() && frame.kind() != Kind.ERROR) {
      receivers.add(from.name());
    }
    return receivers;
  }

  /** A switch that has no stateful rule any more forgets all connections. */
  private void forget() {
    for (var vm : firewall.vms) {
      if (!tracks(firewall.in(vm.network()))) {
        connections.keySet().removeIf(at -> at.port().equals(vm.name()));
      }
    }
  }

  private static boolean tracks(List<Rule> rules) {
    return rules.stream().anyMatch(rule -> rule.action().equals("allow-related"));
  }

  private List<String> reached(End from, Frame frame) {
    if (!passes(from, false, from, Optional.empty(), frame)) {
      return List.of();
    }
    return firewall.vms.stream()
        .filter(to -> !to.equals(from))
        .filter(to -> arrives(from, to, frame))
        .map(End::name)
        .sorted()
        .toList();
  }

  private boolean arrives(End from, End to, Frame frame) {
    if (from.network().equals(to.network())) {
      boolean meant = frame.broadcast() || frame.fields().get("eth.dst").equals(to.mac());
      return meant && passes(to, true, from, Optional.of(to), frame);
    }
    var in = frame.conversation();
    if (in.filter(c -> to.equals(frame.byClient() ? c.server() : c.client())).isEmpty()) {
      return false;
    }
    var near = End.linkOf(from.network());
    var far = End.linkOf(to.network());
    var routed = frame.routed(far.mac(), to.mac());
    return (answers(from, frame) || passes(near, true, from, Optional.of(near), frame))
        && passes(far, false, far, Optional.empty(), routed)
        && passes(to, true, far, Optional.of(to), routed);
  }

  /**
   * Whether a frame that the rules for its sender let pass answers another one, so that it may also
   * leave by the router's port.
   */
  private boolean answers(End from, Frame frame) {
    var passage = passage(from, false, from, Optional.empty());
    return frame
        .conversation()
        .map(in -> connections.get(new AtPort(from.name(), in)))
        .filter(known -> frame.kind() == Kind.ERROR || known.byClient() != frame.byClient())
        .filter(known -> isTracked(firewall.in(from.network()), passage, frame))
        .isPresent();
  }

  private Passage passage(End at, boolean leaving, End in, Optional<End> out) {
    var around =
        new Surroundings(
            in.name(), out.map(End::name).orElse(""), firewall.groups, firewall.allSets());
    return new Passage(at, leaving, around);
  }

  private boolean passes(End at, boolean leaving, End in, Optional<End> out, Frame frame) {
    var rules = firewall.in(at.network());
    var passage = passage(at, leaving, in, out);
    if (rules.isEmpty() || frame.kind() == Kind.NEIGHBOUR) {
      return true;
    }
    return isTracked(rules, passage, frame)
        ? tracked(rules, passage, frame)
        : decide(rules, passage, frame).isPresent();
  }

  private static boolean isTracked(List<Rule> rules, Passage passage, Frame frame) {
    boolean stateless =
        rules.stream()
            .anyMatch(
                rule -> rule.action().equals("allow-stateless") && concerns(rule, passage, frame));
    return tracks(rules)
        && passage.end().isVm()
        && !stateless
        && !frame.broadcast()
        && frame.conversation().isPresent();
  }

  private static boolean concerns(Rule rule, Passage passage, Frame frame) {
    return rule.leaving() == passage.leaving()
        && MatchText.holds(
            rule.text(), frame.fields(), passage.around(), rule.action().matches("drop|reject"));
  }

  private boolean tracked(List<Rule> rules, Passage passage, Frame frame) {
    var key = new AtPort(passage.end().name(), frame.conversation().orElseThrow());
    var known = connections.get(key);
    if (known == null && frame.kind() != Kind.OPENING) {
      return !firewall.dropsInvalid && decide(forInvalid(rules), passage, frame).isPresent();
    }
    if (frame.kind() == Kind.ERROR) {
      return !known.rule().equals(REFUSED);
    }
    if (known != null && known.byClient() != frame.byClient()) {
      connections.put(key, new Connection(known.byClient(), true, known.rule()));
      return lives(known.rule(), rules, passage.end())
          || (!known.rule().equals(REFUSED) && acceptsReversed(rules, passage, frame));
    }
    var decision = decide(rules, passage, frame);
    boolean answered = known != null && known.answered();
    if (decision.isPresent() || answered) {
      var rule = decision.orElse(REFUSED);
      connections.put(key, new Connection(frame.byClient(), answered, rule));
    }
    return decision.isPresent();
  }

  /** Stateful rules accept no invalid packets. */
  private static List<Rule> forInvalid(List<Rule> rules) {
    return rules.stream().filter(rule -> !rule.action().matches("allow|allow-related")).toList();
  }

  /** Whether the other side of a connection may still answer. */
  private boolean lives(String meaning, List<Rule> rules, End end) {
    return meaning.equals(NO_RULE)
        ? !firewall.dropsOthers
        : rules.stream()
            .filter(rule -> rule.accepts() && rule.meaning().equals(meaning))
            .anyMatch(
                rule -> !rule.confined() || firewall.groups.get(rule.owner()).contains(end.name()));
  }

  /** Whether the rules accept a reply as a request. It gets no answer if they reject it. */
  private boolean acceptsReversed(List<Rule> rules, Passage passage, Frame reply) {
    var conversation = reply.conversation().orElseThrow();
    if (conversation.protocol().equals("icmp")) {
      return false;
    }
    var own = passage.end();
    var peer = reply.byClient() ? conversation.server() : conversation.client();
    var sender = peer.network().equals(own.network()) ? peer : End.linkOf(own.network());
    var other =
        passage.leaving()
            ? passage(own, false, own, Optional.empty())
            : passage(own, true, sender, Optional.of(own));
    var concerned =
        rules.stream()
            .filter(rule -> mayConcern(rule, other, reply.reversed()))
            .map(Verdicts::forReplies);
    boolean accepted = decide(concerned.toList(), other).isPresent();
    rejected = false;
    return accepted;
  }

  /** A reply does not show some fields of its request, so rules assume the worst about them. */
  private static boolean mayConcern(Rule rule, Passage passage, Frame reversed) {
    return rule.leaving() == passage.leaving()
        && MatchText.holds(
            rule.text(),
            reversed.fields(),
            passage.around(),
            rule.action().matches("drop|reject"),
            Optional.of(!rule.action().startsWith("allow")));
  }

  private static Rule forReplies(Rule rule) {
    return rule.action().equals("pass") && MatchText.isOneSided(rule.match())
        ? rule.with(rule.priority(), "drop", rule.match())
        : rule;
  }

  /** What the rule says that accepts a frame; empty if the frame is dropped. */
  private Optional<String> decide(List<Rule> rules, Passage passage, Frame frame) {
    return decide(rules.stream().filter(rule -> concerns(rule, passage, frame)).toList(), passage);
  }

  private Optional<String> decide(List<Rule> concerned, Passage passage) {
    var first = decide(concerned.stream().filter(rule -> !rule.late()));
    return !passage.leaving() && first.isPresent()
        ? decide(concerned.stream().filter(Rule::late))
            .map(late -> late.equals(NO_RULE) ? first.get() : late)
        : first;
  }

  private Optional<String> decide(Stream<Rule> concerned) {
    var decisive =
        concerned
            .sorted(
                Comparator.comparing(Rule::tier)
                    .thenComparing(Rule::priority, Comparator.reverseOrder())
                    .thenComparing(Rule::number))
            .toList();
    int tier = 0;
    for (var rule : decisive) {
      if (rule.tier() >= tier && !rule.action().equals("pass")) {
        rejected |= rule.action().equals("reject");
        return rule.accepts() ? Optional.of(rule.meaning()) : Optional.empty();
      }
      tier = rule.tier() >= tier ? rule.tier() + 1 : tier;
    }
    return firewall.dropsOthers ? Optional.empty() : Optional.of(NO_RULE);
  }
}
