package io.heddle.feature.acl;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Expression.All;
import io.heddle.framework.expression.Expression.Any;
import io.heddle.framework.expression.Expression.Compare;
import io.heddle.framework.expression.Expression.Not;
import io.heddle.framework.expression.Symbol;
import io.heddle.framework.expression.Value;
import io.heddle.framework.flow.Field;
import io.heddle.framework.rule.RuleSet;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds ports in the match of a rule that no packet comes from or goes to. */
final class NamedPorts {
  private static final String NO_OUTPORT =
      "match: no packet has an outport yet where from-lport rules apply; use inport, or direction"
          + " to-lport";

  /** Frames of such a port have the port of the physical network, or of the VM that sends them. */
  private static final Set<String> WITHOUT_FRAMES = Set.of("external", "virtual");

  private record TypeOf(UUID port) implements Query<String> {
    @Override
    public String answer(Reads network) {
      return network.get(LogicalSwitchPort.class, port).orElseThrow().getType();
    }
  }

  private NamedPorts() {}

  /**
   * Describes the first comparison that is the same for all packets; empty if there is none.
   *
   * @param switches where the rule applies; asked only if the match names a port
   */
  static Optional<String> fault(
      Expression match, RuleSet set, Supplier<Set<UUID>> switches, Reads network) {
    if (set == RuleSet.LEAVING && !match.hasValue(Value.Text.class::isInstance)) {
      return Optional.empty();
    }
    return comparisons(match)
        .filter(compare -> compare.symbol() instanceof Symbol.Port)
        .flatMap(
            compare ->
                set != RuleSet.LEAVING && ((Symbol.Port) compare.symbol()).field() == Field.OUTPORT
                    ? Stream.of(NO_OUTPORT)
                    : missing(compare, switches, network))
        .findFirst();
  }

  /** All comparisons in an expression. */
  static Stream<Compare> comparisons(Expression expression) {
    if (expression instanceof Not not) {
      return comparisons(not.operand());
    }
    if (expression instanceof All all) {
      return all.parts().stream().flatMap(NamedPorts::comparisons);
    }
    if (expression instanceof Any any) {
      return any.parts().stream().flatMap(NamedPorts::comparisons);
    }
    return expression instanceof Compare compare ? Stream.of(compare) : Stream.empty();
  }

  private static Stream<String> missing(
      Compare compare, Supplier<Set<UUID>> switches, Reads network) {
    return compare.values().stream()
        .flatMap(
            value -> value instanceof Value.Text text ? Stream.of(text.text()) : Stream.empty())
        .flatMap(name -> missing(name, switches, network).stream());
  }

  private static Optional<String> missing(
      String name, Supplier<Set<UUID>> switches, Reads network) {
    var ports = network.index(LogicalSwitchPort.class, "name", name);
    if (ports.isEmpty()) {
      return Optional.of(
          "match: no switch has a port " + name + "; create it, or name another in the match");
    }
    var type =
        ports.stream()
            .map(port -> network.ask(new TypeOf(port)))
            .filter(WITHOUT_FRAMES::contains)
            .findFirst();
    if (type.isPresent()) {
      return Optional.of(
          "match: no frame has the port "
              + name
              + ", because its type is "
              + type.get()
              + "; use its addresses instead");
    }
    // A group without ports has no switch yet.
    var applies = switches.get();
    boolean elsewhere =
        !applies.isEmpty()
            && ports.stream()
                .flatMap(port -> network.ask(new PortOf(port)).stream())
                .anyMatch(port -> !applies.contains(port.logicalSwitch()));
    return elsewhere
        ? Optional.of(
            "match: the rule does not apply in the switch of port "
                + name
                + "; name another in the match, or add the rule to that switch")
        : Optional.empty();
  }
}
