package io.heddle.feature.nat;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.l3.PeerLinks;
import io.heddle.feature.nat.Gate.At;
import io.heddle.feature.nat.GatewayRouters.Way;
import io.heddle.feature.nat.NatKeys.Case;
import io.heddle.feature.nat.NatKeys.Entrance;
import io.heddle.feature.nat.NatKeys.Inside;
import io.heddle.feature.nat.NatKeys.Own;
import io.heddle.feature.nat.Nats.PlacesOf;
import io.heddle.feature.nat.Translations.Scope;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.IcmpErrors;
import io.heddle.framework.flow.Mark;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.RouterInTables.RouterNatBands;
import io.heddle.framework.flow.RoutingTables.GatewayBands;
import io.heddle.framework.flow.RoutingTables.TranslatedBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.OwnAddress;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Translates addresses at gateway ports (RFC 3022): the source of connections that leave the router
 * there, and the destination of those that enter. Each router needs only one connection tracking
 * zone, because connection tracking also translates the replies, and ICMP errors about a
 * connection, back. If a host outside opens a connection to a logical address, the replies keep
 * this address, even if a row translates new connections from there.
 *
 * <p>Gateways translate, except for addresses that the chassis of their VM translates ({@link
 * FloatingAddresses}). Packets for an external address that belong to no connection and have no
 * translation are dropped.
 */
public final class AddressTranslation implements Feature {

  private static final Bits TRACKED = Bits.of(ConnectionState.TRACKED.bit());

  private static final Bits INVALID = Bits.of(ConnectionState.INVALID.bit());

  /**
   * States of packets that may leave without a new translation: replies, packets whose source was
   * translated, and ICMP errors about a connection, which have a translation only if the connection
   * has one.
   */
  private static final Bits SETTLED =
      Bits.of(
          ConnectionState.REPLY.bit()
              | ConnectionState.SOURCE_TRANSLATED.bit()
              | ConnectionState.RELATED.bit());

  @Override
  public List<Relation<?, ?>> relations() {
    return Relation.all(
        NatKeys.RELATIONS, List.of(GatewayConnections.RECEIVERS), DivertedHairpins.RELATIONS);
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(PacketIns.replied(Set.of(Punt.QUOTED_ADDRESS), store -> new StatelessErrors()));
  }

  @Override
  public List<Relation<?, ?>> exports() {
    return Relation.all(Translations.RELATIONS, GatewayConnections.RELATIONS);
  }

  @Override
  public List<Relation<?, ?>> bills() {
    return List.of(Selection.BILLS);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return Stream.of(
            List.of(
                Rule.fixed(AddressTranslation::emitTranslated),
                Rule.forEach(Domain.rows(Nat.class), AddressTranslation::report),
                Rule.forEach(Domain.keys(NatKeys.GATEWAYS), AddressTranslation::emitGateway),
                Rule.forEach(Domain.keys(NatKeys.CASES), AddressTranslation::emitCase),
                Rule.forEach(Domain.keys(NatKeys.INSIDES), AddressTranslation::emitInside),
                Rule.forEach(Domain.keys(NatKeys.OWN), AddressTranslation::emitOwn),
                Rule.forEach(Domain.keys(NatKeys.ENTRANCES), AddressTranslation::emitEntrance)),
            ExternalAddresses.RULES,
            ForcedSources.RULES,
            FormerGateways.RULES,
            GatewayRouters.RULES,
            FloatingAddresses.RULES,
            FloatingDetours.RULES,
            GatewayConnections.RULES,
            OwnSources.RULES,
            ErrorSources.RULES,
            SecondZones.RULES,
            SharedSources.RULES)
        .<Rule<?>>flatMap(List::stream)
        .toList();
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(Nat.class, uuid).orElseThrow();
    var read = Nats.read(uuid, network);
    var name = row.getType() + " " + row.getExternalIp() + " " + row.getLogicalIp();
    var faults = new LinkedHashSet<>(read.faults());
    for (var router : read.rule().isPresent() ? Nats.routers(uuid, network) : List.<UUID>of()) {
      var places = network.ask(new PlacesOf(uuid, router));
      if (places.scope() instanceof Scope.Gateways && places.all().isEmpty()) {
        // The port reports that it has no gateway.
        continue;
      }
      if (places.port().isEmpty()) {
        faults.add(
            row.hasGatewayPort()
                ? "has no effect: its gateway_port is no gateway port of the router; set one that"
                    + " is"
                : "has no effect: its router has no gateway; assign a chassis to one of its ports");
        continue;
      }
      if (places.scope() instanceof Scope.Gateways gateways) {
        gateways
            .why()
            .ifPresent(
                why -> {
                  var message = "translated at the gateway: " + why;
                  out.problem(Impact.NOTICE, "Nat", name, message);
                });
      }
      var port = places.port().get();
      if (network
              .ask(new RouterPortOf(port))
              .flatMap(p -> Routing.attached(p.name(), network))
              .isEmpty()
          && network.ask(new PeerLinks.GatewayOf(port)).isEmpty()) {
        var end = network.get(LogicalRouterPort.class, port).orElseThrow().getName();
        faults.add("has no effect: port " + end + " leads to no switch; connect it with one");
        continue;
      }
      for (boolean leaving : List.of(true, false)) {
        faults.addAll(
            Selection.at(new At(port, Optional.empty()), uuid, leaving, network).faults());
      }
    }
    faults.forEach(fault -> out.problem("Nat", name, fault));
  }

