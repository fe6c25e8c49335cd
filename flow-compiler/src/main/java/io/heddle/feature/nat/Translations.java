package io.heddle.feature.nat;

import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.gateway.LocalRouting;
import io.heddle.feature.gateway.Passages;
import io.heddle.feature.gateway.Passages.Passage;
import io.heddle.framework.pipeline.ProviderAddresses;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Residence;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.PortTowards;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.bgp.RouteKind;
import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.gateway.FloatingIps;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The places at which routers translate addresses. */
public final class Translations {
  private Translations() {}

  /** The gateway port at which a router applies a row, if it has any. */
  public record GatewayPortOf(UUID nat, UUID router) implements Query<Optional<UUID>> {
    @Override
    public Optional<UUID> answer(Reads network) {
      var row = network.get(Nat.class, nat).orElseThrow();
      return row.hasGatewayPort()
          ? Optional.of(UUID.fromString(row.getGatewayPort()))
              .filter(port -> belongs(port, router, network) && isGateway(port, network))
          : towards(row, network).or(() -> network.ask(new MainGateway(router)));
    }

    private Optional<UUID> towards(Nat row, Reads network) {
      var external = Prefix.parse(row.getExternalIp().strip());
      // An address that a row leaves as it is belongs to a VM in that network.
      boolean stays = external.equals(Prefix.parse(row.getLogicalIp().strip()));
      return external
          .filter(prefix -> !stays)
          .map(prefix -> prefix.address())
          .flatMap(ip -> network.ask(new PortTowards(router, ip)))
          .filter(port -> isGateway(port, network));
    }
  }

  private static boolean belongs(UUID port, UUID router, Reads network) {
    return network
        .get(LogicalRouterPort.class, port)
        .filter(row -> row.getLogicalRouter().equals(router.toString()))
        .isPresent();
  }

  private static boolean isGateway(UUID port, Reads network) {
    return network.ask(new PlaceOf(port)).isGateway();
  }

  /**
   * A router's gateway port into a physical network or, if it has none, its first gateway port.
   * Ports into VLANs of VMs are on one chassis, too, but count only if no port has a gateway of its
   * own.
   */
  private record MainGateway(UUID router) implements Query<Optional<UUID>> {
    @Override
    public Optional<UUID> answer(Reads network) {
      var all = network.index(LogicalRouterPort.class, "logical_router", router.toString());
      var own = all.stream().filter(port -> Gate.hasOwnGateway(port, network)).toList();
      Collection<UUID> ports = own.isEmpty() ? all : own;
      return ports.stream()
          .filter(port -> isGateway(port, network))
          .min(
              Comparator.<UUID, Boolean>comparing(port -> !Uplinks.leadsOut(port, network))
                  .thenComparing(
                      port ->
                          network.get(LogicalRouterPort.class, port).orElseThrow().getTunnelKey()));
    }
  }

  /**
   * The routers that announce the external addresses in a switch by BGP. They take the place of a
   * physical network, because the data centre sends them packets on the host that has the address.
   */
  private static final Relation<UUID, UUID> EDGES =
      new Relation<>(
          "EDGE_ROUTERS",
          Domain.rows(LogicalRouter.class, row -> RoutingOptions.of(row).isPresent()),
          Translations::edges);

  private static Collection<Pair<UUID, UUID>> edges(UUID router, Reads network) {
    var options = RoutingOptions.of(network.get(LogicalRouter.class, router).orElseThrow());
    if (options.isEmpty()) {
      return List.of();
    }
    return network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
        .filter(port -> !isGateway(port, network))
        .filter(
            port ->
                options
                    .get()
                    .at(network.get(LogicalRouterPort.class, port).orElseThrow())
                    .announces(RouteKind.NAT))
        .flatMap(port -> Routing.switchBehind(port, network).stream())
        .distinct()
        .map(to -> new Pair<>(to, router))
        .toList();
  }

