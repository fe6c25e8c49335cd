package io.heddle.feature.multicast;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Reads;
import io.heddle.feature.gateway.ActiveGateway;
import io.heddle.feature.multicast.Relays.Side;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.UplinkBands;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.PortAddresses;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Multicast between a router and a switch with a physical network. That network carries each packet
 * to all its chassis. So only the active gateway of the router's port copies packets into the
 * router, and sends the router's packets there; other chassis pass these to it by tunnel.
 */
final class GatewayRelay {
  private static final Bits GROUP = Bits.of(PortAddresses.GROUP);

  private GatewayRelay() {}

  /**
   * @param sides those of one switch, in order
   */
  static void emitEntry(List<Side> sides, Reads network, Emission.Sink out) {
    var here = Match.of(Field.DATAPATH, sides.get(0).switchDatapath());
    var copies = new TreeMap<UUID, List<Action>>();
    for (var side : sides) {
      for (int own = 0; own < side.gateways().size(); own++) {
        var active = ActiveGateway.at(own, side.gateways(), network);
        copies
            .computeIfAbsent(side.gateways().get(own), none -> new ArrayList<>())
            .add(Relays.copy(side, active));
        emitStandby(side, own, network, out);
      }
    }
    copies.forEach(
        (gateway, actions) ->
            out.flow(
                new Layer.Host(gateway),
                Flow.of(Table.MULTICAST, 100, here.and(Flag.FROM_TUNNEL, false), actions)
                    .then(Stage.AFTER_LOOKUP)));
    // Two routers between the same networks would forward each other's packets again and again.
    sides.stream()
        .mapToLong(Side::mac)
        .distinct()
        .mapToObj(mac -> Flow.of(Table.MULTICAST, 110, here.and(Field.ETH_SRC, mac)))
        .forEach(
            flow ->
                out.flow(
                    new Layer.Datapath(sides.get(0).logicalSwitch()),
                    flow.then(Stage.AFTER_LOOKUP)));
  }

  /** Drops the copies of a gateway while an earlier one is active, or may be. */
  private static void emitStandby(Side side, int own, Reads network, Emission.Sink out) {
    if (own == 0) {
      return;
    }
    var entering = Match.of(Field.DATAPATH, side.datapath()).and(Field.INPORT, side.port());
    Stream.concat(
            side.gateways().subList(0, own).stream()
                .map(earlier -> entering.and(Field.CHASSIS, network.ask(new ChassisKey(earlier)))),
            Stream.of(ActiveGateway.unknown(entering)))
        .forEach(
            match ->
                out.flow(
                    new Layer.Host(side.gateways().get(own)),
                    Flow.of(Table.MULTICAST_RELAY, MulticastRelay.STANDBY, match)));
  }

  /**
   * @param layer that of the chassis that run the router
   */
  static void emitExit(Side side, Layer layer, Reads network, Emission.Sink out) {
    var here = Match.of(Field.DATAPATH, side.switchDatapath());
    boolean snoops = network.ask(new Audiences.Snoops(side.logicalSwitch()));
    for (int outport : List.of(ReservedPorts.MEMBERS, ReservedPorts.REPORTS)) {
      var relayed = here.and(Field.INPORT, side.switchPort()).and(Field.OUTPORT, outport);
      out.flow(layer, Flow.of(Table.UPLINK, UplinkBands.RELAYED, relayed).proceed());
      var local =
          Action.clone(
              load(Field.OUTPORT, snoops ? outport : ReservedPorts.FLOOD),
              resubmit(Stage.DELIVERY));
      for (var gateway : side.gateways()) {
        var own = relayed.and(Field.CHASSIS, network.ask(new ChassisKey(gateway)));
        network
            .first(Uplinks.UPLINKS, new Site(side.logicalSwitch(), gateway))
            .map(
                uplink ->
                    Flow.of(
                        Table.UPLINK,
                        UplinkBands.RELAYED.top(),
                        own,
                        local,
                        load(Field.OUTPORT, uplink.key())))
            .ifPresent(flow -> out.flow(new Layer.Host(gateway), flow.then(Stage.EGRESS)));
      }
    }
    var owner =
        Addressing.owner(
            network, Addressing.PORTS_WITH_MAC, new Mac(side.logicalSwitch(), side.mac()));
    if (owner.filter(port -> port.key() == side.switchPort()).isPresent()) {
      side.gateways().forEach(gateway -> emitArrival(side, gateway, network, out));
    }
  }

  /** Not every tunnel carries the ports, so the gateway knows these packets by their addresses. */
  private static void emitArrival(Side side, UUID gateway, Reads network, Emission.Sink out) {
    var arrived =
        Match.of(Field.DATAPATH, side.switchDatapath())
            .and(Field.ETH_SRC, side.mac())
            .and(Field.ETH_DST, GROUP, GROUP);
    for (var family : Family.values()) {
      out.flow(
          new Layer.Host(gateway),
          Flow.of(
                  Table.TUNNEL_IN,
                  TunnelInBands.RELAYED,
                  family.of(arrived),
                  load(Field.INPORT, side.switchPort()),
                  load(Field.OUTPORT, ReservedPorts.MEMBERS),
                  load(Field.CHASSIS, network.ask(new ChassisKey(gateway))))
              .then(Stage.TRANSMISSION));
    }
  }
}
