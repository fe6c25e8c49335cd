package io.heddle.feature.mirror;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.mirror.Mirroring.UseOf;
import io.heddle.framework.budget.Bill;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.budget.MatchCost;
import io.heddle.framework.expression.BadExpression;
import io.heddle.framework.expression.Member;
import io.heddle.framework.expression.Names;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.rule.RuleSet;
import io.heddle.framework.rule.SwitchNames;
import io.heddle.framework.rule.WrittenMatch;
import io.heddle.framework.topology.ConnectedDatapaths.DomainOf;
import io.heddle.framework.topology.PortGroups.Scope;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.model.schema.Row;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Mirror;
import io.heddle.v1.MirrorRule;
import io.heddle.v1.PortGroup;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the packets that a mirror copies. The matching rule with the highest priority decides; of
 * several with the same priority and match, the oldest. Packets without a rule are copied.
 */
final class MirrorRules {
  /** Even a rule of priority 0 comes before the flow for packets without a rule. */
  private static final int LEAST = 1;

  private static final int SHOWN = 60;

  static final List<Relation<?, ?>> BILLS =
      List.of(
          Mirroring.SWITCHES_OF_MIRROR,
          Budget.bills("MIRROR_BILLS", Domain.rows(MirrorRule.class), MirrorRules::bill));

  private MirrorRules() {}

  private static Optional<Bill> bill(UUID uuid, Reads network) {
    var row = network.get(MirrorRule.class, uuid).orElseThrow();
    var cost = new MatchCost(uuid, MatchCost.meant(row.getMatch(), network), false, network);
    var switches =
        row.getMirrorsList().stream()
            .flatMap(
                one -> network.related(Mirroring.SWITCHES_OF_MIRROR, UUID.fromString(one)).stream())
            .toList();
    var chassis =
        cost.chassis(row.getMatch(), () -> MatchCost.chassisOf(switches.stream(), network));
    return Bill.of(
        MirrorRule.class, uuid, cost.combined(Math.max(switches.size(), chassis.orElse(0))));
  }

  /** The packets of one switch that a rule matches. */
  private record Selected(List<Match> matches, List<String> faults) {}

  private record SelectedBy(UUID rule, UUID logicalSwitch, Optional<UUID> chassis)
      implements Query<Selected> {
    @Override
    public Selected answer(Reads network) {
      var row = network.get(MirrorRule.class, rule).orElseThrow();
      var written = Budget.match(rule, row.getMatch(), chassis, network);
      if (written.expression().isEmpty()) {
        return new Selected(List.of(), written.faults());
      }
      var names =
          new CopyNames(
              new SwitchNames(new Scope.Switch(logicalSwitch), RuleSet.ENTERING, chassis, network));
      try {
        return new Selected(written.expression().get().matches(names), List.of());
      } catch (BadExpression e) {
        return new Selected(List.of(), List.of("match: " + e.getMessage()));
      }
    }
  }

  /** The names in the match of a rule. Copies know their ports but not their connections. */
  private record CopyNames(SwitchNames common) implements Names {
    @Override
    public OptionalInt port(String name) {
      return common.port(name);
    }

    @Override
    public Optional<List<Member>> addressSet(String name) {
      return common.addressSet(name);
    }

    @Override
    public Optional<List<String>> portGroup(String name) {
      var network = common.network();
      return network.index(PortGroup.class, "name", name).stream()
          .findFirst()
          .map(
              group ->
                  network
                      .values(LogicalSwitchPort.class, "port_groups", group.toString())
                      .map(LogicalSwitchPort::getName)
                      .sorted()
                      .toList());
    }

    @Override
    public boolean resident(String port) {
      return common.resident(port);
    }

    @Override
    public Optional<String> absent(Field field) {
      return switch (field) {
        case CT_STATE, CT_MARK, CT_LABEL -> Optional.of("mirrors cannot match connections");
        case PACKET_MARK -> Optional.of("mirrors cannot match the marks of packets");
        default -> Optional.empty();
      };
    }
  }

