package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.balancer.Services.DatagramAddress;
import io.heddle.feature.balancer.Services.Offer;
import io.heddle.feature.nat.Gate;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.IcmpErrors;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterChooseBands;
import io.heddle.framework.flow.RouterInTables.RouterServicesBands;
import io.heddle.framework.flow.RouterInTables.RouterTranslatedBands;
import io.heddle.framework.flow.RoutingTables.GatewayBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Routing.RouterName;
import io.heddle.model.gateway.GatewayChoice;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Balances connections to services of routers. A router that is on one chassis balances packets
 * from all its ports, others those that enter by a gateway port. The gateway chooses a back end and
 * translates the destination in the router's connection tracking zone. Replies, and ICMP errors in
 * both directions, are translated back by their connection.
 */
public final class RouterServices implements Feature {
  // Priorities in ROUTER_IN_SERVICE_TRACK.
  static final int NO_SERVICE = 100;
  static final int ERRORS = 200;

  private static final Bits TRACKED = bits(ConnectionState.TRACKED);
  private static final Bits REPLY = bits(ConnectionState.REPLY);
  private static final Bits RELATED = bits(ConnectionState.TRACKED, ConnectionState.RELATED);
  private static final Bits INVALID = bits(ConnectionState.TRACKED, ConnectionState.INVALID);
  private static final Bits TRANSLATED =
      bits(ConnectionState.TRACKED, ConnectionState.NEW, ConnectionState.DESTINATION_TRANSLATED);

  private static Bits bits(ConnectionState... states) {
    return Bits.of(Stream.of(states).mapToInt(ConnectionState::bit).sum());
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return Stream.of(
            ServiceAddresses.RELATIONS,
            List.of(ServiceSources.HOLDERS, LongRequests.RECEIVERS, OutlyingServices.FRONTENDS),
            List.of(NeighbouringClients.EXEMPTING),
            OutsideBackends.RELATIONS,
            LocalServices.RELATIONS,
            StatelessServices.RELATIONS)
        .<Relation<?, ?>>flatMap(List::stream)
        .toList();
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return Stream.of(
            List.of(
                Rule.fixed(RouterServices::emit),
                Rule.forEach(Domain.keys(BalancingRouters.SOURCES), RouterServices::emitRouter),
                Rule.forEach(Domain.keys(Services.SIZES), RouterServices::emitChoice),
                Rule.forEach(Domain.keys(Services.OFFERS), RouterServices::emitBackends),
                Rule.forEach(Domain.keys(Services.DATAGRAMS), RouterServices::emitFragments),
                Rule.forEach(ServiceSources.ROUTERS, ServiceSources::emit),
                Rule.forEach(Domain.keys(ServiceSources.HOLDERS), ServiceSources::emitHolder)),
            ServiceAddresses.RULES,
            List.of(LongRequests.RULE, OutlyingServices.RULE, EqualPorts.RULE),
            OutsideBackends.RULES,
            LocalServices.RULES,
            StatelessServices.RULES)
        .<Rule<?>>flatMap(List::stream)
        .toList();
  }

  private static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    // Another router may have balanced the packet before.
    out.flow(
        layer,
        Flow.of(
                Table.ROUTER_IN_SERVICES,
                RouterServicesBands.OTHERS,
                Match.ALL,
                clear(Flag.BALANCED),
                clear(Flag.KEEPS_SOURCE),
                clear(Flag.STORED))
            .then(Table.ROUTER_IN_NAT));
    emitTracking(layer, out);

    var others = Match.of(Field.SERVICE, 0);
    out.flow(
        layer,
        Flow.of(
                Table.ROUTER_IN_CHOOSE,
                RouterChooseBands.NO_SERVICE.top(),
                others.and(Field.CT_STATE, RELATED, RELATED))
            .then(Table.ROUTER_IN_TRANSLATED));
    out.flow(
        layer,
        Flow.of(Table.ROUTER_IN_CHOOSE, RouterChooseBands.NO_SERVICE, others)
            .then(Table.ROUTER_IN_NAT));
    // Above the next flow, whose state TC lacks, so that the search ends before it.
    var established = bits(ConnectionState.TRACKED, ConnectionState.ESTABLISHED);
    out.flow(
        layer,
        Flow.of(
                Table.ROUTER_IN_CHOOSE,
                RouterChooseBands.KNOWN.top(),
                Match.ALL.and(Field.CT_STATE, established, established))
            .then(Table.ROUTER_IN_TRANSLATED));
    // Packets that the client sends before the first reply.
    var again = Match.ALL.and(Field.CT_STATE, TRANSLATED, TRANSLATED);
    out.flow(
        layer,
        Flow.of(Table.ROUTER_IN_CHOOSE, RouterChooseBands.KNOWN, again)
            .then(Table.ROUTER_IN_TRANSLATED));
    var invalid = Match.ALL.and(Field.CT_STATE, INVALID, INVALID);
    out.flow(
        layer,
        Flow.of(Table.ROUTER_IN_CHOOSE, RouterChooseBands.INVALID, invalid),
        Decision.without("belongs to no connection with the service"));
    out.flow(
        layer,
        Flow.of(Table.ROUTER_IN_CHOOSE, RouterChooseBands.CHOICES, Match.ALL)
            .then(Table.ROUTER_IN_TRANSLATED));