  /**
   * Drops packets that a gateway should have translated but could not, and lets the others leave.
   */
  private static void emitTranslated(Emission.Sink out) {
    KnownConnections.emit(out);
    LateErrors.emit(out);
    EarlyTranslations.emitLeaving(out);
    var layer = new Layer.Pipeline();
    // Skips a table in which only packets from connection tracking can match, to save a look-up.
    out.flow(
        layer,
        Flow.of(Table.ROUTER_IN_NAT, RouterNatBands.UNTRANSLATED, Match.ALL)
            .then(Table.ROUTER_IN_LOCAL));
    // TC lacks the states snat and dnat, so the search for established and untracked packets ends
    // above them.
    var established = TRACKED.or(Bits.of(ConnectionState.ESTABLISHED.bit()));
    var reply = Bits.of(ConnectionState.REPLY.bit());
    for (var settled :
        List.of(
            Match.ALL.and(Field.CT_STATE, established.or(reply), established.or(reply)),
            Match.ALL
                .and(Flag.TRANSLATES, true)
                .and(Flag.FAULTY_NAT, false)
                .and(Field.CT_STATE, established, established.or(reply)))) {
      out.flow(
          layer,
          Flow.of(
                  Table.TRANSLATED,
                  TranslatedBands.SETTLED,
                  settled,
                  ctClear(),
                  clear(Flag.TRANSLATES))
              .proceed());
    }
    var untracked = Match.ALL.and(Field.CT_STATE, Bits.ZERO, TRACKED);
    out.flow(layer, Flow.of(Table.TRANSLATED, TranslatedBands.SETTLED, untracked).proceed());
    // Open vSwitch does not translate a packet if no port is left for its connection. The packet
    // must not leave with its logical address.
    out.flow(
        layer,
        Flow.of(
            Table.TRANSLATED,
            TranslatedBands.UNTRANSLATED,
            Match.ALL
                .and(Flag.TRANSLATES, true)
                .and(Field.CT_STATE, TRACKED, TRACKED.or(SETTLED))));
    // The userspace datapath releases the fragments of a datagram that never became complete among
    // other packets, untranslated and in this state.
    var released = Match.ALL.and(Field.CT_STATE, INVALID, INVALID.or(TRACKED));
    out.flow(layer, Flow.of(Table.TRANSLATED, TranslatedBands.RELEASED, released));
    out.flow(
        layer,
        Flow.of(
                Table.TRANSLATED,
                TranslatedBands.OTHERS,
                Match.ALL.and(Field.CT_STATE, TRACKED, TRACKED),
                ctClear(),
                clear(Flag.TRANSLATES))
            .proceed());
  }

  /**
   * Applies existing translations to packets that no row selects. They may be replies in a
   * connection whose destination the router has translated.
   */
  private static void emitGateway(At at, Reads network, Emission.Sink out) {
    Gate.of(at, network)
        .ifPresent(
            gate -> {
              for (var family : EnumSet.copyOf(network.related(NatKeys.GATEWAYS, at))) {
                var match = family.of(gate.leaving());
                out.flow(
                    gate.layer(),
                    gate.existing(
                        Table.GATEWAY,
                        GatewayBands.TRANSLATED_CONNECTIONS,
                        match,
                        Table.TRANSLATED));
              }
              EarlyTranslations.emitEntering(gate, out);
              FormerGateways.emitArrival(gate, network, out);
            });
  }

