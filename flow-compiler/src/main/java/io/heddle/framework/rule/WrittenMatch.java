package io.heddle.framework.rule;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.expression.BadExpression;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Superset;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.runtime.Recent;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The match of a rule, as its row contains it. If it has variables ({@link Templates}), it differs
 * between chassis.
 *
 * @param expression empty if the match is not valid
 * @param superset at least the packets that its author means, also if it is not valid
 */
public record WrittenMatch(
    Optional<Expression> expression, Optional<Expression> superset, List<String> faults) {
  /**
   * Matches up to this length are parsed again when they are needed. That is quick, and their
   * expressions would take a fifth of the compiler's memory for a rule.
   */
  private static final int SHORT = 256;

  private record Parsed(String text, WrittenMatch match) {
    private static final Recent<Parsed> RECENT = new Recent<>();

    Parsed(String text) {
      this(text, parse(text));
    }
  }

  private record On(String text, Optional<UUID> chassis) implements Query<WrittenMatch> {
    @Override
    public WrittenMatch answer(Reads network) {
      if (chassis.isEmpty() && Templates.isMatch(text)) {
        return new WrittenMatch(Optional.empty(), Optional.empty(), List.of());
      }
      var missing = new LinkedHashSet<String>();
      var match = chassis.map(here -> Templates.match(text, here, network, missing)).orElse(text);
      if (!missing.isEmpty()) {
        var faults =
            missing.stream()
                .map(
                    name ->
                        "match: variable "
                            + name
                            + " has no value; set it in the chassis' ChassisTemplateVar")
                .toList();
        return invalid(match, faults);
      }
      return parse(match);
    }
  }

  private static WrittenMatch parse(String match) {
    try {
      var valid = Optional.of(Expression.parse(match));
      return new WrittenMatch(valid, valid, List.of());
    } catch (BadExpression e) {
      return invalid(match, List.of("match: " + e.getMessage()));
    }
  }

  private static WrittenMatch invalid(String match, List<String> faults) {
    return new WrittenMatch(Optional.empty(), Optional.of(Superset.ofText(match)), faults);
  }

  /**
   * The packets for which a rule has flows.
   *
   * @param restricts see {@link RulePackets}
   */
  public Optional<Expression> packets(boolean restricts) {
    return restricts ? superset : expression;
  }

  /** The match as a rule that drops or rejects means it; see {@link AddressSets#dropped}. */
  public WrittenMatch dropping(boolean drops, Reads network) {
    if (!drops || expression.isEmpty()) {
      return this;
    }
    var packets = expression.map(match -> AddressSets.dropped(match, network));
    return new WrittenMatch(packets, packets, faults);
  }

  /**
   * Reads a match.
   *
   * @param chassis where the rule applies. If it is empty, a match with variables has no expression
   */
  public static WrittenMatch of(String text, Optional<UUID> chassis, Reads network) {
    if (Templates.isMatch(text)) {
      return network.ask(new On(text, chassis));
    }
    return text.length() > SHORT
        ? network.ask(new On(text, Optional.empty()))
        : Parsed.RECENT.get(text, Parsed::text, Parsed::new).match();
  }

  /**
   * Where a rule has flows, as {@link RulePlaces#places}. A rule with variables has other flows on
   * each chassis. None if the match is not valid, unless the rule restricts packets.
   *
   * @param layer the layer of its flows if they do not depend on the chassis
   */
  public static List<Optional<UUID>> places(
      String text, boolean restricts, Layer layer, Reads network) {
    if (!Templates.isMatch(text)) {
      return of(text, Optional.empty(), network)
          .packets(restricts)
          .map(match -> RulePlaces.places(match, layer, network))
          .orElse(List.of());
    }
    return Presence.with(layer, network)
        .map(Optional::of)
        .filter(chassis -> of(text, chassis, network).packets(restricts).isPresent())
        .toList();
  }

  /**
   * Why a match is not valid, or can never be true.
   *
   * @param layers the layers in which the rule applies
   */
  public static List<String> faults(
      String text, boolean restricts, Collection<Layer> layers, Reads network) {
    var faults = new LinkedHashSet<String>();
    var effect = restricts ? RulePackets.DROPS : "";
    var where = restricts ? "on " : "not applied on ";
    if (Templates.isMatch(text)) {
      layers.stream()
          .flatMap(layer -> Presence.with(layer, network))
          .distinct()
          .forEach(
              chassis ->
                  of(text, Optional.of(chassis), network)
                      .faults()
                      .forEach(
                          fault ->
                              faults.add(
                                  where
                                      + network.ask(new ChassisName(chassis))
                                      + ": "
                                      + fault
                                      + effect)));
    } else {
      var written = of(text, Optional.empty(), network);
      written.faults().forEach(fault -> faults.add(fault + effect));
      written.expression().ifPresent(match -> faults.addAll(RulePlaces.faults(match, network)));
    }
    return List.copyOf(faults);
  }

  /**
   * Whether a match may depend on the ports that frames came in by. The value of a variable can be
   * any part of an expression.
   */
  public static boolean namesSenders(String match) {
    return match.contains("inport") || Templates.isMatch(match);
  }

  /** The same for the ports that frames came in or leave by. */
  public static boolean namesPorts(String match) {
    return match.contains("outport") || namesSenders(match);
  }

  /** The same for the state of connections. */
  public static boolean namesConnections(String match) {
    return match.contains("ct.") || match.contains("ct_") || Templates.isMatch(match);
  }
}
