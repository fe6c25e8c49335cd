package io.heddle.feature.evpn;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.evpn.Vteps.Route;
import io.heddle.feature.evpn.Vteps.Vtep;
import io.heddle.feature.fabric.NextHopMacs;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.AddressActions;
import io.heddle.framework.flow.ArrivalTables.PhysicalInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.LookupBands;
import io.heddle.framework.flow.LookupTables.UnknownBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.RoutingTables.LocateNetworkBands;
import io.heddle.framework.flow.RoutingTables.NeighbourBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.flow.TransmissionTables.TunnelOutBands;
import io.heddle.framework.flow.TransmissionTables.UplinkBands;
import io.heddle.framework.pipeline.MixedHops;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.EvpnSwitches;
import io.heddle.framework.topology.Topology;
import io.heddle.model.bgp.EvpnHost;
import io.heddle.model.bgp.EvpnLimits;
import io.heddle.model.bgp.EvpnSwitch;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.TunnelType;
import io.heddle.model.problem.Impact;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Joins a switch with the machines behind the VTEPs of a VXLAN fabric. Each host sends to the VTEPs
 * itself: to the VTEP that announces a frame's destination, or else to all VTEPs that want floods.
 *
 * <p>To the switch, the fabric is one port without connection tracking, and to the tables of
 * tunnels it is one more chassis. So access rules and the MTU apply as usual. Hosts accept frames
 * only from VTEPs with a route, and pass them to no other host or VTEP: the sender copies floods to
 * all of these (RFC 8365 section 9).
 */
public final class EvpnBridging implements Feature {
  /** The bit of VLAN_TCI that is set if there is a tag. */
  private static final Bits TAGGED = Bits.of(0x1000);

  private static final String KIND = "LogicalSwitch";

  @Override
  public List<Relation<?, ?>> exports() {
    return OwnVteps.EXPORTS;
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return Relation.all(Vteps.RELATIONS, OwnVteps.RELATIONS);
  }

