package io.heddle.feature.multicast;

import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.Gateways.Place;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.ConnectedDatapaths.DomainOf;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Topology.Behind;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.Address;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** Queries about routers that forward multicast between their switches. */
final class Relays {
  private Relays() {}

  /**
   * A link between such a router and a switch.
   *
   * @param datapath key of the router
   * @param port key of its port
   * @param floods whether the port forwards the packets of all groups
   * @param switchDatapath key of the switch
   * @param switchPort key of the switch's port
   * @param gateways the chassis that have the port in the switch's physical network; empty if the
   *     switch has none
   */
  record Side(
      UUID router,
      int datapath,
      int port,
      long mac,
      boolean floods,
      UUID logicalSwitch,
      int switchDatapath,
      int switchPort,
      List<UUID> gateways) {
    static final Comparator<Side> ORDER =
        Comparator.comparingInt(Side::datapath).thenComparingInt(Side::port);

    boolean physical() {
      return !gateways.isEmpty();
    }

    static Side of(RouterPort port, Port at, boolean floods, List<UUID> gateways) {
      return new Side(
          port.router(),
          port.datapath(),
          port.key(),
          port.mac(),
          floods,
          at.logicalSwitch(),
          at.datapath(),
          at.key(),
          gateways);
    }
  }

  /** The routers that forward multicast. */
  private static final Domain<UUID> ROUTERS =
      Domain.rows(LogicalRouter.class, row -> Snooping.isTrue(row.getOptionsMap(), "mcast_relay"));

  /**
   * Forwarding keeps no state, so a gateway matters only in a physical network. A port whose
   * gateway does not exist forwards nothing.
   */
  private record SideOf(UUID switchPort) implements Query<Optional<Side>> {
    @Override
    public Optional<Side> answer(Reads network) {
      return network
          .ask(new RouterPortBehind(switchPort))
          .filter(port -> exists(network.ask(new PlaceOf(port.uuid())), network))
          .map(
              port -> {
                var row = network.get(LogicalRouterPort.class, port.uuid()).orElseThrow();
                var at = network.ask(new PortOf(switchPort)).orElseThrow();
                boolean floods = Snooping.isTrue(row.getOptionsMap(), "mcast_flood");
                boolean physical =
                    !network.related(Uplinks.NETWORK_PORTS, at.logicalSwitch()).isEmpty();
                var gateways =
                    physical
                        ? network.ask(new PlaceOf(port.uuid())).chassis(network)
                        : List.<UUID>of();
                return Side.of(port, at, floods, gateways);
              });
    }

    private static boolean exists(Place place, Reads network) {
      return place.everywhere() || !place.list().isEmpty(network);
    }
  }

  private static final Facts<UUID, Optional<Side>> SIDES =
      new Facts<>(Domain.under(ROUTERS, Nodes.SWITCH_PORTS_OF), SideOf::new);

  static final Relation<UUID, Side> OF_ROUTER = ofSides("RELAYS_OF_ROUTER", Side::router);

  static final Relation<UUID, Side> OF_SWITCH = ofSides("RELAYS_OF_SWITCH", Side::logicalSwitch);

  private static Relation<UUID, Side> ofSides(String name, Function<Side, UUID> key) {
    Function<Optional<Side>, Collection<Pair<UUID, Side>>> pairs =
        side -> side.map(found -> new Pair<>(key.apply(found), found)).stream().toList();
    return new Relation<>(name, SIDES, pairs);
  }

  /** A group in the switches of a router. */
  record Relayed(UUID router, Address group) {}

  /** The links of a router to switches with members of a group. */
  static final Relation<Relayed, Side> MEMBERS =
      new Relation<>(
          "RELAYED_GROUPS",
          Domain.keys(Audiences.REPORTED_CHASSIS),
          (audience, network) ->
              audience.group().filter(Relays::routable).stream()
                  .flatMap(
                      group ->
                          network.related(OF_SWITCH, audience.logicalSwitch()).stream()
                              .map(side -> new Pair<>(new Relayed(side.router(), group), side)))
                  .toList());

  /** The same for members in the physical networks of these switches. */
  static final Relation<Relayed, Side> MACHINES =
      new Relation<>("RELAYED_TO_MACHINES", IgmpGroup.class, Relays::ofMachines);

  private static Collection<Pair<Relayed, Side>> ofMachines(UUID membership, Reads network) {
    var row = network.get(IgmpGroup.class, membership).orElseThrow();
    return network
        .ask(new PortOf(UUID.fromString(row.getPort())))
        .filter(port -> port.behind() == Behind.NETWORK && port.enabled())
        .filter(port -> network.ask(new Audiences.Snoops(port.logicalSwitch())))
        .stream()
        .flatMap(port -> network.related(OF_SWITCH, port.logicalSwitch()).stream())
        .flatMap(
            side ->
                Groups.read(row.getAddress())
                    .filter(Relays::routable)
                    .map(group -> new Pair<>(new Relayed(side.router(), group), side))
                    .stream())
        .toList();
  }

  static final List<Relation<?, ?>> RELATIONS = List.of(OF_ROUTER, OF_SWITCH, MEMBERS, MACHINES);

  /** Whether routers may forward the packets of a group, by its scope (RFC 4291 section 2.7). */
  private static boolean routable(Address group) {
    long scope = group.high() >>> 48 & 0xf;
    return group.isIpv4() || (scope > 3 && scope < 15);
  }

  /**
   * The layer of flows that deliver multicast in a switch. Routers copy packets into their switches
   * on the chassis of the sender, which may have no ports there.
   */
  static Layer layer(UUID logicalSwitch, Reads network) {
    return network.related(OF_SWITCH, logicalSwitch).isEmpty()
        ? new Layer.Datapath(logicalSwitch)
        : network.ask(new DomainOf(logicalSwitch));
  }

  /** The number of switches among which a packet may be copied. */
  static int switches(UUID logicalSwitch, Reads network) {
    return network.related(OF_SWITCH, logicalSwitch).stream()
        .map(Side::router)
        .distinct()
        .mapToInt(router -> network.ask(new RelayChains.Width(router)))
        .max()
        .orElse(1);
  }

  /** Copies a packet of a switch into a router, after some actions. */
  static Action copy(Side side, List<Action> first) {
    var actions = new ArrayList<>(first);
    actions.add(ctClear());
    actions.add(load(Field.DATAPATH, side.datapath()));
    actions.add(load(Field.INPORT, side.port()));
    // A VM may have interfaces in both switches.
    actions.add(Action.mayReturn());
    actions.add(resubmit(Stage.MULTICAST_RELAY));
    return new Action.Clone(actions);
  }
}
