package io.heddle.feature.l3;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;

import com.google.common.hash.Hashing;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.l3.Routes.Hop;
import io.heddle.feature.l3.Routes.HopOf;
import io.heddle.feature.neighbour.MonitoredNextHops;
import io.heddle.feature.neighbour.NeighbourMacs;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.AddressActions;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.RoutingTables.NeighbourBands;
import io.heddle.framework.flow.RoutingTables.RouteBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.MixedHops;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Routing.TableNumber;
import io.heddle.model.net.Address;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.Nat;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Lets replies take the way by which their connection came ({@code options:ecmp_symmetric_reply} of
 * static routes). When a packet arrives from where such a route leads, its router port and the MAC
 * address of its sender are kept with its connection. Packets in the other direction that match the
 * route return there, whatever other routes and policies say. If a connection begins in this other
 * direction, its next hop is kept instead, so that it stays the same when such routes are added.
 *
 * <p>This works on routers that are on one chassis. They use a connection tracking zone that they
 * do not use for address translation.
 */
public final class SymmetricReplies implements Feature {
  private static final String OPTION = "ecmp_symmetric_reply";

  /** Below the flows for expired packets. */
  private static final int ARRIVING = 60;

  private static final int LEAVING = 50;

  private static final int MAC = 48;

  /** Beside the port's key, if the connection's label contains a next hop and no MAC address. */
  private static final int HAS_NEXT_HOP = 1 << 16;

  /** The same for a next hop of the other IP version. */
  private static final int HAS_MIXED_HOP = 1 << 17;

  /** Packets of one router that a symmetric route is about, whatever its table. */
  private record Range(UUID router, boolean bySource, Address network, int length) {
    private Field field(boolean leaving) {
      var family = Family.of(network);
      return leaving == bySource ? family.source() : family.destination();
    }

    Match leaving(Match others) {
      return others.andIp(field(true), network, length);
    }

    Match arriving(Match others) {
      return others.andIp(field(false), network, length);
    }
  }

  /** The port by which a route leaves, if its replies are symmetric; or why they are not. */
  private record Way(Optional<RouterPort> port, Optional<String> fault) {
    private static final Way OTHER = new Way(Optional.empty(), Optional.empty());
  }

  private record WayOf(UUID route) implements Query.Inline<Way> {
    @Override
    public Way answer(Reads network) {
      var row = network.get(StaticRoute.class, route).orElseThrow();
      if (!row.getOptionsOrDefault(OPTION, "").equalsIgnoreCase("true")
          || !(network.ask(new HopOf(route)) instanceof Hop.Out out)
          || out.deadEnd()) {
        return Way.OTHER;
      }
      var fault = network.ask(new FaultOf(out.port().router()));
      return fault.isPresent()
          ? new Way(Optional.empty(), fault)
          : new Way(Optional.of(out.port()), Optional.empty());
    }
  }

  /** The reason why a router cannot keep the ways of connections. */
  private record FaultOf(UUID router) implements Query<Optional<String>> {
    @Override
    public Optional<String> answer(Reads network) {
      var row = network.get(LogicalRouter.class, router).orElseThrow();
      if (row.getOptionsOrDefault("chassis", "").isBlank()) {
        return Optional.of("the router has no options:chassis; set it to the name of a chassis");
      }
      return network.ask(new ZoneOf(router)) == 0
          ? Optional.of(
              "the router has no connection tracking zone for it; update all members of the cluster,"
                  + " or set options:"
                  + RouterZones.OPTION)
          : Optional.empty();
    }
  }

  /** The zone in which a router keeps the ways of connections; 0 if it has none. */
  private record ZoneOf(UUID router) implements Query<Integer> {
    @Override
    public Integer answer(Reads network) {
      var row = network.get(LogicalRouter.class, router).orElseThrow();
      boolean translates =
          !network.index(Nat.class, "routers", router.toString()).isEmpty()
              || !network.related(RouterZones.TRANSLATING, router).isEmpty();
      return translates && RouterZones.requested(row).isEmpty()
          ? row.getReplyZone()
          : row.getNatZone();
    }
  }

  private static final Domain<UUID> ROWS =
      Domain.rows(StaticRoute.class, row -> row.containsOptions(OPTION));

  private static final Relation<Range, UUID> RANGES =
      Relation.toSubjects(
          "SYMMETRIC_RANGES",
          ROWS,
          (uuid, network) ->
              network.ask(new WayOf(uuid)).port().stream().map(port -> range(uuid, port, network)));

  private static final Relation<UUID, UUID> PORTS =
      Relation.toSubjects(
          "SYMMETRIC_PORTS",
          ROWS,
          (uuid, network) -> network.ask(new WayOf(uuid)).port().stream().map(port -> port.uuid()));

