package io.heddle.feature.direct;

import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.direct.DirectLinks.CarriedRouter;
import io.heddle.feature.direct.DirectLinks.Carrier;
import io.heddle.feature.direct.DirectLinks.CarriersOf;
import io.heddle.feature.direct.DirectLinks.DetoursOf;
import io.heddle.feature.fabric.KernelErrors;
import io.heddle.feature.fabric.NextHopMacs;
import io.heddle.feature.fabric.TunnelMarks;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.gateway.LocalRouting.OwnMac;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.PhysicalInBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.RoutingTables.RouteBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.TunnelOutBands;
import io.heddle.framework.pipeline.MixedHops;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Conflicts;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterNetwork;
import io.heddle.framework.topology.Routing.RouterOf;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Sends the packets of a router to other chassis without a tunnel, as flannel does with "host-gw"
 * and "DirectRouting". A packet that a chassis has routed leaves by a physical network that both
 * chassis have, with their MAC addresses there. The other chassis finds its network again by the
 * destination address, and treats it like a packet from a tunnel. Chassis without a common network
 * use tunnels.
 *
 * <p>Chassis accept such packets as soon as the physical network is configured, and send them only
 * if the router asks for it. So no packet is lost if these are two steps.
 */
public final class DirectRouting implements Feature {
  private static final String TRANSPORT = "transport";

  /** Values that mean the same: chassis without a common network always use tunnels. */
  private static final Set<String> DIRECT = Set.of("direct", "auto");

