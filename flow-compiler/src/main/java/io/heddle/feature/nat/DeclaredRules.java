package io.heddle.feature.nat;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.RoutingTables.GatewayBands;
import io.heddle.framework.flow.StatefulActions.BackendUse;
import io.heddle.framework.flow.StatefulActions.NatRule;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Lets flows name their NAT rules, so that a change ends the UDP and SCTP connections that it
 * outdates.
 */
final class DeclaredRules {
  private DeclaredRules() {}

  /** False for a zone that the router shares with its host. */
  private record Declares(UUID router) implements Query.Inline<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.ask(new Gate.ZoneOf(router)).flatMap(Gate.Zone::owner).isPresent();
    }
  }

  /** Adds the declaration to the flows of a row. */
  static List<Flow> ofRow(
      List<Flow> flows, NatKeys.Case decided, UUID nat, Gate gate, Reads network) {
    var rule = Nats.read(nat, network).rule().orElseThrow();
    var selected = decided.packets();
    if (rule.stateless()
        || selected.effect() == Selection.Effect.REFUSE
        || !network.ask(new Declares(gate.port().router()))) {
      return flows;
    }
    boolean leaving = decided.leaving();
    var family = Family.of(rule.external());
    var remote = selected.packets().get(leaving ? family.destination() : family.source());
    var single = remote.filter(some -> some.mask().equals(Bits.ones(family.width())));
    // Only values that later versions compute alike, or an upgrade would end connections.
    var condition =
        network.get(Nat.class, nat).orElseThrow().getMatch().strip()
            + remote
                .filter(any -> single.isEmpty())
                .map(some -> some.value() + "/" + some.mask())
                .orElse("");
    boolean translates = selected.effect() == Selection.Effect.TRANSLATE && !rule.keepsAddress();
    var zone = gate.zone();
    var declared =
        new NatRule(
            !leaving && translates ? zone.destinations() : zone.number(),
            zone.owner().isPresent(),
            leaving,
            leaving ? rule.logical() : rule.external(),
            leaving ? rule.length() : family.width(),
            single.map(some -> family.address(some.value())),
            selected.priority().value() - GatewayBands.ROWS.value(),
            condition.hashCode(),
            Optional.of(leaving ? rule.external() : rule.logical()).filter(any -> translates),
            rule.ports()
                .filter(any -> translates)
                .map(range -> range.first() << Short.SIZE | range.last())
                .orElse(0));
    return with(flows, Stream.of(declared));
  }

  /** Adds declarations to the flows that store the connections which no row selects. */
  static List<Flow> ofOthers(List<Flow> flows, Family family, Gate gate, Reads network) {
    if (!network.ask(new Declares(gate.port().router()))) {
      return flows;
    }
    var all = family.address(Bits.ZERO);
    var zone = gate.zone();
    return with(
        flows,
        Stream.of(true, false)
            .map(
                leaving ->
                    new NatRule(
                        zone.number(),
                        zone.owner().isPresent(),
                        leaving,
                        all,
                        0,
                        Optional.empty(),
                        -1,
                        0,
                        Optional.empty(),
                        0)));
  }

  /** The flows come and go together, so one of them is enough. */
  private static List<Flow> with(List<Flow> flows, Stream<NatRule> rules) {
    var first = flows.get(0);
    var actions = Stream.<Action>concat(rules.map(BackendUse::ofRule), first.actions().stream());
    var all = new ArrayList<>(flows);
    all.set(0, first.with(first.match(), actions.toList()));
    return all;
  }
}
