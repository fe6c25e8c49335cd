package io.heddle.feature.remote;

import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.neighbour.MacBindings;
import io.heddle.feature.neighbour.TransitAnswers;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.RemoteInBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.LookupBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.RouterInTables.RouterPortBands;
import io.heddle.framework.flow.RoutingTables.LocateNetworkBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.RemoteOutBands;
import io.heddle.framework.flow.TransmissionTables.TunnelErrorBands;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.Attachment;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.problem.Impact;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Routers that several zones share, with the same keys (ovn-nb(5), Logical_Router, "Transit
 * router"). The sender's host routes a packet, finds the MAC address of its next hop, and sends it
 * to the remote chassis of the output port. No switch lies behind that port, so the packet passes
 * the tables for next hops in the router's own datapath. {@link TransitArrivals} has the other
 * direction.
 */
public final class TransitRouters implements Feature {
  /** The ports whose other end is in another zone, with their chassis. */
  private static final Relation<UUID, UUID> CHASSIS =
      Relation.ofSubjects(
          "TRANSIT_CHASSIS",
          Domain.rows(
              LogicalRouterPort.class, row -> row.containsOptions(RemoteChassis.TRANSIT_KEY)),
          (uuid, network) -> requested(uuid, network).stream());

  /** Those of these ports that work, by their router. */
  static final Relation<UUID, UUID> REMOTE_PORTS =
      Relation.toSubjects(
          "TRANSIT_PORTS",
          Domain.keys(CHASSIS),
          (uuid, network) -> working(uuid, network).map(port -> port.router()).stream());

  @Override
  public List<Relation<?, ?>> exports() {
    return List.of(CHASSIS, REMOTE_PORTS, TransitArrivals.LOCAL_PORTS, TransitArrivals.SWITCHES);
  }

  @Override
  public Coverage coverage() {
    return new Coverage.Doubted(new Exits());
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(CHASSIS), TransitRouters::emitPort),
        Rule.forEach(Domain.keys(REMOTE_PORTS), TransitRouters::emitSearch),
        Rule.forEach(Domain.keys(TransitArrivals.LOCAL_PORTS), TransitArrivals::emit));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(PacketIns.replied(Set.of(Punt.TRANSIT_QUESTION), store -> new TransitAnswers()));
  }

  private static Optional<UUID> requested(UUID port, Reads network) {
    var row = network.get(LogicalRouterPort.class, port).orElseThrow();
    return Optional.of(row.getOptionsOrDefault(RemoteChassis.TRANSIT_KEY, ""))
        .filter(name -> !name.isEmpty())
        .flatMap(name -> RemoteChassis.named(name, network));
  }

  private static Optional<RouterPort> working(UUID uuid, Reads network) {
    return network
        .ask(new RouterPortOf(uuid))
        .filter(port -> port.peer().isEmpty() && network.ask(new Attachment(port.name())).isEmpty())
        .filter(port -> GatewayChoice.ofRouter(port.router(), network).isEmpty());
  }

  private static void emitPort(UUID uuid, Reads network, Emission.Sink out) {
    var port = working(uuid, network);
    if (port.isPresent()) {
      var layer = network.ask(new RouterDomain(port.get().router()));
      int chassis = network.ask(new ChassisKey(requested(uuid, network).orElseThrow()));
      exit(port.get(), chassis).forEach(flow -> out.flow(layer, flow));
      MacBindings.ofTransit(port.get(), network).forEach(flow -> out.flow(layer, flow));
    } else {
      network
          .ask(new RouterPortOf(uuid))
          .ifPresent(
              enabled ->
                  out.problem(
                      Impact.DEGRADED,
                      "LogicalRouterPort",
                      enabled.name(),
                      "options:requested-chassis is ignored, because the port has a peer or a switch here,"
                          + " or its router has options:chassis; remove one of them"));
    }
  }

  private static List<Flow> exit(RouterPort port, int chassis) {
    var router = Match.of(Field.DATAPATH, port.datapath());
    var leaving = router.and(Field.OUTPORT, port.key());
    var left = router.and(Field.INPORT, port.key());
    return List.of(
        Flow.of(
                port.mtu().isPresent() ? Table.ROUTER_OUT_FIT : Table.ROUTER_OUT,
                RouterPortBands.PORTS,
                leaving,
                ctClear(),
                load(Field.ETH_SRC, port.mac()),
                load(Field.INPORT, port.key()),
                load(Field.OUTPORT, 0))
            .then(Stage.NEXT_HOP),
        Flow.of(
                Table.SWITCH_IN_LOOKUP,
                LookupBands.TRANSIT,
                left.and(Flag.INCOMPLETE, false),
                load(Field.OUTPORT, port.key()),
                load(Field.CHASSIS, chassis))
            .then(Stage.TRANSMISSION),
        Flow.of(Table.TUNNEL_ERROR, TunnelErrorBands.PORTS, left).then(Stage.ROUTER_ERRORS),
        // OVN drops packets that leave by their input port.
        Flow.of(Table.REMOTE_OUT, RemoteOutBands.GATEWAYS, leaving, load(Field.INPORT, 0))
            .then(Table.REMOTE_TUNNEL));
  }

  /** The controller asks for unknown next hops. The answers arrive without an output port. */
  private static void emitSearch(UUID router, Reads network, Emission.Sink out) {
    var layer = network.ask(new RouterDomain(router));
    int datapath = network.ask(new Routing.RouterOf(router)).datapath();
    var here = Match.of(Field.DATAPATH, datapath);
    out.flow(
        layer,
        Flow.of(Table.LOCATE_NETWORK, LocateNetworkBands.OVN_DIALECT, here).then(Stage.CONTROL));
    var answers = here.and(Field.OUTPORT, 0);
    int share = Meter.share(datapath, 0);
    out.flow(
        layer,
        Flow.of(
            Table.REMOTE_IN,
            RemoteInBands.QUESTIONS,
            answers.and(Match.arp()),
            Action.punt(Punt.NEIGHBOUR_ANNOUNCED_ARP, share)));
    out.flow(
        layer,
        Flow.of(
            Table.REMOTE_IN,
            RemoteInBands.QUESTIONS,
            Family.IPV6.of(answers),
            Action.punt(Punt.NEIGHBOUR_ANNOUNCED_ND, share)));
  }

  /** Guards take other zones for the outside. */
  private record Exits() implements Query<List<Coverage.Doubt>> {
    @Override
    public List<Coverage.Doubt> answer(Reads network) {
      return network.index(LogicalRouterPort.class, DerivedIndexes.TRANSIT, "").stream()
          .flatMap(uuid -> working(uuid, network).stream())
          .map(RouterPort::router)
          .distinct()
          .sorted()
          .map(
              router ->
                  new Coverage.Doubt(
                      Coverage.Bypass.ROUTER_EXIT, router, "has ports in other zones"))
          .toList();
    }
  }
}
