package io.heddle.feature.provider;

import static io.heddle.framework.flow.Action.load;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.gateway.LocalRouting;
import io.heddle.feature.gateway.LocalRouting.GivenMac;
import io.heddle.feature.gateway.LocalRouting.MacsOf;
import io.heddle.feature.gateway.LocalRouting.NumberOf;
import io.heddle.feature.gateway.LocalRouting.Numbered;
import io.heddle.feature.gateway.LocalRouting.OwnMac;
import io.heddle.feature.gateway.LocalRouting.RedirectingAt;
import io.heddle.feature.gateway.LocalRouting.RoutersAt;
import io.heddle.feature.mirror.Mirroring;
import io.heddle.feature.neighbour.SecondMac;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.PhysicalInBands;
import io.heddle.framework.flow.ArrivalTables.RoutedInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RoutingTables.ActiveGatewayBands;
import io.heddle.framework.flow.RoutingTables.ToGatewayBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.DuplicateAddresses;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.ChassisMacs;
import io.heddle.model.net.ChassisMacs.Block;
import io.heddle.model.problem.Impact;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/**
 * Lets hosts route into physical networks by themselves ({@link LocalRouting}). Packets that a host
 * has routed leave with the host's own MAC address instead of the router's. The host that receives
 * them from the physical network replaces it by the router's address, because VMs expect packets
 * from there.
 *
 * <p>Packets from the physical network to the router itself are for the chassis that has its port
 * there. Physical switches may send them to the others too, which drop them.
 */
public final class RoutingHosts implements Feature {
  /**
   * The conjunction of interfaces into physical networks and the addresses that hosts were given.
   */
  private static final int GIVEN = 1;

  /** The same for the addresses that follow from their names, and contain a router's number. */
  private static final int NUMBERED = 2;

  private static final int ICMPV6 = 58;

