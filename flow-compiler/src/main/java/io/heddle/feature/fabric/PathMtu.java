package io.heddle.feature.fabric;

import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.DropCause;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.RouterInTables.RouterPortBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.ReplicateBands;
import io.heddle.framework.flow.TransmissionTables.TransmitBands;
import io.heddle.framework.flow.TransmissionTables.TunnelErrorBands;
import io.heddle.framework.flow.TransmissionTables.TunnelOutBands;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.rule.RulePlaces;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.AbilitiesOf;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Underlay;
import io.heddle.model.host.Mtu;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.problem.Impact;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LogicalRouterPort;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Answers packets that exceed the MTU ahead with an ICMP error that contains this MTU (RFC 1191,
 * RFC 8201). A router answers if the packet enters or would leave by a port with an MTU. If the
 * packet would take a tunnel, the answer comes from the destination's address, so that two ports of
 * one switch learn the MTU as well. A tunnel has the smaller MTU of its two chassis. No packet
 * vanishes in the underlay: where the datapath cannot measure packets, tunnels send long ones in
 * fragments.
 */
public final class PathMtu implements Feature {
  private static final String OPTION = "gateway_mtu";

  private static final String UNMEASURED =
      "its datapath cannot measure packets (check_pkt_len; Linux can since 5.2): packets too long"
          + " for its %s tunnels are sent in fragments instead of being answered with the MTU;"
          + " update its kernel";

  private static final Match TOO_LARGE = Match.ALL.and(Flag.TOO_LARGE, true);
  private static final Bits GROUP_BIT = Bits.of(0x0100_0000_0000L);