  private static void emitCase(Case decided, Reads network, Emission.Sink out) {
    var selected = decided.packets();
    Gate.of(decided.at(), network)
        .ifPresent(
            gate -> {
              boolean leaving = decided.leaving();
              var nats = network.related(NatKeys.CASES, decided);
              var nat =
                  leaving ? Nats.firstAt(gate.port(), nats, network) : Nats.first(nats, network);
              if (leaving && floating(nat, gate, network)) {
                var match = gate.leaving().and(Flag.KEEPS_SOURCE, false).and(selected.packets());
                var stays = Flow.of(Table.TO_GATEWAY, selected.priority(), match);
                out.flow(gate.layer(), stays.proceed());
              }
              var rule = Nats.read(nat, network).rule().orElseThrow();
              var table = leaving ? Table.GATEWAY : Table.ROUTER_IN_NAT;
              var next = leaving ? Table.TRANSLATED : Table.ROUTER_IN_LOCAL;
              boolean rewritten =
                  rule.stateless() && selected.effect() == Selection.Effect.TRANSLATE;
              var ways =
                  leaving
                      ? leaving(selected.effect(), rule, gate, network)
                      : entering(selected.effect(), rule, gate, network);
              var priority = selected.priority();
              var decision = Decision.of(nat, selected.effect().reason());
              for (var way : ways) {
                var match = way.packets().and(selected.packets());
                var flows =
                    rewritten
                        ? List.of(Flow.of(table, priority, match, way.actions()).then(next))
                        : IcmpErrors.including(table, priority, match, way.actions());
                DeclaredRules.ofRow(flows, decided, nat, gate, network)
                    .forEach(flow -> out.flow(gate.layer(), flow, decision));
              }
              if (rewritten && QuotedPackets.translatesErrors(nat, network)) {
                var errors =
                    leaving
                        ? QuotedPackets.leaving(gate, rule, priority, selected.packets(), network)
                        : QuotedPackets.entering(decided.at(), gate, rule, selected, network);
                errors.forEach(flow -> out.flow(gate.layer(), flow, decision));
              }
            });
  }

  private static List<Way> entering(
      Selection.Effect effect, Nats.Rule rule, Gate gate, Reads network) {
    var actions = new ArrayList<Action>();
    if (effect != Selection.Effect.TRANSLATE) {
      actions.addAll(gate.existing(Table.ROUTER_IN_TRANSLATED));
    } else if (rule.stateless()) {
      var ip = rule.logical();
      actions.addAll(Action.loadWide(Family.of(ip).destination(), Bits.of(ip)));
    } else {
      if (GatewayRouters.is(gate, network)) {
        actions.add(set(Flag.STORED));
      }
      var next = Table.ROUTER_IN_TRANSLATED;
      actions.addAll(
          rule.keepsAddress() ? gate.store(next) : gate.translate(rule.destination(), next));
    }
    return List.of(new Way(GatewayRouters.entered(gate, network), actions));
  }

  private static List<Way> leaving(
      Selection.Effect effect, Nats.Rule rule, Gate gate, Reads network) {
    if (effect == Selection.Effect.REFUSE) {
      var actions = new ArrayList<Action>(List.of(set(Flag.TRANSLATES), set(Flag.FAULTY_NAT)));
      actions.addAll(gate.existing(Table.TRANSLATED));
      return List.of(new Way(GatewayRouters.leaving(gate, network), actions));
    }
    if (effect != Selection.Effect.TRANSLATE) {
      return GatewayRouters.untranslated(gate, network);
    }
    if (rule.stateless()) {
      var ip = rule.external();
      var rewrite = new ArrayList<>(Action.loadWide(Family.of(ip).source(), Bits.of(ip)));
      rewrite.add(clear(Mark.REPLY));
      return GatewayRouters.rewritten(gate, rewrite, network);
    }
    var actions = new ArrayList<Action>(List.of(set(Flag.TRANSLATES)));
    actions.addAll(gate.translate(rule.source(), Table.TRANSLATED));
    return List.of(new Way(GatewayRouters.leaving(gate, network), actions));
  }

  /** Whether the chassis translates the row's packets instead of the gateway. */
  private static boolean floating(UUID nat, Gate gate, Reads network) {
    return network.ask(new PlacesOf(nat, gate.port().router())).scope() instanceof Scope.OfPort;
  }