  @Override
  public Coverage coverage() {
    return new Coverage.Doubted(new Bypasses());
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(EvpnSwitches.REQUESTING, EvpnBridging::report),
        Rule.forEach(Domain.keys(EvpnSwitches.CONNECTED), EvpnBridging::emitSwitch),
        Rule.forEach(Domain.keys(OwnVteps.SWITCHES_AT), EvpnBridging::emitHost),
        Rule.forEach(Domain.keys(OwnVteps.SITES), EvpnBridging::emitSource),
        Rule.forEach(Domain.keys(Vteps.KNOWN), EvpnBridging::emitArrival),
        Rule.forEach(Domain.keys(Vteps.FLOODED), EvpnBridging::emitFloods),
        Rule.forEach(Domain.keys(Vteps.WITH_MAC), EvpnBridging::emitMac),
        Rule.forEach(Domain.keys(Vteps.WITH_IP), EvpnBridging::emitNeighbour));
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(LogicalSwitch.class, uuid).orElseThrow();
    var unpeered = "no BgpPeer without a vrf has the family evpn; add it to the families of one";
    EvpnSwitches.obstacle(uuid, network)
        .or(
            () ->
                Optional.of(unpeered).filter(why -> network.ask(new OwnVteps.LocalAs()).isEmpty()))
        .ifPresent(
            why ->
                out.problem(Impact.OUTAGE, KIND, row.getName(), "not connected by EVPN: " + why));
    EvpnSwitch.flaw(row).ifPresent(why -> out.problem(Impact.DEGRADED, KIND, row.getName(), why));
  }

  private static Match here(UUID logicalSwitch, Reads network) {
    return Match.of(Field.DATAPATH, network.ask(new Topology.DatapathKey(logicalSwitch)));
  }

  private static Layer layer(UUID logicalSwitch, Family family) {
    return new Layer.Addressed(new Layer.Vteps(logicalSwitch), family);
  }

  private static void emitSwitch(UUID uuid, Reads network, Emission.Sink out) {
    var layer = new Layer.Datapath(uuid);
    var here = here(uuid, network);
    var leaving = here.and(Field.OUTPORT, ReservedPorts.VTEPS);
    var toFabric = load(Field.CHASSIS, ReservedPorts.VTEP_CHASSIS);
    out.flow(
        layer,
        Flow.of(Table.LOCATE, LocateBands.PORTS, leaving, toFabric).then(Stage.TRANSMISSION));
    out.flow(layer, Flow.of(Table.UPLINK, UplinkBands.MARKED_REPLIES, leaving).proceed());
    var exit = SwitchNeeds.Need.LEAVING.in(uuid, network) ? Table.PORT_OUT : Table.PHYSICAL_OUT;
    // The host would look for a route of marked tunnel packets, and might have none.
    out.flow(
        layer,
        Flow.of(exit, ExitBands.PORTS, leaving, load(Field.PACKET_MARK, 0)).then(Table.VTEP_OUT));
    out.flow(
        layer,
        Flow.of(Table.LOCATE_NETWORK, LocateNetworkBands.PHYSICAL_NETWORKS, here)
            .then(Stage.CONTROL));
  }

  private static void emitHost(UUID chassis, Reads network, Emission.Sink out) {
    // Open vSwitch gives the packets to the port for all hosts if that has the same UDP port.
    var protocol =
        new TunnelProtocol(
            TunnelType.VXLAN, network.ask(new OwnVteps.SettingsOf(chassis)).udpPort());
    for (int ofport : List.of(EvpnHost.OFPORT, protocol.ofport())) {
      out.flow(
          new Layer.Host(chassis),
          Flow.of(
                  Table.PHYSICAL_IN,
                  PhysicalInBands.VTEPS,
                  Match.of(Field.IN_PORT, ofport),
                  Action.ctClear())
              .then(Table.VTEP_IN));
    }
    var row = network.get(Chassis.class, chassis).orElseThrow();
    EvpnHost.faults(row)
        .forEach(why -> out.problem(Impact.DEGRADED, "Chassis", row.getName(), why));
  }

  /**
   * Gives frames for the fabric the host's address in their VNI, and removes the marks that only
   * other hosts understand.
   */
  private static void emitSource(Site site, Reads network, Emission.Sink out) {
    var own = network.ask(new OwnVteps.OwnAt(site)).orElseThrow();
    var leaving =
        here(site.logicalSwitch(), network).and(Field.CHASSIS, ReservedPorts.VTEP_CHASSIS);
    for (boolean escaped : List.of(false, true)) {
      for (boolean rejection : List.of(false, true)) {
        var actions = new ArrayList<>(AddressActions.tunnelSource(own.address()));
        actions.add(load(Field.OUTPORT, ReservedPorts.VTEPS));
        if (escaped) {
          actions.add(NextHopMacs.UNESCAPE);
        }
        var frames =
            (escaped ? leaving.and(NextHopMacs.ESCAPED) : leaving).and(Flag.EXEMPT, rejection);
        if (rejection) {
          frames = frames.and(Field.VLAN_TCI, TAGGED, TAGGED);
          actions.add(Action.Vlan.POP);
        }
        out.flow(
            new Layer.Host(site.chassis()),
            Flow.of(Table.TUNNEL_OUT, TunnelOutBands.VTEPS.plus(escaped ? 1 : 0), frames, actions)
                .then(Stage.EGRESS));
      }
    }
  }

  private static void emitArrival(Vtep vtep, Reads network, Emission.Sink out) {
    var uuid = vtep.logicalSwitch();
    EvpnSwitches.of(uuid, network)
        .ifPresent(
            settings ->
                out.flow(
                    layer(uuid, Family.of(vtep.address())),
                    Flow.of(
                            Table.VTEP_IN,
                            100,
                            Match.of(Field.TUNNEL_ID, settings.vni())
                                .andTunnelSource(vtep.address()),
                            load(Field.DATAPATH, network.ask(new Topology.DatapathKey(uuid))),
                            load(Field.INPORT, ReservedPorts.VTEPS),
                            Action.set(Flag.FROM_TUNNEL))
                        .then(Table.ROUTED_IN)));
  }

  private static void emitFloods(UUID uuid, Reads network, Emission.Sink out) {
    if (EvpnSwitches.of(uuid, network).isEmpty()) {
      return;
    }
    var all = network.related(Vteps.FLOODED, uuid);
    var used = all.stream().sorted().limit(EvpnLimits.FLOODED_VTEPS).toList();
    for (var family : Family.values()) {
      var copies =
          used.stream()
              .filter(route -> Family.of(route.vtep().address()) == family)
              .flatMap(route -> route.send().stream())
              .toList();
      if (!copies.isEmpty()) {
        out.flow(layer(uuid, family), Flow.of(Table.VTEP_OUT, 10, here(uuid, network), copies));
      }
    }
    if (used.size() < all.size()) {
      out.problem(
          KIND,
          network.get(LogicalSwitch.class, uuid).orElseThrow().getName(),
          "its floods reach only %d of its %d VTEPs; divide the network"
              .formatted(used.size(), all.size()));
    }
  }

  private static void emitMac(Mac mac, Reads network, Emission.Sink out) {
    var uuid = mac.logicalSwitch();
    var settings = EvpnSwitches.of(uuid, network);
    if (settings.isEmpty()) {
      return;
    }
    Route route = network.first(Vteps.WITH_MAC, mac).orElseThrow();
    var frames = here(uuid, network).and(Field.ETH_DST, mac.address());
    var own = frames.and(Flag.FROM_TUNNEL, false);
    var toFabric = load(Field.OUTPORT, ReservedPorts.VTEPS);
    var found =
        settings.get().prefersLearnedMacs()
            ? Flow.of(
                Table.SWITCH_IN_UNKNOWN, UnknownBands.VTEPS, own.and(Field.OUTPORT, 0), toFabric)
            : Flow.of(Table.SWITCH_IN_LOOKUP, LookupBands.VTEPS, own, toFabric);
    out.flow(new Layer.Datapath(uuid), found.then(Stage.AFTER_LOOKUP));
    out.flow(
        layer(uuid, Family.of(route.vtep().address())),
        Flow.of(Table.VTEP_OUT, 100, frames, route.send()),
        Decision.of(route.row()));
  }

  /** Lets the switch's routers send to an address without asking for it. */
  private static void emitNeighbour(
      Addressing.SwitchAddress address, Reads network, Emission.Sink out) {
    var uuid = address.logicalSwitch();
    var settings = EvpnSwitches.of(uuid, network);
    if (settings.isEmpty() || !network.ask(new ConnectedDatapaths.Routed(uuid))) {
      return;
    }
    var priority =
        settings.get().prefersBindings() ? NeighbourBands.LAST_VTEPS : NeighbourBands.VTEPS;
    long mac = network.first(Vteps.WITH_IP, address).flatMap(Route::mac).orElseThrow();
    for (var match : MixedHops.to(address.ip(), uuid, here(uuid, network), network)) {
      out.flow(
          new Layer.Datapath(uuid),
          Flow.of(
                  Table.NEIGHBOUR,
                  priority,
                  match,
                  load(Field.ETH_DST, mac),
                  // The packet may have come by a tunnel to its gateway, for any port.
                  load(Field.OUTPORT, 0),
                  Action.clear(Flag.FROM_TUNNEL))
              .then(SwitchNeeds.afterRouters(uuid, network)));
    }
  }

  record Bypasses() implements Query<List<Coverage.Doubt>> {
    @Override
    public List<Coverage.Doubt> answer(Reads network) {
      var verb = "extends into a fabric by EVPN";
      return network.related(EvpnSwitches.ALL, new Domain.Once()).stream()
          .map(in -> new Coverage.Doubt(Coverage.Bypass.EXIT, in, verb))
          .toList();
    }
  }
}