  private static Range range(UUID route, RouterPort port, Reads network) {
    var key = Routes.key(network.get(StaticRoute.class, route).orElseThrow());
    return new Range(port.router(), key.bySource(), key.network(), key.length());
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(RANGES, PORTS);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(ROWS, SymmetricReplies::report),
        Rule.forEach(Domain.keys(RANGES), SymmetricReplies::emitTracking),
        Rule.forEach(
            Domain.keys(Routes.byKey("SYMMETRIC_ROUTES", ROWS)), SymmetricReplies::emitReturn),
        Rule.forEach(Domain.keys(PORTS), SymmetricReplies::emitKnown));
  }

  private static void report(UUID route, Reads network, Emission.Sink out) {
    network
        .ask(new WayOf(route))
        .fault()
        .ifPresent(
            fault ->
                out.problem(
                    Impact.DEGRADED,
                    "StaticRoute",
                    Routes.label(route, network),
                    "options:" + OPTION + " has no effect: " + fault));
  }

  /** The ports by which routes leave, each once. */
  private static List<RouterPort> ports(Iterable<UUID> routes, Reads network) {
    var ports = new ArrayList<RouterPort>();
    for (var route : routes) {
      network.ask(new WayOf(route)).port().filter(p -> !ports.contains(p)).ifPresent(ports::add);
    }
    return ports;
  }

  /** The ports by which packets leave whose replies are symmetric. */
  static List<RouterPort> ports(Routes.Key key, Reads network) {
    return ports(network.related(Routes.ROUTES, key), network);
  }

  /** The router's only chassis, if it exists. */
  private static Optional<Layer> layer(RouterPort port, Reads network) {
    return network.ask(new PlaceOf(port.uuid())).chassis(network).stream()
        .findFirst()
        .map(Layer.Host::new);
  }

  private static void emitTracking(Range range, Reads network, Emission.Sink out) {
    var ports = ports(network.related(RANGES, range), network);
    var layer = layer(ports.get(0), network);
    if (layer.isEmpty()) {
      return;
    }
    var row = network.get(LogicalRouter.class, range.router()).orElseThrow();
    int number = network.ask(new ZoneOf(range.router()));
    var zone = new Action.Zone.Number(number);
    var owner = new Action.ZoneOwner(number, owner(row));
    var here = Match.of(Field.DATAPATH, row.getTunnelKey());
    for (var port : ports) {
      var way =
          List.<Action>of(
              load(Field.CT_MARK, port.key()),
              new Action.Move(Field.ETH_SRC, 0, Field.CT_LABEL, 0, MAC));
      var keep = new Action.Ct(zone, true, Optional.empty(), Optional.empty(), way);
      var match = range.arriving(here.and(Field.INPORT, port.key()));
      // Without what address translation found out about the packet.
      var flow = Flow.of(Table.ROUTER_IN_TTL, ARRIVING, match, owner, keep, ctClear());
      out.flow(layer.get(), flow.then(Stage.ROUTING));
    }
    var find =
        new Action.Ct(
            zone, true, Optional.of(Table.ROUTER_IN_ROUTING), Optional.empty(), List.of());
    out.flow(layer.get(), Flow.of(Table.ROUTER_IN_TTL, LEAVING, range.leaving(here), owner, find));
  }

  /** Derived from the name, so that a network has the same flows after it was restored. */
  private static long owner(LogicalRouter row) {
    var name = "replies " + row.getTunnelKey() + " " + row.getName();
    return Hashing.farmHashFingerprint64().hashUnencodedChars(name).asLong();
  }

  private static void emitReturn(Routes.Key key, Reads network, Emission.Sink out) {
    var table = network.ask(new TableNumber(key.table()));
    var family = Family.of(key.network());
    var field = key.bySource() ? family.source() : family.destination();
    for (var port : ports(key, network)) {
      var layer = layer(port, network);
      if (layer.isEmpty() || table.isEmpty()) {
        return;
      }
      var here = Match.of(Field.DATAPATH, port.datapath()).and(Register.ROUTE_TABLE, table.get());
      emitNextHops(
          key, port, here.andIp(field, key.network(), key.length()), layer.get(), network, out);
      var actions = new ArrayList<Action>(AddressActions.nexthop(none(family)));
      actions.add(new Action.Move(Field.CT_LABEL, 0, Field.ETH_DST, 0, MAC));
      actions.add(load(Field.OUTPORT, port.key()));
      actions.add(Action.decTtl());
      var match = here.and(Field.CT_MARK, port.key()).andIp(field, key.network(), key.length());
      for (var from : senders(key, port, match, network)) {
        out.flow(
            layer.get(),
            Flow.of(
                    Table.ROUTER_IN_ROUTING,
                    RouteBands.SYMMETRIC_REPLIES.plus(key.length()),
                    from,
                    actions)
                .then(Stage.ROUTER_EGRESS));
      }
    }
  }

  /**
   * Restricts a match to connections from the present next hops, if these are monitored and all
   * their MAC addresses are known. So the connections of a former next hop take the other routes.
   */
  private static List<Match> senders(Routes.Key key, RouterPort port, Match match, Reads network) {
    if (!GlobalOptions.isTrue(MonitoredNextHops.OPTION, false, network)) {
      return List.of(match);
    }
    var macs =
        hops(key, port, network).stream()
            .map(hop -> NeighbourMacs.known(new NeighbourMacs.Neighbour(port.name(), hop), network))
            .toList();
    return macs.isEmpty() || macs.contains(List.<Long>of())
        ? List.of(match)
        : macs.stream()
            .flatMap(List::stream)
            .distinct()
            .map(mac -> match.and(Field.CT_LABEL, Bits.of(mac), Bits.ones(MAC)))
            .toList();
  }

  /** The next hops of the symmetric routes that leave by a port. */
  private static List<Address> hops(Routes.Key key, RouterPort port, Reads network) {
    return network.related(Routes.ROUTES, key).stream()
        .filter(route -> network.ask(new WayOf(route)).port().equals(Optional.of(port)))
        .flatMap(route -> ((Hop.Out) network.ask(new HopOf(route))).nexthop().stream())
        .distinct()
        .toList();
  }

  /** Later packets of connections from inside have the same next hop, as long as it has a route. */
  private static void emitNextHops(
      Routes.Key key, RouterPort port, Match match, Layer layer, Reads network, Emission.Sink out) {
    for (var hop : hops(key, port, network)) {
      var actions = new ArrayList<>(MixedHops.set(hop, Family.of(key.network())));
      actions.add(load(Field.OUTPORT, port.key()));
      actions.add(Action.decTtl());
      var kept =
          match
              .and(Field.CT_MARK, mark(port, Family.of(key.network()), Family.of(hop)))
              .and(Field.CT_LABEL, Bits.of(hop), Bits.ones(hop.bits()));
      out.flow(
          layer,
          Flow.of(
                  Table.ROUTER_IN_ROUTING,
                  RouteBands.SYMMETRIC_REPLIES.plus(key.length()),
                  kept,
                  actions)
              .then(Stage.AFTER_ROUTING));
    }
  }

  /** The next hop of packets that have its MAC address already. */
  private static Address none(Family family) {
    return Address.ip(new byte[family.width() / Byte.SIZE]);
  }

  private static void emitKnown(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new RouterPortOf(uuid)).orElseThrow();
    var at = Routing.attached(port.name(), network);
    var layer = layer(port, network);
    if (at.isEmpty() || layer.isEmpty()) {
      return;
    }
    var leaving = Match.of(Field.DATAPATH, at.get().datapath()).and(Field.ETH_SRC, port.mac());
    for (var family : Family.values()) {
      emitKeeping(port, family, family, layer.get(), network, out);
      if (MixedHops.anyIn(at.get().logicalSwitch(), network)) {
        emitKeeping(port, family, family.other(), layer.get(), network, out);
      }
      out.flow(
          layer.get(),
          Flow.of(
                  Table.NEIGHBOUR,
                  NeighbourBands.SYMMETRIC_REPLIES,
                  leaving.andIp(family.nexthop(), none(family)),
                  clear(Flag.FROM_TUNNEL))
              .then(SwitchNeeds.afterRouters(at.get().logicalSwitch(), network)));
    }
  }

  /** Keeps the next hop of connections that do not have one yet. */
  private static void emitKeeping(
      RouterPort port, Family family, Family hop, Layer layer, Reads network, Emission.Sink out) {
    var row = network.get(LogicalRouter.class, port.router()).orElseThrow();
    var nexthop = new Action.Move(hop.nexthop(), 0, Field.CT_LABEL, 0, hop.width());
    var way = List.<Action>of(load(Field.CT_MARK, mark(port, family, hop)), nexthop);
    int number = network.ask(new ZoneOf(port.router()));
    var zone = new Action.Zone.Number(number);
    var keep = new Action.Ct(zone, true, Optional.empty(), Optional.empty(), way);
    var leaving = Match.of(Field.DATAPATH, port.datapath()).and(Field.OUTPORT, port.key());
    var owner = new Action.ZoneOwner(number, owner(row));
    var flow =
        hop == family
            ? Flow.of(Table.ROUTER_IN_KEEP, 100, family.of(leaving), owner, keep)
            : Flow.of(Table.ROUTER_IN_KEEP, 110, MixedHops.of(family, leaving), owner, keep);
    out.flow(layer, flow.then(Stage.AFTER_ROUTING));
  }

  private static int mark(RouterPort port, Family packets, Family hop) {
    return port.key() | (packets == hop ? HAS_NEXT_HOP : HAS_MIXED_HOP);
  }
}