  /** Router advertisement, neighbour solicitation and advertisement (RFC 4861 section 4). */
  private static final List<Integer> DISCOVERY = List.of(134, 135, 136);

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(BalancedVlans.FLOATING);
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(LocalRouting.PORTS, RoutingHosts::emit),
        Rule.forEach(Domain.keys(Uplinks.UPLINKS), RoutingHosts::emitArrival),
        Rule.forEach(Domain.keys(LocalRouting.SENDERS), RoutingHosts::emitSender),
        Rule.forEach(Domain.rows(Chassis.class), RoutingHosts::report),
        Rule.forEach(Domain.keys(Uplinks.CONNECTED_CHASSIS), RoutingHosts::emitNumbers),
        BalancedVlans.RULE);
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new RouterPortOf(uuid));
    var at = port.flatMap(p -> Routing.attached(p.name(), network));
    if (at.isEmpty()) {
      return;
    }
    for (var chassis : network.ask(new RoutersAt(uuid))) {
      emitRouter(port.get(), at.get(), chassis, network, out);
    }
    var place = network.ask(new PlaceOf(uuid));
    if (place.routesIntoNetwork() && port.get().peer().isEmpty()) {
      place
          .chassis(network)
          .forEach(chassis -> emitHolder(port.get(), at.get(), chassis, network, out));
    }
    for (var chassis : network.ask(new RedirectingAt(uuid))) {
      emitRedirection(port.get(), at.get(), chassis, network, out);
    }
  }

  /** A port's packets in its switch. */
  private static Match leaving(RouterPort port, Port at) {
    return Match.of(Field.DATAPATH, at.datapath()).and(Field.ETH_SRC, port.mac());
  }

  /** Lets this host find the next hop, instead of the one with the port's address. */
  static Flow routedHere(Match leaving) {
    return Flow.of(
            Table.ACTIVE_GATEWAY,
            ActiveGatewayBands.ROUTING_HOSTS,
            leaving,
            Action.clear(Flag.BY_GATEWAY))
        .then(Table.NEIGHBOUR);
  }

  private static void emitRouter(
      RouterPort port, Port at, UUID chassis, Reads network, Emission.Sink out) {
    var layer = new Layer.Host(chassis);
    var site = new Site(at.logicalSwitch(), chassis);
    var uplink = network.first(Uplinks.UPLINKS, site).orElseThrow();
    int number = network.ask(new NumberOf(at.logicalSwitch(), port.uuid()));
    long own = network.ask(new OwnMac(site, number)).orElseThrow();
    var leaving = leaving(port, at);
    if (network.ask(new LocalRouting.BesideServices(at.logicalSwitch())).isEmpty()) {
      out.flow(layer, routedHere(leaving));
    }
    boolean filtered = Need.LEAVING.in(at.logicalSwitch(), network);
    out.flow(
        layer,
        Flow.of(
            filtered ? Table.PORT_OUT : Table.PHYSICAL_OUT,
            ExitBands.SPECIAL_FRAMES,
            leaving.and(Field.OUTPORT, uplink.key()),
            load(Field.ETH_SRC, own),
            Mirroring.output(uplink, network)));
    var arriving = Match.of(Field.DATAPATH, at.datapath()).and(Field.INPORT, uplink.key());
    for (long mac : List.of(port.mac(), SecondMac.of(port.mac()))) {
      out.flow(
          layer,
          Flow.of(
              Table.SWITCH_IN_ADMISSION,
              AdmissionBands.FOR_CHASSIS,
              arriving.and(Field.ETH_DST, mac)));
    }
  }

  /**
   * The chassis that has the port's address in the physical network routes with its own too, if it
   * was given one. ARP and neighbour discovery still show the network where the router is.
   */
  private static void emitHolder(
      RouterPort port, Port at, UUID chassis, Reads network, Emission.Sink out) {
    var site = new Site(at.logicalSwitch(), chassis);
    if (network.ask(new GivenMac(site)).isEmpty()) {
      return;
    }
    var uplink = network.first(Uplinks.UPLINKS, site).orElseThrow();
    int number = network.ask(new NumberOf(at.logicalSwitch(), port.uuid()));
    var own = load(Field.ETH_SRC, network.ask(new OwnMac(site, number)).orElseThrow());
    var send = Mirroring.output(uplink, network);
    var table = Need.LEAVING.in(at.logicalSwitch(), network) ? Table.PORT_OUT : Table.PHYSICAL_OUT;
    var leaving = leaving(port, at).and(Field.OUTPORT, uplink.key());
    var layer = new Layer.Host(chassis);
    for (var family : Family.values()) {
      out.flow(layer, Flow.of(table, ExitBands.SPECIAL_FRAMES, family.of(leaving), own, send));
    }
    var icmp = Family.IPV6.of(leaving).and(Field.IP_PROTO, ICMPV6);
    for (int type : DISCOVERY) {
      out.flow(
          layer,
          Flow.of(
              table, ExitBands.SPECIAL_FRAMES.plus(1), icmp.and(Field.ICMPV6_TYPE, type), send));
    }
  }

  /**
   * Sends packets for the active gateway by the physical network, where its port has the router's
   * MAC address (ovn-nb(5), {@code redirect-type}). The gateway routes them again.
   */
  private static void emitRedirection(
      RouterPort port, Port at, UUID chassis, Reads network, Emission.Sink out) {
    var site = new Site(at.logicalSwitch(), chassis);
    var uplink = network.first(Uplinks.UPLINKS, site).orElseThrow();
    out.flow(
        new Layer.Host(chassis),
        Flow.of(
                Table.TO_GATEWAY,
                ToGatewayBands.BY_PHYSICAL_NETWORK,
                leaving(port, at).and(Flag.BY_GATEWAY, true),
                load(Field.ETH_SRC, network.ask(new GivenMac(site)).orElseThrow()),
                load(Field.ETH_DST, port.mac()),
                load(Field.OUTPORT, uplink.key()))
            .then(Stage.EGRESS));
  }

  /** Frames that another host has routed into the network of a switch. */
  private static void emitArrival(Site site, Reads network, Emission.Sink out) {
    var routers = network.ask(new Numbered(site.logicalSwitch()));
    if (routers.isEmpty()) {
      return;
    }

    var layer = new Layer.Host(site.chassis());
    var uplink = network.first(Uplinks.UPLINKS, site).orElseThrow();
    var here = Match.of(Field.IN_PORT, uplink.ofport());
    out.flow(
        layer,
        Flow.of(
            Table.PHYSICAL_IN,
            PhysicalInBands.ROUTED_BY_HOSTS,
            here.and(Field.CONJUNCTION, 0),
            new Action.Conjunction(GIVEN, 0, 2),
            new Action.Conjunction(NUMBERED, 0, 2)));
    var port = network.ask(new PortOf(uplink.port())).orElseThrow();
    var entering = new ArrayList<Action>();
    entering.add(Action.ctClear());
    entering.add(load(Field.DATAPATH, port.datapath()));
    entering.add(load(Field.INPORT, uplink.key()));
    entering.addAll(Mirroring.sent(port, network));
    var band = PhysicalInBands.ROUTED_BY_HOSTS;
    out.flow(
        layer,
        Flow.of(Table.PHYSICAL_IN, band, here.and(Field.CONJUNCTION, NUMBERED), entering)
            .then(Table.ROUTED_IN));
    entering.add(load(Field.ETH_SRC, routers.get(0).mac()));
    out.flow(
        layer,
        Flow.of(Table.PHYSICAL_IN, band, here.and(Field.CONJUNCTION, GIVEN), entering)
            .then(Stage.SWITCH_ADMISSION));
  }

  /** Finds the router by its number in the address of any host. */
  private static void emitNumbers(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var routers = network.ask(new Numbered(logicalSwitch));
    var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(logicalSwitch)));
    for (int number = 0; number < Math.min(routers.size(), ChassisMacs.MOST); number++) {
      var form = ChassisMacs.form(number);
      var from = here.and(Field.ETH_SRC, Bits.of(form.prefix() | number), besides(form.own()));
      out.flow(
          new Layer.Datapath(logicalSwitch),
          Flow.of(
                  Table.ROUTED_IN,
                  RoutedInBands.VLANS,
                  from,
                  load(Field.ETH_SRC, routers.get(number).mac()))
              .then(Stage.SWITCH_ADMISSION));
    }
  }

  /** The other bits of a MAC address. */
  private static Bits besides(long bits) {
    return Field.ETH_SRC.all().and(Bits.of(bits).not());
  }

  private static void emitSender(Block block, Reads network, Emission.Sink out) {
    var from = Match.ALL.and(Field.ETH_SRC, Bits.of(block.first()), besides(block.size() - 1L));
    out.flow(
        new Layer.Pipeline(),
        Flow.of(
            Table.PHYSICAL_IN,
            PhysicalInBands.ROUTED_BY_HOSTS,
            from.and(Field.CONJUNCTION, 0),
            new Action.Conjunction(block.size() == 1 ? GIVEN : NUMBERED, 1, 2)));
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var name = network.ask(new ChassisName(uuid));
    var macs = network.ask(new MacsOf(uuid));
    macs.faults().forEach(fault -> out.problem(Impact.DEGRADED, "Chassis", name, fault));
    for (long mac : Iterables.concat(macs.given().values(), List.of(macs.derived(0)))) {
      var senders =
          Sets.union(
              network.related(LocalRouting.SENDERS, new Block(mac, 1)),
              network.related(LocalRouting.SENDERS, new Block(mac, ChassisMacs.FEW)));
      if (senders.isEmpty()) {
        continue;
      }
      senders.stream()
          .filter(other -> !other.equals(uuid))
          .map(other -> network.ask(new ChassisName(other)))
          .min(Comparator.naturalOrder())
          .ifPresent(
              other ->
                  out.problem(
                      "Chassis",
                      name,
                      "ovn-chassis-mac-mappings: "
                          + DuplicateAddresses.macText(mac)
                          + " belongs to chassis "
                          + other
                          + " as well; set another address for one of them"));
    }
  }
}
