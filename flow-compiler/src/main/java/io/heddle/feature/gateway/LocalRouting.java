package io.heddle.feature.gateway;

import com.google.common.collect.Lists;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.gateway.Gateways.Scope;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.net.ChassisMacs;
import io.heddle.model.net.ChassisMacs.Block;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Hosts that route into physical networks. The MAC address of a router's port must not appear at
 * several places of a physical network. So one chassis has it there, and the others send the
 * packets that they have routed with MAC addresses of their own ({@link ChassisMacs}).
 */
public final class LocalRouting {
  private LocalRouting() {}

  public record MacsOf(UUID chassis) implements Query<ChassisMacs> {
    @Override
    public ChassisMacs answer(Reads network) {
      return ChassisMacs.of(network.get(Chassis.class, chassis).orElseThrow());
    }
  }

  /**
   * A chassis' own MAC address in the physical network of a switch, if it is connected.
   *
   * @param router the number of the router whose packets have it, see {@link Numbered}
   */
  public record OwnMac(Site site, int router) implements Query<Optional<Long>> {
    public OwnMac(Site site) {
      this(site, 0);
    }

    @Override
    public Optional<Long> answer(Reads network) {
      return networkOf(site, network)
          .map(name -> network.ask(new MacsOf(site.chassis())).mac(name, router));
    }
  }

  /** The MAC address that a chassis was given for the physical network of a switch, if any. */
  public record GivenMac(Site site) implements Query<Optional<Long>> {
    @Override
    public Optional<Long> answer(Reads network) {
      return networkOf(site, network)
          .flatMap(name -> network.ask(new MacsOf(site.chassis())).given(name));
    }
  }

  /** The name of the physical network by which a chassis is connected to a switch. */
  private static Optional<String> networkOf(Site site, Reads network) {
    return network
        .first(Uplinks.UPLINKS, site)
        .flatMap(uplink -> network.get(LogicalSwitchPort.class, uplink.port()))
        .map(port -> port.getOptionsOrDefault("network_name", ""));
  }

  /**
   * The chassis that are connected to the physical network behind a router's port, of those that
   * have anything to do with the router.
   */
  public record SendersAt(UUID routerPort) implements Query<List<UUID>> {
    @Override
    public List<UUID> answer(Reads network) {
      var port = network.ask(new RouterPortOf(routerPort));
      var to = attached(routerPort, network);
      if (to.isEmpty()) {
        return List.of();
      }
      var domain = network.ask(new RouterDomain(port.get().router()));
      return network.related(Passages.CHASSIS_IN, domain).stream()
          .filter(network.related(Uplinks.CONNECTED_CHASSIS, to.get())::contains)
          .sorted()
          .toList();
    }
  }

  /** The chassis that have a router's port besides the one with its address, if any may. */
  public record RoutersAt(UUID routerPort) implements Query.Inline<List<UUID>> {
    @Override
    public List<UUID> answer(Reads network) {
      var place = network.ask(new PlaceOf(routerPort));
      return place.scope() == Scope.CONNECTED
          ? network.ask(new SendersAt(routerPort)).stream()
              .filter(chassis -> !place.chassis(network).contains(chassis))
              .toList()
          : List.of();
    }
  }

