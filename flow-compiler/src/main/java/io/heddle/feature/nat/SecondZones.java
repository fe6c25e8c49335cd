package io.heddle.feature.nat;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.l3.RouterZones;
import io.heddle.feature.nat.Gate.At;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.IcmpErrors;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterNatBands;
import io.heddle.framework.flow.RouterInTables.RouterTranslatedBands;
import io.heddle.framework.flow.RoutingTables.GatewayBands;
import io.heddle.framework.flow.RoutingTables.TranslatedBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Presence;
import io.heddle.model.migration.KeptZones;
import io.heddle.model.schema.Uuids;
import io.heddle.v1.KeptZone;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.Nat;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Routers on a host that Heddle has taken over from OVN. OVN stores connections with a translated
 * destination in a second zone, and so does Heddle there: OVN's connections continue, and Heddle's
 * continue if the host returns to OVN.
 *
 * <p>Other flows expect to find all connections in the zone that they use. So packets that may be
 * replies in the other zone are looked up there first, and then pass the same table again.
 */
final class SecondZones {
  static final List<Rule<?>> RULES =
      List.of(Rule.forEach(Domain.rows(KeptZone.class), SecondZones::emit));

  private static final Bits TRACKED = Bits.of(ConnectionState.TRACKED.bit());
  private static final Bits REPLY = TRACKED.or(Bits.of(ConnectionState.REPLY.bit()));

  /** OVN's ct_mark.force_snat. */
  private static final Bits FORCED = Bits.of(1 << 3);

  private SecondZones() {}

  /** Finds replies to a source that is also the destination of a row. */
  static void emitEntrance(Gate gate, Match to, Set<UUID> nats, Reads network, Emission.Sink out) {
    var zone = gate.zone();
    if (zone.destinations() == zone.number()
        || nats.stream()
            .flatMap(nat -> Nats.read(nat, network).rule().stream())
            .noneMatch(rule -> rule.ofDestinations() && !rule.stateless())) {
      return;
    }
    // Services have looked for the connections of ICMP errors.
    var tracked = to.and(Field.CT_STATE, TRACKED, TRACKED).and(Field.CT_ZONE, zone.destinations());
    for (var packets : List.of(to.and(Field.CT_STATE, Bits.ZERO, TRACKED), tracked)) {
      IcmpErrors.including(
              Table.ROUTER_IN_NAT,
              RouterNatBands.OTHER_ZONE,
              packets,
              gate.existing(Table.ROUTER_IN_NAT))
          .forEach(flow -> out.flow(gate.layer(), flow));
    }
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(KeptZone.class, uuid).orElseThrow();
    var gates =
        Uuids.parse(row.getUser())
            .filter(
                router ->
                    row.getUse().equals(KeptZones.DESTINATIONS) && translates(router, network))
            .map(router -> gates(router, UUID.fromString(row.getChassis()), network))
            .orElse(List.of());
    gates.forEach(gate -> emitLeaving(gate, out));
    gates.stream().findFirst().ifPresent(gate -> emitRouter(gate, out));
  }

  private static boolean translates(UUID router, Reads network) {
    return !network.index(Nat.class, "routers", router.toString()).isEmpty()
        || !network.related(RouterZones.TRANSLATING, router).isEmpty();
  }

  /** The ports at which a chassis translates, as their gateway or for its own VMs. */
  private static List<Gate> gates(UUID router, UUID chassis, Reads network) {
    var gateways = network.ask(new Gate.GatesOf(router));
    return network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
        .sorted()
        .map(port -> new At(port, chassis))
        .filter(at -> gateways.contains(at) || hasPort(at, network))
        .flatMap(at -> Gate.of(at, network).stream())
        .filter(gate -> gate.zone().destinations() != gate.zone().number())
        .toList();
  }

  /** Whether a host has a gateway port for floating addresses, or for services that it balances. */
  private static boolean hasPort(At at, Reads network) {
    return !network.related(NatKeys.FLOATING, at).isEmpty()
        || network
            .related(Presence.LAYERS, at.chassis())
            .contains(new Layer.GatewayPort(at.port()));
  }

  /** Translates replies from a translated destination back. They keep that source. */
  private static void emitLeaving(Gate gate, Emission.Sink out) {
    var lookUp = gate.existingDestination(Table.GATEWAY);
    for (var family : Family.values()) {
      var untracked = family.of(gate.leaving()).and(Field.CT_STATE, Bits.ZERO, TRACKED);
      IcmpErrors.including(Table.GATEWAY, GatewayBands.OTHER_ZONE, untracked, List.of(lookUp))
          .forEach(flow -> out.flow(gate.layer(), flow));
    }
    var found = replies(gate.leaving(), ConnectionState.SOURCE_TRANSLATED);
    out.flow(gate.layer(), Flow.of(Table.GATEWAY, GatewayBands.OTHER_ZONE.top(), found).proceed());
  }

  private static void emitRouter(Gate gate, Emission.Sink out) {
    var here = Match.of(Field.DATAPATH, gate.port().datapath());
    var found =
        replies(here, ConnectionState.DESTINATION_TRANSLATED)
            .and(Field.CT_ZONE, gate.zone().number());
    out.flow(
        gate.layer(),
        Flow.of(Table.ROUTER_IN_NAT, RouterNatBands.OTHER_ZONE.top(), found).proceed());
    // Packets that need no other look-up may be invalid in this zone.
    var lookedUp =
        Match.ALL
            .and(Field.CT_STATE, TRACKED, TRACKED)
            .and(Field.CT_ZONE, gate.zone().destinations());
    out.flow(
        gate.layer(),
        Flow.of(
                Table.TRANSLATED,
                TranslatedBands.OTHER_ZONE,
                lookedUp,
                ctClear(),
                clear(Flag.TRANSLATES))
            .proceed());
    // Not so the errors that need their connection (LateErrors).
    var invalid = Bits.of(ConnectionState.INVALID.bit());
    var late = lookedUp.and(Flag.TRANSLATES, true).and(Field.CT_STATE, invalid, invalid);
    out.flow(gate.layer(), Flow.of(Table.TRANSLATED, TranslatedBands.OTHER_ZONE.top(), late));
    var forced = here.and(Field.CT_STATE, TRACKED, REPLY).and(Field.CT_MARK, FORCED, FORCED);
    out.flow(
        gate.layer(),
        Flow.of(
                Table.ROUTER_IN_TRANSLATED,
                RouterTranslatedBands.KEPT_SERVICES,
                forced,
                set(Flag.BALANCED),
                set(Flag.STORED))
            .proceed());
  }

  private static Match replies(Match packets, ConnectionState translated) {
    var state = REPLY.or(Bits.of(translated.bit()));
    return packets.and(Field.CT_STATE, state, state);
  }
}
