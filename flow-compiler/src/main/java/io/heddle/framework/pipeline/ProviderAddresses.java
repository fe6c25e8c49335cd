package io.heddle.framework.pipeline;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Claim;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.gateway.ReservingPorts;
import io.heddle.model.gateway.RouterClaims;
import io.heddle.model.gateway.RouterClaims.Held;
import io.heddle.model.gateway.RouterClaims.Mentions;
import io.heddle.model.net.Address;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Decides conflicts in switches with a physical network, which tenants share. There the oldest
 * claim to an address wins, whether it is a port's or one of {@link RouterClaims}. Each method
 * returns the rival: the switch port that has the address instead of the one that is asked about.
 * It may be in another switch of the same network ({@link SharedNetworks}).
 */
public final class ProviderAddresses {
  private ProviderAddresses() {}

  // These are relations, so that a further row does not concern the readers of all addresses.

  /** Provider switches with more than one router. */
  private static final Relation<UUID, Boolean> SHARED =
      new Relation<>(
          "SHARED_PROVIDER_SWITCHES",
          Domain.keys(Uplinks.NETWORK_PORTS),
          (in, network) ->
              SwitchPorts.ofType(in.toString(), "router", network).size() > 1
                  ? List.of(new Pair<>(in, true))
                  : List.of());

  /** Has a value while there are load balancers. Otherwise the search for VIPs costs nothing. */
  private static final Relation<Domain.Once, Boolean> BALANCERS =
      new Relation<>(
          "ANY_BALANCER",
          new Domain.Once(),
          (once, network) ->
              network.all(LoadBalancer.class).isEmpty()
                  ? List.of()
                  : List.of(new Pair<>(once, true)));

  /** The same for routers with forced source addresses. */
  private static final Relation<Domain.Once, Boolean> FORCED =
      new Relation<>(
          "ANY_FORCED_SOURCE",
          Domain.rows(
              LogicalRouter.class,
              row ->
                  row.containsOptions("lb_force_snat_ip")
                      || row.containsOptions("dnat_force_snat_ip")),
          (router, network) -> List.of(new Pair<>(new Domain.Once(), true)));

  public static final List<Relation<?, ?>> RELATIONS =
      Relation.all(List.of(SHARED, BALANCERS, FORCED), SharedNetworks.RELATIONS);

  /** Whether a switch has a physical network. */
  public static boolean applies(UUID logicalSwitch, Reads network) {
    return !network.related(Uplinks.NETWORK_PORTS, logicalSwitch).isEmpty();
  }

  public static Optional<Port> rival(Port port, Address ip, Reads network) {
    var in = port.logicalSwitch();
    // Those of routers follow from their MAC addresses.
    if (ip.isIpv6LinkLocal() || !applies(in, network)) {
      return Optional.empty();
    }
    return inSwitch(port, ip, network).or(() -> inOtherSwitch(port, ip, network));
  }

  public static Optional<Port> rival(Port port, long mac, Reads network) {
    return applies(port.logicalSwitch(), network)
        ? inSwitch(port, mac, network).or(() -> inOtherSwitch(port, Address.mac(mac), network))
        : Optional.empty();
  }

  private static Optional<Port> inOtherSwitch(Port port, Address address, Reads network) {
    return SharedNetworks.rival(port.uuid(), port.logicalSwitch(), address, network)
        .flatMap(uuid -> network.ask(new Topology.PortOf(uuid)));
  }

  private static Optional<Port> inSwitch(Port port, Address ip, Reads network) {
    var in = port.logicalSwitch();
    var listed = network.first(Addressing.PORTS_WITH_IP, new SwitchAddress(in, ip));
    if (isOnlyRouter(port, listed, network)) {
      return Optional.empty();
    }
    var mentions = Mentions.of(ip, kind -> isUsed(kind, network), network);
    return isUncontested(port, listed, mentions.claimants(network), network)
        ? Optional.empty()
        : rival(port.uuid(), listed, mentions.claims(in, network), network)
            .flatMap(uuid -> network.ask(new Topology.PortOf(uuid)));
  }

  private static Optional<Port> inSwitch(Port port, long address, Reads network) {
    var mac = new Mac(port.logicalSwitch(), address);
    var listed = network.first(Addressing.PORTS_WITH_MAC, mac);
    var nats = RouterClaims.floating(address, network);
    return isUncontested(port, listed, nats.stream().flatMap(RouterClaims::routersOf), network)
        ? Optional.empty()
        : rival(
                port.uuid(),
                listed,
                RouterClaims.ofFloating(port.logicalSwitch(), address, nats, network),
                network)
            .flatMap(uuid -> network.ask(new Topology.PortOf(uuid)));
  }

  private static boolean isUsed(Class<?> kind, Reads network) {
    var any = kind == LoadBalancer.class ? BALANCERS : FORCED;
    return !network.related(any, new Domain.Once()).isEmpty();
  }

  /** Saves the search among the many load balancers that a Kubernetes node has at its address. */
  private static boolean isOnlyRouter(Port port, Optional<Claim> listed, Reads network) {
    return port.router()
        && isOwn(port, listed)
        && network.related(SHARED, port.logicalSwitch()).isEmpty();
  }

  /** The usual case, which needs no ages: only the port and its router have the address. */
  private static boolean isUncontested(
      Port port, Optional<Claim> listed, Stream<UUID> routers, Reads network) {
    var own =
        port.router()
            ? network.ask(new Routing.RouterPortBehind(port.uuid())).map(Routing.RouterPort::router)
            : Optional.<UUID>empty();
    return isOwn(port, listed) && routers.allMatch(router -> own.equals(Optional.of(router)));
  }

  private static boolean isOwn(Port port, Optional<Claim> listed) {
    return listed.filter(claim -> !claim.port().equals(port.uuid())).isEmpty();
  }

  /**
   * Decides among all claims to an address. A port without a host may only reserve a VIP, as
   * Octavia's do, or the addresses of one router ({@link ReservingPorts}). Then neither is refused.
   *
   * @param listed the first port whose row has the address
   */
  public static Optional<UUID> rival(
      UUID port, Optional<Claim> listed, List<Held> held, AllRows rows) {
    boolean service = held.stream().anyMatch(one -> one.service() && one.port().equals(port));
    return Stream.concat(
            listed
                .filter(claim -> !service || !ReservingPorts.isUnbound(claim.port(), rows))
                .map(
                    claim ->
                        ReservingPorts.reserves(claim.port(), port, rows)
                            ? new Claim(claim.created(), port)
                            : claim)
                .stream(),
            held.stream().limit(1).map(Claim::of))
        .min(Comparator.naturalOrder())
        .map(Claim::port)
        .filter(first -> !first.equals(port));
  }

  /** Whether a router's port works in its switch, or has the MAC address of an older row. */
  public static boolean admits(Routing.RouterPort port, Port at, Reads network) {
    return rival(at, port.mac(), network).isEmpty();
  }

  /** The name by which users know a rival: that of the router's port, if it leads to one. */
  public static String name(Port rival, Reads network) {
    return network
        .ask(new Routing.RouterPortBehind(rival.uuid()))
        .map(Routing.RouterPort::name)
        .orElse(rival.name());
  }
}