  private static boolean leadsToEdge(UUID port, Reads network) {
    return Routing.switchBehind(port, network)
        .filter(to -> !network.related(EDGES, to).isEmpty())
        .isPresent();
  }

  /** The external address of a row that translates something. */
  public static Optional<Address> external(UUID nat, Reads network) {
    return network.ask(new Nats.Written(nat)).rule().map(Nats.Rule::external);
  }

  /** The chassis that translate the packets of a row. */
  public sealed interface Scope {
    /**
     * The gateways do.
     *
     * @param why why not the chassis of the VM, although the row says so
     */
    record Gateways(Optional<String> why) implements Scope {}

    /**
     * The chassis of the row's logical_port does, and is connected to the physical network or an
     * edge router.
     *
     * @param mac the MAC address that the external address has there
     */
    record OfPort(UUID chassis, long mac) implements Scope {}

    /**
     * No chassis does, because the row's logical_port is on none, or no VM has announced the
     * address that it stands for.
     */
    record Nowhere() implements Scope {}
  }

  /** The chassis that translate the packets of a row at a gateway port. */
  public record ScopeOf(UUID nat, UUID gatewayPort) implements Query.Inline<Scope> {
    private static final Scope CENTRAL = new Scope.Gateways(Optional.empty());

    @Override
    public Scope answer(Reads network) {
      var stored = network.row(Nat.class, nat).orElseThrow();
      var row = stored.as(Nat.class);
      var port = network.get(LogicalRouterPort.class, gatewayPort).orElseThrow();
      boolean distributed =
          FloatingIps.asksForHost(row)
              && (Uplinks.leadsOut(gatewayPort, network) || leadsToEdge(gatewayPort, network));
      if (!distributed
          || GatewayChoice.ofRouter(UUID.fromString(port.getLogicalRouter()), network)
              .isPresent()) {
        return CENTRAL;
      }
      var central = FloatingIps.central(stored, network);
      if (central.isPresent()) {
        return new Scope.Gateways(why(central.get(), row));
      }
      var taken = taken(row, port, network);
      if (taken.isPresent()) {
        return new Scope.Gateways(taken);
      }
      var name = row.getLogicalPort();
      var found = network.index(LogicalSwitchPort.class, "name", name).stream().findFirst();
      if (found.isEmpty()) {
        return new Scope.Gateways(
            Optional.of("there is no port " + name + "; set logical_port to the port of the VM"));
      }
      return network
          .ask(new Residence.HostOf(found.get()))
          .map(chassis -> at(chassis, found.get(), row, network))
          .orElseGet(Scope.Nowhere::new);
    }

    private static Optional<String> why(FloatingIps.Central reason, Nat row) {
      return switch (reason) {
        case MAC_OF_ROUTER -> Optional.empty();
        case MAC_ELSEWHERE ->
            Optional.of(
                "an older row uses its external_mac on another chassis; choose another address");
        case NO_VM ->
            Optional.of(
                "port " + row.getLogicalPort() + " has no VM on a chassis; clear external_mac");
      };
    }

    /** The VM's chassis would send from these addresses, and take the frames for them. */
    private static Optional<String> taken(Nat row, LogicalRouterPort port, Reads network) {
      long mac = PortAddresses.macBits(row.getExternalMac());
      var external = AddressText.address(row.getExternalIp());
      return Routing.attached(port.getName(), network)
          .flatMap(
              at ->
                  ProviderAddresses.rival(at, mac, network)
                      .or(() -> external.flatMap(ip -> ProviderAddresses.rival(at, ip, network))))
          .map(
              rival ->
                  "its external_mac or external_ip belongs to port "
                      + ProviderAddresses.name(rival, network)
                      + " already; choose another address");
    }