  /** The rules of a mirror; those that decide first come first. */
  private static List<Row> rules(UUID mirror, Reads network) {
    return network
        .streamRows(MirrorRule.class, "mirrors", mirror.toString())
        .sorted(Routing.FIRST)
        .toList();
  }

  static void emit(UUID mirror, Reads network, Emission.Sink out) {
    int key = network.ask(new UseOf(mirror)).key();
    var rules = rules(mirror, network);
    if (rules.isEmpty()) {
      return;
    }
    for (var logicalSwitch : network.related(Mirroring.SWITCHES_OF_MIRROR, mirror)) {
      var copies =
          Match.of(Field.DATAPATH, network.ask(new DatapathKey(logicalSwitch)))
              .and(Field.MIRROR, key);
      var layer = network.ask(new DomainOf(logicalSwitch));
      // No chassis may have two flows with the same match.
      var everywhere = new HashSet<Flow.Key>();
      var onChassis = new HashMap<UUID, Set<Flow.Key>>();
      for (var rule : rules) {
        if (places(rule, layer, network).contains(Optional.<UUID>empty())) {
          flows(rule, logicalSwitch, Optional.empty(), copies, network)
              .filter(flow -> everywhere.add(flow.key()))
              .forEach(flow -> out.flow(layer, flow));
        }
      }
      for (var rule : rules) {
        for (var chassis : places(rule, layer, network)) {
          chassis.ifPresent(
              one -> {
                var decided = onChassis.computeIfAbsent(one, c -> new HashSet<>(everywhere));
                flows(rule, logicalSwitch, chassis, copies, network)
                    .filter(flow -> decided.add(flow.key()))
                    .forEach(flow -> out.flow(new Layer.Host(one), flow));
              });
        }
      }
    }
  }

  private static List<Optional<UUID>> places(Row rule, Layer layer, Reads network) {
    return Budget.places(rule.uuid(), rule.as(MirrorRule.class).getMatch(), false, layer, network);
  }

  private static Stream<Flow> flows(
      Row rule, UUID logicalSwitch, Optional<UUID> chassis, Match copies, Reads network) {
    var row = rule.as(MirrorRule.class);
    boolean mirrors = row.getAction().equals("mirror");
    return network.ask(new SelectedBy(rule.uuid(), logicalSwitch, chassis)).matches().stream()
        .map(match -> Flow.of(Table.MIRROR_FILTER, LEAST + row.getPriority(), copies.and(match)))
        .map(flow -> mirrors ? flow.proceed() : flow);
  }

  static void report(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(MirrorRule.class, uuid).orElseThrow();
    var mirrors = row.getMirrorsList().stream().map(UUID::fromString).distinct().toList();
    var faults =
        new LinkedHashSet<>(WrittenMatch.faults(row.getMatch(), false, List.of(), network));
    for (var mirror : mirrors) {
      for (var logicalSwitch : network.related(Mirroring.SWITCHES_OF_MIRROR, mirror)) {
        var layer = network.ask(new DomainOf(logicalSwitch));
        faults.addAll(WrittenMatch.faults(row.getMatch(), false, List.of(layer), network));
        for (var chassis : Budget.places(uuid, row.getMatch(), false, layer, network)) {
          faults.addAll(network.ask(new SelectedBy(uuid, logicalSwitch, chassis)).faults());
        }
      }
    }
    boolean received = mirrors.stream().anyMatch(m -> network.ask(new UseOf(m)).received());
    if (!received && row.getMatch().contains("outport")) {
      faults.add("match: packets that a port sends have no outport yet; use inport");
    }
    faults.forEach(fault -> out.problem("MirrorRule", label(row, mirrors, network), fault));
  }

  /** The label of a rule in messages: "m1 100 ip4.src == 10.0.0.0/8". */
  private static String label(MirrorRule row, List<UUID> mirrors, Reads network) {
    var names =
        mirrors.stream()
            .map(mirror -> network.get(Mirror.class, mirror).orElseThrow().getName())
            .sorted()
            .collect(Collectors.joining(","));
    var match = row.getMatch().replaceAll("\\s+", " ");
    var shown = match.length() > SHOWN ? match.substring(0, SHOWN) + "…" : match;
    return names + " " + row.getPriority() + " " + shown;
  }
}
