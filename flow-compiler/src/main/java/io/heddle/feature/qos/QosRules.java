package io.heddle.feature.qos;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.qos.Precedence.RankOf;
import io.heddle.feature.qos.QosPackets.Applied;
import io.heddle.feature.qos.QosPackets.AppliedOf;
import io.heddle.feature.qos.QosPackets.EffectOf;
import io.heddle.feature.qos.QosPackets.PacketsOf;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.plan.AddressSource;
import io.heddle.framework.plan.Conjunctions;
import io.heddle.framework.plan.Conjunctions.Clause;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.rule.AddressSets;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Qos;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Marks packets that enter or leave a switch, and drops those above a rate. Only the matching rule
 * with the highest priority applies. Rules for packets that enter see them after access rules have
 * accepted them and before load balancers change their destination. Each host applies a rate by
 * itself. Hosts whose datapath has no meters only mark packets.
 */
public final class QosRules implements Feature {
  private static final int SHOWN = 60;

  /** Clauses of rules that match several addresses and ports at once. */
  private static final Conjunctions CLAUSES =
      new Conjunctions("QOS", Domain.keys(QosPackets.APPLIED), QosRules::clauses);

  @Override
  public List<Relation<?, ?>> relations() {
    return Stream.concat(
            Stream.of(QosPackets.APPLIED, Precedence.RIVALS), CLAUSES.relations().stream())
        .toList();
  }

  @Override
  public List<Relation<?, ?>> exports() {
    return List.of(QosNeeds.OF_SWITCHES);
  }

  @Override
  public List<Relation<?, ?>> bills() {
    return List.of(QosPackets.BILLS);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.rows(Qos.class), QosRules::report),
        Rule.forEach(Domain.keys(QosPackets.APPLIED), QosRules::emit),
        CLAUSES.rule());
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var faults = new LinkedHashSet<>(QosPackets.faults(uuid, network));
    var effect = network.ask(new EffectOf(uuid));
    boolean enforced = effect.key() != 0;
    for (var applied : network.ask(new AppliedOf(uuid))) {
      faults.addAll(network.ask(new PacketsOf(applied)).faults());
      var rank = network.ask(new RankOf(applied));
      enforced &= rank.applies();
      rank.before()
          .map(other -> conflict(rank.applies(), label(other, network)))
          .ifPresent(faults::add);
    }
    var impact = effect.limits() && !enforced ? Impact.SECURITY : Impact.FAILURE;
    faults.forEach(fault -> out.problem(impact, "Qos", label(uuid, network), fault));
  }

  private static String conflict(boolean applies, String other) {
    return applies
        ? "has the same priority as "
            + other
            + ", which decides about packets that both match; set"
            + " another priority"
        : "not applied, because "
            + other
            + " and others with the same priority match its packets; set"
            + " another priority";
  }

  /** The label of a rule in messages: "s1 from-lport 100 ip4.src == 10.0.0.0/8". */
  private static String label(UUID uuid, Reads network) {
    var row = network.get(Qos.class, uuid).orElseThrow();
    var switches =
        row.getSwitchesList().stream()
            .map(owner -> network.require(LogicalSwitch.class, owner).getName())
            .sorted()
            .collect(Collectors.joining(","));
    var match = row.getMatch().replaceAll("\\s+", " ");
    var shown = match.length() > SHOWN ? match.substring(0, SHOWN) + "…" : match;
    return switches + " " + row.getDirection() + " " + row.getPriority() + " " + shown;
  }

  private static List<Pair<Clause, Action.Conjunction>> clauses(Applied applied, Reads network) {
    var rank = network.ask(new RankOf(applied));
    if (!rank.applies()) {
      return List.of();
    }
    var effect = network.ask(new EffectOf(applied.qos()));
    var place =
        new Conjunctions.Place(
            QosPackets.layer(applied, network),
            effect.table(),
            rank.flowPriority(effect.priority()),
            QosPackets.here(applied, network));
    var products = network.ask(new PacketsOf(applied)).products();
    var numbers = Conjunctions.Numbers.of(effect.key());
    Function<String, AddressSource> sets = name -> AddressSets.named(name, network).orElseThrow();
    return IntStream.range(0, products.size())
        .boxed()
        .flatMap(i -> Conjunctions.clauses(products.get(i), numbers, i, place, sets).stream())
        .toList();
  }

  private static void emit(Applied applied, Reads network, Emission.Sink out) {
    var rank = network.ask(new RankOf(applied));
    if (!rank.applies()) {
      return;
    }
    var packets = network.ask(new PacketsOf(applied));
    var products = packets.products();
    var effect = network.ask(new EffectOf(applied.qos()));
    var priority = rank.flowPriority(effect.priority());
    var here = QosPackets.here(applied, network);
    var layer = QosPackets.layer(applied, network);
    var numbers = Conjunctions.Numbers.of(effect.key());
    for (int i = 0; i < products.size(); i++) {
      var match = Conjunctions.result(products.get(i), numbers, i, here);
      var flow =
          packets.drops()
              ? Flow.of(effect.table(), priority, match)
              : Flow.of(effect.table(), priority, match, effect.actions()).proceed();
      out.flow(layer, flow, Decision.of(applied.qos()));
    }
  }
}