  /**
   * Stores connections that hosts outside open to a logical address, so that the router recognises
   * the replies and does not translate them.
   */
  private static void emitInside(Inside inside, Reads network, Emission.Sink out) {
    Gate.of(inside.at(), network)
        .filter(gate -> !isInLargerNetwork(inside, network))
        .ifPresent(
            gate -> {
              var ip = inside.logical();
              var match = gate.entered().andDestination(ip, inside.length());
              out.flow(
                  gate.layer(),
                  Flow.of(
                      Table.ROUTER_IN_NAT,
                      RouterNatBands.INSIDE,
                      match,
                      gate.remember(Table.ROUTER_IN_LOCAL)));
              LateErrors.emitMark(inside, gate, network, out);
            });
  }

  private static boolean isInLargerNetwork(Inside inside, Reads network) {
    return network.related(NatKeys.LENGTHS, inside.at()).stream()
        .filter(length -> length < inside.length())
        .map(length -> new Inside(inside.at(), inside.logical().network(length), length))
        .anyMatch(larger -> !network.related(NatKeys.INSIDES, larger).isEmpty());
  }

  /**
   * Applies only existing translations to the router's own packets, such as replies to pings. An
   * ICMP error that is about no connection must not leave from an address of an inner port.
   */
  private static void emitOwn(Own own, Reads network, Emission.Sink out) {
    Gate.of(own.at(), network)
        .ifPresent(
            gate -> {
              var from = gate.leaving().andSource(own.ip());
              out.flow(
                  gate.layer(),
                  KnownConnections.of(
                      gate.zone(),
                      isPrivate(own, gate, network),
                      Table.GATEWAY,
                      GatewayBands.OWN_PACKETS,
                      from,
                      Table.TRANSLATED));
            });
  }

  /** Whether hosts at the gate know the address neither as the port's nor as an external one. */
  private static boolean isPrivate(Own own, Gate gate, Reads network) {
    return !GatewayRouters.is(gate, network)
        && gate.port().addresses().ips().stream().noneMatch(own.ip()::equals)
        && network.related(NatKeys.ENTRANCES, new Entrance(own.at(), own.ip())).isEmpty();
  }

  private static void emitEntrance(Entrance entrance, Reads network, Emission.Sink out) {
    Gate.of(entrance.at(), network).ifPresent(gate -> emitEntrance(entrance, gate, network, out));
    QuotedPackets.emit(entrance, network, out);
    FloatingAddresses.emitSender(entrance, network, out);
  }

  private static void emitEntrance(Entrance entrance, Gate gate, Reads network, Emission.Sink out) {
    var ip = entrance.external();
    var to = GatewayRouters.entered(gate, network).andDestination(ip);
    boolean own = network.ask(new OwnAddress(gate.port().router(), ip));
    var nats = network.related(NatKeys.ENTRANCES, entrance);
    SecondZones.emitEntrance(gate, to, nats, network, out);
    if (nats.stream().noneMatch(nat -> tracksAllEntering(nat, network))) {
      // Connections to services may share the router's own addresses.
      boolean shared = own || GatewayRouters.is(gate, network);
      var next = shared ? Table.ROUTER_IN_TRANSLATED : Table.ROUTER_IN_LOCAL;
      out.flow(
          gate.layer(),
          gate.existing(Table.ROUTER_IN_NAT, RouterNatBands.EXTERNAL_ADDRESSES, to, next),
          replies(nats));
    }
    if (own || nats.stream().noneMatch(nat -> keepsAddress(nat, network))) {
      FormerGateways.emitUnknown(gate, to, own, nats, network, out);
    }
  }

  private static boolean tracksAllEntering(UUID nat, Reads network) {
    var read = Nats.read(nat, network);
    return read.faults().isEmpty()
        && read.rule().filter(rule -> rule.ofDestinations() && !rule.stateless()).isPresent()
        && !Selection.isConditional(network.get(Nat.class, nat).orElseThrow());
  }

  private static boolean keepsAddress(UUID nat, Reads network) {
    return Nats.read(nat, network).rule().filter(Nats.Rule::keepsAddress).isPresent();
  }

  /**
   * Names the row in traces if only one row can have translated the connections of these packets.
   */
  static Decision replies(Set<UUID> nats) {
    var reason = "translated back";
    return nats.size() == 1
        ? Decision.answer(nats.iterator().next(), reason)
        : Decision.answer(reason);
  }
}
