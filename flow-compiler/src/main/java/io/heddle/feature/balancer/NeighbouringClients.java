package io.heddle.feature.balancer;

import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.balancer.ServiceSources.Own;
import io.heddle.feature.nat.Gate;
import io.heddle.feature.nat.Nats;
import io.heddle.feature.nat.Selection;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RoutingTables.GatewayBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.model.net.Address;
import io.heddle.v1.Nat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Clients in the network into which a router sends their requests. The back end would reply to them
 * directly, so they get the router's address there, unless a NAT rule gives them another source.
 */
final class NeighbouringClients {
  /** The NAT rules of each router that leave some of their packets as they are. */
  static final Relation<UUID, UUID> EXEMPTING =
      new Relation<>("EXEMPTING_NATS", Nat.class, NeighbouringClients::exempting);

  private NeighbouringClients() {}

  private static List<Pair<UUID, UUID>> exempting(UUID nat, Reads network) {
    var row = network.get(Nat.class, nat).orElseThrow();
    boolean exempts =
        row.hasExemptedExtIps()
            || network
                .ask(new Nats.Written(nat))
                .rule()
                .filter(Nats.Rule::keepsAddress)
                .isPresent();
    return exempts
        ? row.getRoutersList().stream()
            .map(router -> new Pair<>(UUID.fromString(router), nat))
            .toList()
        : List.of();
  }

  static void emit(Gate gate, Reads network, Emission.Sink out) {
    var networks = new LinkedHashMap<Match, Own>();
    for (var own : Own.of(gate.port())) {
      var source = Family.of(own.ip()).source();
      networks.putIfAbsent(gate.leaving().andIp(source, own.ip(), own.length()), own);
      var itself = gate.leaving().andIp(source, own.ip()).and(Flag.BALANCED, true);
      out.flow(
          gate.layer(), Flow.of(Table.GATEWAY, GatewayBands.SAME_NETWORK.top(), itself).proceed());
    }

    var exempted = new LinkedHashMap<Match, Address>();
    networks.forEach(
        (from, own) -> {
          ServiceSources.emitForced(gate, GatewayBands.UNTRANSLATED_CLIENTS, from, own.ip(), out);
          boolean several =
              networks.values().stream()
                  .anyMatch(
                      other -> !other.equals(own) && Family.of(other.ip()) == Family.of(own.ip()));
          if (several) {
            emitBetweenNetworks(gate, own, from, out);
          }
          var bypassing = several ? to(own, from) : from;
          unchanged(gate, network)
              .flatMap(packets -> bypassing.intersection(packets).stream())
              .forEach(packets -> exempted.putIfAbsent(packets, own.ip()));
        });
    exempted.forEach(
        (packets, ip) ->
            ServiceSources.emitForced(gate, GatewayBands.SAME_NETWORK, packets, ip, out));
  }

  /** A back end in one network of a port replies to clients in the others through the router. */
  private static void emitBetweenNetworks(Gate gate, Own own, Match from, Emission.Sink out) {
    var band = GatewayBands.UNTRANSLATED_CLIENTS;
    var others = to(own, gate.leaving()).and(Flag.BALANCED, true);
    out.flow(gate.layer(), gate.existing(Table.GATEWAY, band.plus(1), others, Table.TRANSLATED));
    ServiceSources.emitForced(gate, band.top(), to(own, from), own.ip(), out);
  }

  private static Match to(Own own, Match packets) {
    return Match.ALL.andDestination(own.ip(), own.length()).intersection(packets).orElseThrow();
  }

  private static Stream<Match> unchanged(Gate gate, Reads network) {
    var at = new Gate.At(gate.port().uuid(), gate.chassis());
    return network.related(EXEMPTING, gate.port().router()).stream()
        .sorted()
        .flatMap(nat -> Selection.unchanged(at, nat, network).stream());
  }
}