  @Override
  public Coverage coverage() {
    return new Coverage.Doubted(new Bypasses());
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(DirectLinks.CHASSIS, DirectRouting::emitChassis),
        Rule.forEach(Domain.keys(DirectLinks.NETWORKS), DirectRouting::emitNetwork),
        Rule.forEach(Topology.NETWORK_ENDS, DirectRouting::reportPort),
        Rule.forEach(
            Domain.rows(LogicalRouter.class, row -> row.containsOptions(TRANSPORT)),
            DirectRouting::reportRouter));
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return DirectLinks.RELATIONS;
  }

  private static void emitChassis(UUID chassis, Reads network, Emission.Sink out) {
    var there = Match.of(Field.CHASSIS, network.ask(new ChassisKey(chassis)));
    var clauses = new ArrayList<Action>();
    for (var carrier : network.ask(new CarriersOf(chassis))) {
      int by = network.ask(new DatapathKey(carrier.logicalSwitch()));
      clauses.add(new Action.Conjunction(by, 0, 2));
      long mac = mac(carrier, chassis, network);
      out.flow(
          new Layer.Pipeline(),
          Flow.of(Table.DIRECT_OUT, 100, there.and(Field.DATAPATH, by), load(Field.ETH_DST, mac))
              .then(Table.DIRECT_LINK));
      emitHost(carrier, chassis, network, out);
    }
    out.flow(
        new Layer.Pipeline(),
        Flow.of(Table.TUNNEL_OUT, TunnelOutBands.DIRECT, there.and(Field.CONJUNCTION, 0), clauses));
  }

  private static long mac(Carrier carrier, UUID chassis, Reads network) {
    return network.ask(new OwnMac(new Site(carrier.logicalSwitch(), chassis))).orElseThrow();
  }

  /** The chassis' own link to the physical network. */
  private static void emitHost(Carrier carrier, UUID chassis, Reads network, Emission.Sink out) {
    var layer = new Layer.Host(chassis);
    var site = new Site(carrier.logicalSwitch(), chassis);
    var uplink = network.first(Uplinks.UPLINKS, site).orElseThrow();
    int by = network.ask(new DatapathKey(carrier.logicalSwitch()));
    long mac = mac(carrier, chassis, network);
    out.flow(layer, Flow.of(Table.DIRECT_OUT, 110, KernelErrors.COPIES.and(Field.DATAPATH, by)));
    out.flow(
        layer,
        Flow.of(
                Table.TUNNEL_OUT,
                TunnelOutBands.DIRECT,
                Match.of(Field.CONJUNCTION, by),
                ctClear(),
                load(Field.ETH_SRC, mac),
                load(Field.DATAPATH, by))
            .then(Table.DIRECT_OUT));
    out.flow(
        layer,
        Flow.of(
            Table.DIRECT_LINK, 100, Match.of(Field.DATAPATH, by), Action.output(uplink.ofport())));
    var arriving = Match.of(Field.IN_PORT, uplink.ofport()).and(Field.ETH_DST, mac);
    int router = network.ask(new RouterOf(carrier.router())).datapath();
    for (var family : Family.values()) {
      out.flow(
          layer,
          Flow.of(
                  Table.PHYSICAL_IN,
                  PhysicalInBands.DIRECT,
                  family.of(arriving),
                  Action.ctClear(),
                  load(Field.DATAPATH, router))
              .then(Table.DIRECT_IN));
    }
  }

  private static void emitNetwork(RouterNetwork to, Reads network, Emission.Sink out) {
    var carriers = network.related(DirectLinks.SWITCHES_FOR, to.router());

    var port = Routing.owner(network, Routing.ROUTER_NETWORKS, to, Conflicts.IGNORED);
    if (!port.peer().isEmpty() || !network.ask(new PlaceOf(port.uuid())).everywhere()) {
      return;
    }
    var at = Routing.attached(port.name(), network);
    if (at.isEmpty()) {
      return;
    }
    emitArrival(to, port, at.get(), out);
    var router = network.get(LogicalRouter.class, to.router()).orElseThrow();
    if (!DIRECT.contains(router.getOptionsOrDefault(TRANSPORT, ""))) {
      return;
    }
    if (network.ask(new DetoursOf(to.router())).affect(to)
        || MixedHops.anyIn(at.get().logicalSwitch(), network)) {
      out.problem(
          Impact.NOTICE,
          "LogicalRouter",
          router.getName(),
          "packets to %s/%d take tunnels, because routes or policies have next hops there; put these next hops into another network"
              .formatted(to.ip().toString(), to.length()));
      return;
    }
    var leaving =
        Match.of(Field.DATAPATH, at.get().datapath())
            .and(Field.ETH_SRC, port.mac())
            .and(Flag.EXEMPT, false)
            .and(TunnelMarks.PLAIN)
            .and(Field.CONJUNCTION, 0);
    var clauses =
        carriers.stream()
            .map(carrier -> network.ask(new DatapathKey(carrier)))
            .sorted(Comparator.naturalOrder())
            .<Action>map(by -> new Action.Conjunction(by, 1, 2))
            .toList();
    var destination = Family.of(to.ip()).destination();
    out.flow(
        network.ask(new RouterDomain(to.router())),
        Flow.of(
            Table.TUNNEL_OUT,
            TunnelOutBands.DIRECT,
            leaving.andIp(destination, to.ip(), to.length()),
            clauses));
  }

  /** Gives a packet the headers and registers that it would have after a VXLAN tunnel. */
  private static void emitArrival(RouterNetwork to, RouterPort port, Port at, Emission.Sink out) {
    var family = Family.of(to.ip());
    var arriving = Match.of(Field.DATAPATH, port.datapath());
    var actions = new ArrayList<>(NextHopMacs.ofDestination(family));
    actions.add(load(Field.ETH_SRC, port.mac()));
    actions.add(load(Field.DATAPATH, at.datapath()));
    actions.add(load(Field.INPORT, at.key()));
    actions.add(load(Field.OUTPORT, ReservedPorts.NEXTHOP));
    actions.add(set(Flag.FROM_TUNNEL));
    actions.add(set(Flag.LOOK_UP_AGAIN));
    out.flow(
        new Layer.Datapath(at.logicalSwitch()),
        Flow.of(
                Table.DIRECT_IN,
                RouteBands.connected(to.length()).value(),
                arriving.andIp(family.destination(), to.ip(), to.length()),
                actions)
            .then(Stage.TUNNEL_ARRIVAL));
  }

  private static void reportPort(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
    var name = row.getOptionsOrDefault(DirectLinks.ROUTER, "");
    if (name.isEmpty() || GlobalOptions.requireIpsec(network)) {
      return;
    }
    if (network.ask(new CarriedRouter(uuid)).isEmpty()) {
      out.problem(
          Impact.DEGRADED,
          "LogicalSwitchPort",
          row.getName(),
          "options:"
              + DirectLinks.ROUTER
              + ": there is no router "
              + name
              + "; create it or name another");
    }
  }

  private static void reportRouter(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(LogicalRouter.class, uuid).orElseThrow();
    var transport = row.getOptionsOrDefault(TRANSPORT, "");
    if (transport.isEmpty() || transport.equals("tunnel")) {
      return;
    }
    if (!DIRECT.contains(transport)) {
      out.problem(
          Impact.DEGRADED,
          "LogicalRouter",
          row.getName(),
          "options:transport: \"%s\" is neither direct, auto nor tunnel; set one of them"
              .formatted(transport));
    } else if (GlobalOptions.requireIpsec(network)) {
      out.problem(
          Impact.DEGRADED,
          "LogicalRouter",
          row.getName(),
          "options:transport: all packets take tunnels, because NB_Global.ipsec forbids clear text;"
              + " remove the option");
    } else if (network.related(DirectLinks.SWITCHES_FOR, uuid).isEmpty()) {
      out.problem(
          Impact.DEGRADED,
          "LogicalRouter",
          row.getName(),
          "options:transport: all packets take tunnels, because no port of type localnet has this"
              + " router as options:"
              + DirectLinks.ROUTER
              + "; set it there");
    }
  }

  private record Bypasses() implements Query<List<Coverage.Doubt>> {
    @Override
    public List<Coverage.Doubt> answer(Reads network) {
      var verb = "takes packets straight to VMs (direct_router)";
      return network.index(LogicalSwitchPort.class, "type", "localnet").stream()
          .filter(
              port ->
                  network
                      .get(LogicalSwitchPort.class, port)
                      .orElseThrow()
                      .containsOptions("direct_router"))
          .map(port -> new Coverage.Doubt(Coverage.Bypass.SENDER, port, verb))
          .toList();
    }
  }
}