    var mark = Match.ALL.and(Field.CT_STATE, TRACKED, TRACKED.or(REPLY));
    out.flow(
        layer,
        Flow.of(
                Table.ROUTER_IN_TRANSLATED,
                RouterTranslatedBands.SERVICES,
                mark.and(Field.CT_MARK, Bits.of(Balancing.BALANCED), Balancing.MARK),
                set(Flag.BALANCED),
                set(Flag.STORED))
            .proceed());
    out.flow(
        layer,
        Flow.of(
                Table.ROUTER_IN_TRANSLATED,
                RouterTranslatedBands.SERVICES,
                mark.and(Field.CT_MARK, Bits.of(Balancing.KEEPS_SOURCE), Balancing.MARK),
                set(Flag.KEEPS_SOURCE))
            .proceed());
  }

  /**
   * Any host on the path can send an ICMP error, so only connection tracking finds the back end
   * that it is for.
   */
  private static void emitTracking(Layer layer, Emission.Sink out) {
    var table = Table.ROUTER_IN_SERVICE_TRACK;
    out.flow(
        layer, Flow.of(table, NO_SERVICE, Match.of(Field.SERVICE, 0)).then(Table.ROUTER_IN_NAT));
    for (var family : Family.values()) {
      out.flow(layer, Flow.of(table, 50, family.packets(), existing()));
      var translate = IcmpErrors.translate(Balancing.ROUTER_ZONE, Table.ROUTER_IN_CHOOSE);
      for (var error : IcmpErrors.among(family.packets())) {
        out.flow(layer, Flow.of(table, ERRORS, error, translate));
      }
    }
  }

  /** Applies the translation of an existing connection. */
  private static Action existing() {
    return new Action.Ct(
        Balancing.ROUTER_ZONE,
        false,
        Optional.of(Table.ROUTER_IN_CHOOSE),
        Optional.of(Translation.EXISTING),
        List.of());
  }

  private static void emitChoice(int size, Reads network, Emission.Sink out) {
    if (network.ask(new BalancingRouters.Exist())) {
      Choice.emit(size, Balancing.ROUTER, out);
    }
  }

  private static void emitBackends(Offer offer, Reads network, Emission.Sink out) {
    if (network.ask(new BalancingRouters.Have(offer.source()))) {
      Backends.emit(Service.of(offer, Balancing.ROUTER, network), offer, network, out);
    }
  }

  private static void emitFragments(DatagramAddress address, Reads network, Emission.Sink out) {
    if (network.ask(new BalancingRouters.Have(address.source()))) {
      LaterFragments.emit(address, Balancing.ROUTER, network, out);
    }
  }

  private static void emitRouter(UUID router, Reads network, Emission.Sink out) {
    var sources = network.related(BalancingRouters.SOURCES, router);
    if (network.ask(new Gate.Nowhere(router))
        && !sources.stream().allMatch(source -> ServiceScopes.areInSwitches(source, network))) {
      out.problem(
          "LogicalRouter",
          network.ask(new RouterName(router)),
          "its load balancers have no effect, because it has no gateway port:"
              + " add them to the switches of the clients");
    }
    boolean central = GatewayChoice.ofRouter(router, network).isPresent();
    var lookUps = SwitchServices.lookUps(sources, network);
    var done = new HashSet<Layer>();
    var gates = new ArrayList<>(Gate.all(router, network));
    gates.addAll(LocalServices.emitGates(router, network, out));
    for (var gate : gates) {
      if (!central || done.add(gate.layer())) {
        var here = central ? Match.of(Field.DATAPATH, gate.port().datapath()) : gate.entered();
        emitLookUps(gate, here, lookUps, out);
      }
      for (var family : Family.values()) {
        out.flow(
            gate.layer(),
            gate.existing(
                Table.GATEWAY,
                GatewayBands.SERVICE_CONNECTIONS,
                family.of(gate.leaving()),
                Table.TRANSLATED));
      }
    }
  }

  private static void emitLookUps(Gate gate, Match here, List<Action> lookUps, Emission.Sink out) {
    var actions = new ArrayList<Action>(gate.zone().owner().stream().toList());
    actions.add(load(Field.ROUTER_ZONE, gate.zone().destinations()));
    actions.add(load(Field.SERVICE, 0));
    actions.add(clear(Flag.BALANCED));
    actions.add(clear(Flag.KEEPS_SOURCE));
    actions.add(clear(Flag.STORED));
    actions.addAll(lookUps);
    for (var family : Family.values()) {
      out.flow(
          gate.layer(),
          Flow.of(Table.ROUTER_IN_SERVICES, RouterServicesBands.SERVICES, family.of(here), actions)
              .then(Table.ROUTER_IN_SERVICE_TRACK));
    }
  }
}
