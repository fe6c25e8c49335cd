package io.heddle.feature.recovery;

import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.GatewayList;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.gateway.Handovers;
import io.heddle.feature.l3.SharedRows;
import io.heddle.feature.nat.Gate;
import io.heddle.feature.recovery.Message.Kind;
import io.heddle.feature.recovery.Message.State;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * A router's port with several gateways, which take connections over from each other. That costs
 * flows, so a router without services and searches has such ports only during a handover.
 *
 * @param searches whether they also ask the hosts of VMs
 */
record RecoveringPort(RouterPort port, GatewayList list, boolean searches) {
  /** The option of a router, or of NB_Global for all routers without it, that turns searches on. */
  static final String OPTION = "search_connections";

  /** Has the key while routers without services and without the option may have such ports. */
  private static final Relation<Domain.Once, Boolean> FOR_ALL =
      new Relation<>(
          "RECOVERY_FOR_ALL",
          new Domain.Once(),
          (once, network) ->
              GlobalOptions.isTrue(OPTION, false, network) || Handovers.areRunning(network)
                  ? List.of(new Pair<>(once, true))
                  : List.of());

  private static final Relation<UUID, RecoveringPort> OF_SOME =
      new Relation<>(
          "RECOVERING_PORTS_OF_SOME",
          Domain.rows(LogicalRouter.class, row -> balances(row) || row.containsOptions(OPTION)),
          RecoveringPort::find);

  private static final Relation<UUID, RecoveringPort> OF_ALL =
      new Relation<>(
          "RECOVERING_PORTS_OF_ALL",
          Domain.rowsWhile(FOR_ALL, LogicalRouter.class),
          RecoveringPort::find);

  /** By the UUID of the port. */
  static final Relation<UUID, RecoveringPort> ALL =
      Relation.derived("RECOVERING_PORTS", Derivation.all(OF_SOME), Derivation.all(OF_ALL));

  /** Those that search, by the UUID of their router. */
  static final Relation<UUID, RecoveringPort> SEARCHING =
      Relation.derived(
          "SEARCHING_PORTS",
          Derivation.each(
              ALL,
              (uuid, one) ->
                  one.searches ? List.of(new Pair<>(one.port.router(), one)) : List.of()));

  static final Relation<GatewayList, Boolean> LISTS =
      Relation.derived(
          "RECOVERING_LISTS",
          Derivation.each(ALL, (uuid, one) -> List.of(new Pair<>(one.list, true))));

  static final List<Relation<?, ?>> RELATIONS =
      List.of(FOR_ALL, OF_SOME, OF_ALL, ALL, SEARCHING, LISTS);

  /** OVN's gateways would not answer. */
  private record Capable(GatewayList list) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !Remotes.among(list.chassis(network), network);
    }
  }

  /** Whether routes store the MAC addresses that packets come from, which messages replace. */
  record StoresSenders(UUID router) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network
          .values(StaticRoute.class, "logical_router", router.toString())
          .anyMatch(
              route ->
                  route.getOptionsOrDefault("ecmp_symmetric_reply", "").equalsIgnoreCase("true"));
    }
  }

  /** Whether the way of a packet through a router depends on nothing but its destination. */
  private record RoutesByDestination(UUID router) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var key = router.toString();
      return network.index(LogicalRouterPolicy.class, "logical_router", key).isEmpty()
          && SharedRows.policies(router, network).isEmpty()
          && SharedRows.routes(router, network).isEmpty()
          && network
              .values(StaticRoute.class, "logical_router", key)
              .allMatch(
                  route -> route.getRouteTable().isEmpty() && !route.getPolicy().equals("src-ip"));
    }
  }

  /**
   * Whether gateways may ask about leaving packets. These are routed again afterwards, without the
   * port by which they have entered, which could lead them around a policy.
   */
  boolean asksOutbound(Reads network) {
    return network.ask(new RoutesByDestination(port.router()));
  }

  private static boolean balances(LogicalRouter row) {
    return row.getLoadBalancerCount() + row.getLoadBalancerGroupCount() > 0;
  }

  private static List<Pair<UUID, RecoveringPort>> find(UUID router, Reads network) {
    var row = network.get(LogicalRouter.class, router).orElseThrow();
    var pairs = new ArrayList<Pair<UUID, RecoveringPort>>();
    for (var uuid : network.index(LogicalRouterPort.class, "logical_router", router.toString())) {
      var list = network.ask(new PlaceOf(uuid)).list();
      if (!list.isChoice() || !network.ask(new Capable(list))) {
        continue;
      }
      boolean searches = isWanted(row, network) && !network.ask(new StoresSenders(router));
      if (searches || balances(row) || network.ask(new Handovers.Among(list))) {
        network
            .ask(new RouterPortOf(uuid))
            .ifPresent(
                port -> pairs.add(new Pair<>(uuid, new RecoveringPort(port, list, searches))));
      }
    }
    return pairs;
  }

  private static boolean isWanted(LogicalRouter row, Reads network) {
    var own = row.getOptionsOrDefault(OPTION, "");
    return own.equalsIgnoreCase("true")
        || (!own.equalsIgnoreCase("false") && GlobalOptions.isTrue(OPTION, false, network));
  }

  static RecoveringPort of(UUID port, Reads network) {
    return network.related(ALL, port).iterator().next();
  }

  /** Leaves out gateways that have kept two zones from OVN. */
  List<Gate> gates(Reads network) {
    return network.ask(new Gate.GatewaysOf(port.uuid())).stream()
        .flatMap(at -> Gate.of(at, network).stream())
        .filter(gate -> gate.zone().destinations() == gate.zone().number())
        .toList();
  }

  /** The layer of its gateways. */
  Layer layer() {
    return new Layer.Gateways(port.uuid());
  }

  /** The layer of all chassis that have its router. */
  Layer domain(Reads network) {
    return network.ask(new RouterDomain(port.router()));
  }

  Match messages() {
    return Message.at(port);
  }

  /** The first actions of a flow that begins a search. */
  List<Action> search(Kind kind) {
    var limit = Meter.SEARCHES.limit(Meter.share(port.datapath(), 0));
    return List.of(new Action.Police(limit), Action.afterMeter(), kind.write(), State.SENT.write());
  }

  /** Lets traces and counters show the searches. */
  Decision searched() {
    return Decision.of(port.uuid(), "searches for the connection");
  }
}