  /** Whether packets between a router's port and the VMs of a chassis pass no other chassis. */
  public record Here(UUID routerPort, UUID chassis) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var place = network.ask(new PlaceOf(routerPort));
      if (place.everywhere() || place.chassis(network).equals(List.of(chassis))) {
        return true;
      }
      return place.scope() == Scope.CONNECTED
          && attached(routerPort, network)
              .flatMap(to -> network.first(Uplinks.UPLINKS, new Site(to, chassis)))
              .isPresent();
    }
  }

  /**
   * The chassis that send packets for the gateway of a router's port by its physical network
   * (ovn-nb(5), {@code redirect-type}), because they were given a MAC address for it.
   */
  public record RedirectingAt(UUID routerPort) implements Query.Inline<List<UUID>> {
    @Override
    public List<UUID> answer(Reads network) {
      var row = network.get(LogicalRouterPort.class, routerPort).orElseThrow();
      boolean bridged = row.getOptionsOrDefault("redirect-type", "").equalsIgnoreCase("bridged");
      if (!bridged || !GatewayChoice.written(routerPort, row, network).isOfPort()) {
        return List.of();
      }
      return attached(routerPort, network).stream()
          .flatMap(
              to ->
                  network.ask(new SendersAt(routerPort)).stream()
                      .filter(at -> network.ask(new GivenMac(new Site(to, at))).isPresent()))
          .toList();
    }
  }

  private static Optional<UUID> attached(UUID routerPort, Reads network) {
    return network
        .ask(new RouterPortOf(routerPort))
        .filter(port -> port.peer().isEmpty())
        .flatMap(port -> Routing.attached(port.name(), network))
        .map(Topology.Port::logicalSwitch);
  }

  private record IfRouting(UUID routerPort) implements Query<Optional<UUID>> {
    @Override
    public Optional<UUID> answer(Reads network) {
      boolean routes =
          network.ask(new PlaceOf(routerPort)).routesIntoNetwork()
              || !network.ask(new RedirectingAt(routerPort)).isEmpty();
      return Optional.of(routerPort).filter(any -> routes);
    }
  }

  /** The routers' ports by which chassis route or redirect into a physical network. */
  public static final Domain<UUID> PORTS =
      Domain.of(
          new Facts<>(Routing.ports(port -> port.peer().isEmpty()), IfRouting::new), port -> port);

  /** Switches into whose physical network a chassis sends what it has routed. */
  static final Relation<UUID, UUID> SWITCHES_BY_ROUTING =
      Presence.SWITCHES.part(new Relation<>("SWITCHES_BY_ROUTING", PORTS, LocalRouting::switches));

  private static Collection<Pair<UUID, UUID>> switches(UUID port, Reads network) {
    var to = attached(port, network);
    if (to.isEmpty()) {
      return List.of();
    }
    var all = new ArrayList<>(network.ask(new RoutersAt(port)));
    all.addAll(network.ask(new RedirectingAt(port)));
    return Lists.transform(all, chassis -> new Pair<>(chassis, to.get()));
  }

  /** The ports by which chassis route into each switch; those of gateways are not among them. */
  private static final Relation<UUID, RouterPort> ROUTING_PORTS =
      new Relation<>(
          "ROUTING_PORTS",
          PORTS,
          (port, network) ->
              attached(port, network)
                  .filter(to -> network.ask(new PlaceOf(port)).routesIntoNetwork())
                  .map(
                      to ->
                          List.of(
                              new Pair<>(to, network.ask(new RouterPortOf(port)).orElseThrow())))
                  .orElse(List.of()));

  /**
   * The ports by which chassis route into a switch, by number. Each number has a MAC address of its
   * own on each chassis, so that receivers know which port a packet comes from.
   */
  public record Numbered(UUID logicalSwitch) implements Query<List<RouterPort>> {
    @Override
    public List<RouterPort> answer(Reads network) {
      return network.related(ROUTING_PORTS, logicalSwitch).stream()
          .sorted(Comparator.comparingInt(RouterPort::datapath).thenComparingInt(RouterPort::key))
          .toList();
    }
  }

  /**
   * Those of these ports that each chassis has, if the switch has load balancers. Its links to the
   * physical network then track connections.
   */
  public record BesideServices(UUID logicalSwitch) implements Query<List<RouterPort>> {
    @Override
    public List<RouterPort> answer(Reads network) {
      return PhysicalNetworks.isTracked(logicalSwitch, network)
          ? network.ask(new Numbered(logicalSwitch)).stream()
              .filter(port -> network.ask(new PlaceOf(port.uuid())).scope() == Scope.CONNECTED)
              .toList()
          : List.of();
    }
  }

  /** The number of one of these ports. */
  public record NumberOf(UUID logicalSwitch, UUID routerPort) implements Query<Integer> {
    @Override
    public Integer answer(Reads network) {
      return network.ask(new Numbers(logicalSwitch)).getOrDefault(routerPort, 0);
    }
  }

  private record Numbers(UUID logicalSwitch) implements Query<Map<UUID, Integer>> {
    @Override
    public Map<UUID, Integer> answer(Reads network) {
      var numbers = new HashMap<UUID, Integer>();
      network
          .ask(new Numbered(logicalSwitch))
          .forEach(port -> numbers.put(port.uuid(), numbers.size()));
      return Map.copyOf(numbers);
    }
  }

  /** The sizes of the blocks of addresses that any switch needs. */
  private static final Relation<Domain.Once, Integer> BLOCKS =
      new Relation<>(
          "BLOCKS_OF_MACS",
          Domain.keys(Uplinks.CONNECTED_CHASSIS),
          (to, network) ->
              IntStream.range(0, network.ask(new Numbered(to)).size())
                  .map(number -> ChassisMacs.form(number).size())
                  .distinct()
                  .mapToObj(size -> new Pair<>(new Domain.Once(), size))
                  .toList());

  /** The chassis that send from a block of addresses, normally one. Given ones have the size 1. */
  public static final Relation<Block, UUID> SENDERS =
      new Relation<>(
          "SENDERS",
          Chassis.class,
          (uuid, network) -> {
            var macs = network.ask(new MacsOf(uuid));
            var used = network.related(BLOCKS, new Domain.Once());
            if (used.isEmpty() && macs.given().isEmpty()) {
              return List.of();
            }
            return Stream.concat(
                    macs.given().values().stream().map(mac -> new Block(mac, 1)),
                    macs.blocks().stream().filter(block -> used.contains(block.size())))
                .distinct()
                .map(block -> new Pair<>(block, uuid))
                .toList();
          });

  static final List<Relation<?, ?>> RELATIONS =
      List.of(ROUTING_PORTS, SWITCHES_BY_ROUTING, BLOCKS, SENDERS);
}