  /** The zone that is given out last. Nothing is committed, so its owner would not notice. */
  private static final Action.Zone RARE_ZONE = new Action.Zone.Number(40_959);

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(PathMtu::emit),
        Rule.forEach(
            Domain.keys(Underlay.CARRIED),
            (once, network, out) -> emitTunnels(network.related(Underlay.CARRIED, once), out)),
        Rule.forEach(
            Domain.keys(Underlay.UNPROBED),
            (once, network, out) -> emitUnprobed(ReservedPorts.VTEP_CHASSIS, network, out)),
        Rule.forEach(Domain.rows(Chassis.class), PathMtu::emitReceiver),
        Rule.forEach(Domain.rows(LogicalRouterPort.class), PathMtu::emitPort),
        Rule.forEach(Domain.rows(Encap.class), PathMtu::emitUnderlay));
  }

  private static void emit(Emission.Sink out) {
    emit(Family.IPV4, Punt.ICMPV4_FRAGMENTATION_NEEDED, Punt.ICMPV4_TUNNEL_TOO_NARROW, out);
    emit(Family.IPV6, Punt.ICMPV6_PACKET_TOO_BIG, Punt.ICMPV6_TUNNEL_TOO_NARROW, out);
    KernelErrors.emit(out);
    out.flow(
        new Layer.Pipeline(),
        Flow.of(
                Table.TUNNEL_OUT,
                TunnelOutBands.OWN_PASS,
                Match.ALL.and(Flag.OWN_PASS, true),
                Action.clear(Flag.OWN_PASS),
                KernelErrors.copy())
            .then(Table.TUNNEL_ERROR));
    // Long frames to group addresses get no error: each chassis would cause one.
    var toGroup = TOO_LARGE.and(Field.ETH_DST, GROUP_BIT, GROUP_BIT);
    out.flow(
        new Layer.Pipeline(),
        Flow.of(Table.TUNNEL_OUT, TunnelOutBands.TOO_LARGE_GROUPS, toGroup)
            .because(DropCause.TOO_LARGE));
    out.flow(
        new Layer.Pipeline(),
        Flow.of(Table.TUNNEL_OUT, TunnelOutBands.TOO_LARGE, TOO_LARGE)
            .because(DropCause.TOO_LARGE));
    out.flow(
        new Layer.Pipeline(),
        Flow.of(Table.REPLICATE, ReplicateBands.TOO_LARGE, TOO_LARGE).then(Stage.TUNNELS));
  }

  private static void emit(Family family, Punt byRouter, Punt inSwitch, Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var large = family.of(TOO_LARGE);
    for (var table : List.of(Table.ROUTER_IN_FIT, Table.ROUTER_OUT_FIT)) {
      out.flow(
          layer,
          because(byRouter, table, RouterPortBands.TOO_LARGE, large).then(Stage.ROUTER_ERRORS));
    }
    out.flow(
        layer,
        because(byRouter, Table.TUNNEL_OUT, TunnelOutBands.TOO_LARGE_IP, large)
            .then(Table.TUNNEL_ERROR));
    // TC refuses a cached flow with a branch to the controller, but not one that recirculates.
    // Conntrack would hold fragments back.
    var ownPass =
        new Action.Ct(RARE_ZONE, false, Optional.of(Table.TUNNEL_OUT), Optional.empty(), List.of());
    out.flow(
        layer,
        Flow.of(
            Table.TUNNEL_OUT,
            TunnelOutBands.TOO_LARGE_IP.top(),
            large.and(Field.IP_FRAG, Bits.ZERO, Bits.of(1)),
            load(Field.PUNT, byRouter.number()),
            Action.clear(Flag.TOO_LARGE),
            Action.set(Flag.OWN_PASS),
            ownPass));
    // This is no group address, and the error comes from the real one.
    var escaped = family.of(NextHopMacs.ESCAPED.and(TOO_LARGE));
    out.flow(
        layer,
        Flow.of(
                Table.TUNNEL_OUT,
                TunnelOutBands.TOO_LARGE_ESCAPED,
                escaped,
                NextHopMacs.UNESCAPE,
                load(Field.PUNT, byRouter.number()))
            .then(Table.TUNNEL_ERROR));
    out.flow(
        layer,
        because(inSwitch, Table.TUNNEL_ERROR, TunnelErrorBands.SWITCH, family.packets())
            .then(Stage.CONTROL));
  }

  private static Flow because(Punt reason, Table table, Priority priority, Match match) {
    return Flow.of(table, priority, match, load(Field.PUNT, reason.number()));
  }

  /**
   * Measures packets against the MTU of the sender. Frames for several chassis are measured only
   * once, so the copies for narrower ones are lost on their way.
   */
  private static void emitTunnels(Collection<Integer> carried, Emission.Sink out) {
    var several = Match.of(Field.CHASSIS, ReservedPorts.EVERYWHERE);
    for (int mtu : carried) {
      var layer = new Layer.Measuring(mtu);
      out.flow(
          layer,
          measuring(Table.TRANSMIT, TransmitBands.SEVERAL_CHASSIS, several, mtu)
              .then(Table.REPLICATE));
      out.flow(
          layer,
          measuring(Table.TRANSMIT, TransmitBands.OTHERS, Match.ALL, mtu).then(Stage.TUNNELS));
    }
    // Without support in the datapath, ovs-vswitchd would check, and so forward, every packet.
    var unable = new Layer.Datapaths(DatapathCapability.CHECK_PKT_LEN, false);
    out.flow(
        unable,
        Flow.of(Table.TRANSMIT, TransmitBands.SEVERAL_CHASSIS, several).then(Table.REPLICATE));
    out.flow(unable, Flow.of(Table.TRANSMIT, TransmitBands.OTHERS, Match.ALL).then(Stage.TUNNELS));
  }

  /** Measures the packets for a chassis against its MTU, on all chassis with a larger one. */
  private static void emitReceiver(UUID chassis, Reads network, Emission.Sink out) {
    int mtu = network.ask(new Underlay.MtuOf(chassis));
    // A joining chassis has no tunnels yet, and must not change the flows of all others.
    if (network.ask(new Underlay.Encapsulations(chassis)).isEmpty()) {
      return;
    }
    int key = network.ask(new ChassisKey(chassis));
    if (mtu == Mtu.LARGEST) {
      emitUnprobed(key, network, out);
      return;
    }
    var there = Match.of(Field.CHASSIS, key);
    var flow =
        measuring(Table.TRANSMIT, TransmitBands.NARROWER_CHASSIS, there, mtu).then(Stage.TUNNELS);
    network.related(Underlay.CARRIED, new Domain.Once()).stream()
        .filter(sender -> sender > mtu)
        .forEach(sender -> out.flow(new Layer.Measuring(sender), flow));
  }

  /** Keeps a probed MTU from applying towards an end that states none and returns no probes. */
  private static void emitUnprobed(long chassisKey, Reads network, Emission.Sink out) {
    var there = Match.of(Field.CHASSIS, chassisKey);
    for (int mtu : network.related(Underlay.UNPROBED, new Domain.Once())) {
      out.flow(
          new Layer.Unprobed(mtu),
          measuring(Table.TRANSMIT, TransmitBands.NARROWER_CHASSIS, there, mtu)
              .then(Stage.TUNNELS));
    }
  }

  private static Flow measuring(Table table, Priority priority, Match match, int mtu) {
    return Flow.of(
        table,
        priority,
        match,
        load(Register.of(Field.MTU), mtu),
        new Action.CheckLarger(mtu + Mtu.ETHERNET, Flag.TOO_LARGE));
  }

  private static void emitPort(UUID uuid, Reads network, Emission.Sink out) {
    network
        .ask(new RouterPortOf(uuid))
        .ifPresent(
            port -> {
              var layer = network.ask(new RouterDomain(port.router()));
              port.mtu().ifPresent(mtu -> emitMeasured(port, mtu, layer, network, out));
              Optional.of(port)
                  .filter(p -> p.peer().isEmpty())
                  .flatMap(p -> Routing.attached(p.name(), network))
                  .ifPresent(at -> out.flow(layer, backIntoRouter(port, at)));
            });
    var row = network.get(LogicalRouterPort.class, uuid).orElseThrow();
    fault(row)
        .ifPresent(
            why ->
                out.problem(
                    Impact.DEGRADED, "LogicalRouterPort", row.getName(), OPTION + " " + why));
  }

  private static void emitMeasured(
      RouterPort port, int mtu, Layer layer, Reads network, Emission.Sink out) {
    var here = Match.of(Field.DATAPATH, port.datapath());
    var entering = here.and(Field.INPORT, port.key());
    var leaving = here.and(Field.OUTPORT, port.key());
    out.flow(
        layer,
        measuring(Table.ROUTER_IN_LENGTH, RouterPortBands.PORTS, entering, mtu)
            .then(Table.ROUTER_IN_FIT));
    out.flow(
        layer,
        measuring(Table.ROUTER_OUT, RouterPortBands.PORTS, leaving, mtu)
            .then(Table.ROUTER_OUT_FIT));
    for (var chassis : network.ask(new MtuBypass.PlacesOf(port.uuid()))) {
      var where = RulePlaces.layer(chassis, layer);
      var unmeasured = network.ask(new MtuBypass.Of(port.uuid(), chassis)).matches();
      unmeasured.stream()
          // Packets that enter a router have no output port yet.
          .filter(match -> match.get(Field.OUTPORT).isEmpty())
          .flatMap(match -> MtuBypass.both(entering, match).stream())
          .map(match -> Flow.of(Table.ROUTER_IN_LENGTH, RouterPortBands.UNMEASURED, match))
          .forEach(flow -> out.flow(where, flow.then(Stage.ROUTER_ADMISSION)));
      unmeasured.stream()
          .flatMap(match -> MtuBypass.both(leaving, match).stream())
          .map(match -> Flow.of(Table.ROUTER_OUT, RouterPortBands.UNMEASURED, match))
          .forEach(flow -> out.flow(where, flow.then(Table.ROUTER_OUT_FIT)));
    }
    network
        .ask(new MtuBypass.Of(port.uuid(), Optional.empty()))
        .fault()
        .ifPresent(
            why ->
                out.problem(
                    Impact.DEGRADED,
                    "LogicalRouterPort",
                    port.name(),
                    MtuBypass.OPTION + " " + why));
  }

  /**
   * Sends a packet for which a tunnel is too narrow back into the router that it came from. On a
   * chassis without ports of the switch, only the router has flows for the way back to the sender.
   */
  private static Flow backIntoRouter(RouterPort port, Port at) {
    return Flow.of(
            Table.TUNNEL_ERROR,
            TunnelErrorBands.PORTS,
            Match.of(Field.DATAPATH, at.datapath()).and(Field.INPORT, at.key()),
            ctClear(),
            load(Field.DATAPATH, port.datapath()),
            load(Field.INPORT, port.key()))
        .then(Stage.ROUTER_ERRORS);
  }

  private static Optional<String> fault(LogicalRouterPort row) {
    var text = row.getOptionsOrDefault(OPTION, "");
    if (text.isEmpty()) {
      return Optional.empty();
    }
    if (Mtu.within(text, Mtu.LEAST_IPV4).isEmpty()) {
      return Optional.of("is ignored; set a number from " + Mtu.LEAST_IPV4 + " to " + Mtu.LARGEST);
    }
    boolean ipv6 = row.getNetworksList().stream().anyMatch(n -> n.contains(":"));
    return ipv6 && Mtu.within(text, Mtu.LEAST_IPV6).isEmpty()
        ? Optional.of(
            "is smaller than the " + Mtu.LEAST_IPV6 + " bytes that IPv6 needs; increase it")
        : Optional.empty();
  }

  private static void emitUnderlay(UUID uuid, Reads network, Emission.Sink out) {
    var encap = network.get(Encap.class, uuid).orElseThrow();
    var chassis = UUID.fromString(encap.getChassis());
    var missing = network.ask(new AbilitiesOf(chassis)).missing();
    if (missing.contains(DatapathCapability.CHECK_PKT_LEN)) {
      var name = network.ask(new ChassisName(chassis));
      out.problem(Impact.DEGRADED, "Chassis", name, UNMEASURED.formatted(encap.getType()));
    }
    int carried = Mtu.carried(encap, Underlay.headers(network));
    if (carried < Mtu.LEAST_IPV6) {
      out.problem(
          Impact.DEGRADED,
          "Chassis",
          network.ask(new ChassisName(chassis)),
          "its underlay MTU of %d leaves %d bytes for networks over %s, fewer than the %d that IPv6 needs; increase the MTU of the network between hosts"
              .formatted(Mtu.underlay(encap), carried, encap.getType(), Mtu.LEAST_IPV6));
    }
  }
}