    private Scope at(UUID chassis, UUID vm, Nat row, Reads network) {
      boolean connected =
          Routing.switchBehind(gatewayPort, network)
              .flatMap(to -> network.first(Uplinks.UPLINKS, new Site(to, chassis)))
              .isPresent();
      if (!connected && Uplinks.leadsOut(gatewayPort, network)) {
        return new Scope.Gateways(
            Optional.of(
                "port "
                    + row.getLogicalPort()
                    + " is on "
                    + network.ask(new ChassisName(chassis))
                    + ", which is not connected to the physical network; see ovn-bridge-mappings"
                    + " there"));
      }
      return elsewhere(chassis, vm, network)
          .<Scope>map(why -> new Scope.Gateways(Optional.of(why)))
          .orElseGet(() -> new Scope.OfPort(chassis, PortAddresses.macBits(row.getExternalMac())));
    }

    /** Why packets between a VM and the router's port in its switch pass another chassis. */
    private Optional<String> elsewhere(UUID chassis, UUID vm, Reads network) {
      var router = network.ask(new RouterPortOf(gatewayPort)).map(RouterPort::router);
      var in = network.ask(new PortOf(vm)).orElseThrow().logicalSwitch();
      return Nodes.routerPorts(in, network)
          .filter(port -> router.equals(Optional.of(port.router())))
          .filter(port -> !network.ask(new LocalRouting.Here(port.uuid(), chassis)))
          .min(Comparator.comparing(RouterPort::name))
          .map(
              port ->
                  port.name()
                      + " is on another host than the VM; "
                      + remedy(port, chassis, network));
    }
  }

  /** What lets the chassis of a VM have a router's port that another chassis has. */
  private static String remedy(RouterPort port, UUID chassis, Reads network) {
    var row = network.get(LogicalRouterPort.class, port.uuid()).orElseThrow();
    return switch (GatewayChoice.written(port.uuid(), row, network).origin()) {
      case ROUTER, PORT -> "remove the gateway of that port";
      case OTHER_PORT -> "remove options:reside-on-redirect-chassis of that port";
      case NONE ->
          network.ask(new PlaceOf(port.uuid())).isGateway()
              ? "assign a gateway to the port that leads to external_ip"
              : "connect " + network.ask(new ChassisName(chassis)) + " to the network of the VM";
    };
  }

  /** Gateway ports at which a chassis translates addresses of its VMs. */
  private static final Relation<UUID, Passage> PASSAGES =
      Passages.ON_HOSTS.part(
          new Relation<>(
              "PASSAGES_OF_ADDRESSES",
              Domain.rows(Nat.class, Nat::hasExternalMac),
              (nat, network) ->
                  ports(nat, network)
                      .flatMap(port -> place(nat, port, network).stream())
                      .toList()));

  private static final Relation<UUID, UUID> RESIDENTS =
      new Relation<>(
          "NAT_RESIDENTS",
          Domain.rows(Nat.class, Selection::dependsOnChassis),
          (nat, network) ->
              ports(nat, network)
                  .flatMap(
                      port ->
                          network.ask(new PlaceOf(port)).chassis(network).stream()
                              .map(chassis -> new Pair<>(port, chassis)))
                  .toList());

  /** The chassis that may apply other rows at a gateway port than its other gateways do. */
  static final Relation<UUID, UUID> SPECIAL_HOSTS =
      Relation.derived(
          "NAT_SPECIAL_HOSTS",
          Derivation.all(RESIDENTS),
          Derivation.each(
              PASSAGES, (chassis, at) -> List.of(new Pair<>(at.routerPort(), chassis))));

  private static Stream<UUID> ports(UUID nat, Reads network) {
    return Nats.routers(nat, network).stream()
        .flatMap(router -> network.ask(new GatewayPortOf(nat, router)).stream());
  }

  private static Optional<Pair<UUID, Passage>> place(UUID nat, UUID port, Reads network) {
    return network.ask(new ScopeOf(nat, port)) instanceof Scope.OfPort at
        ? Routing.switchBehind(port, network)
            .map(to -> new Pair<>(at.chassis(), Passage.of(port, to, network)))
        : Optional.empty();
  }

  static final List<Relation<?, ?>> RELATIONS = List.of(EDGES, PASSAGES, RESIDENTS, SPECIAL_HOSTS);
}
