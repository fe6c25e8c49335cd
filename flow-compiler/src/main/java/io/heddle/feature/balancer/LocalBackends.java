package io.heddle.feature.balancer;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.gateway.Passages;
import io.heddle.feature.nat.Gate;
import io.heddle.feature.nat.Gate.At;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Endpoint;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Residence.ChassisWith;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.Address;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Load balancers that use only the back ends of the host where a connection arrives (ovn-nb(5),
 * Load_Balancer, {@code distributed}). Their {@code ip_port_mappings} name the port of each back
 * end. Packets from a physical network may reach the services on each host that has a back end, not
 * only on the gateway.
 */
public final class LocalBackends {
  private static final String OPTION = "distributed";

  private LocalBackends() {}

  public static boolean are(LoadBalancer row) {
    return row.getOptionsOrDefault(OPTION, "").equalsIgnoreCase("true");
  }

  /** The names of the back ends' ports. Unlike a health check, this needs no source address. */
  private static Map<Address, String> ports(LoadBalancer row) {
    var ports = new HashMap<Address, String>();
    row.getIpPortMappingsMap()
        .forEach(
            (backend, place) ->
                Endpoint.address(backend)
                    .ifPresent(ip -> ports.put(ip, place.strip().split(":", 2)[0])));
    return ports;
  }

  /** The hosts of the back ends whose ports are bound. */
  private record HostsOf(UUID loadBalancer) implements Query<Map<Address, UUID>> {
    @Override
    public Map<Address, UUID> answer(Reads network) {
      var hosts = new HashMap<Address, UUID>();
      ports(network.get(LoadBalancer.class, loadBalancer).orElseThrow())
          .forEach(
              (backend, port) ->
                  network.ask(new ChassisWith(port)).ifPresent(at -> hosts.put(backend, at)));
      return Map.copyOf(hosts);
    }
  }

  /** The chassis with back ends of a load balancer; none if it uses all back ends anyway. */
  public static Set<UUID> hosts(UUID loadBalancer, Reads network) {
    return are(network.get(LoadBalancer.class, loadBalancer).orElseThrow())
        ? Set.copyOf(network.ask(new HostsOf(loadBalancer)).values())
        : Set.of();
  }

  /** Those of the back ends that a chassis has. */
  static List<Endpoint> at(
      UUID loadBalancer, UUID chassis, List<Endpoint> backends, Reads network) {
    var hosts = network.ask(new HostsOf(loadBalancer));
    return backends.stream().filter(backend -> chassis.equals(hosts.get(backend.ip()))).toList();
  }

  /** Adds the back ends that get no connections because their port is not known. */
  static void check(LoadBalancer row, Collection<List<Endpoint>> backends, List<String> faults) {
    var ports = ports(row);
    backends.stream()
        .flatMap(List::stream)
        .map(Endpoint::ip)
        .distinct()
        .filter(ip -> !ports.containsKey(ip))
        .forEach(
            ip ->
                faults.add(
                    "back end "
                        + ip.toString()
                        + " gets no connections: ip_port_mappings do not contain it, which "
                        + "options:distributed needs; add it"));
  }

  /** Chassis with such back ends, by the place that has their load balancers. */
  private static final Relation<Source, UUID> HOSTS =
      new Relation<>(
          "HOSTS_OF_LOCAL_BACKENDS",
          LoadBalancer.class,
          (uuid, network) -> {
            var hosts = hosts(uuid, network);
            return ServiceScopes.sources(uuid, network).stream()
                .flatMap(source -> hosts.stream().map(host -> new Pair<>(source, host)))
                .toList();
          });

  /**
   * The gateway ports of a router on the chassis that balance connections there by themselves:
   * those with such back ends and a link into the port's physical network.
   */
  public record GatesOf(UUID router) implements Query<List<At>> {
    @Override
    public List<At> answer(Reads network) {
      var hosts =
          network.related(BalancingRouters.SOURCES, router).stream()
              .flatMap(source -> network.related(HOSTS, source).stream())
              .collect(Collectors.toUnmodifiableSet());
      return hosts.isEmpty()
          ? List.of()
          : network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
              .filter(port -> Gate.hasOwnGateway(port, network))
              .flatMap(
                  port ->
                      hosts.stream()
                          .filter(host -> connected(port, host, network))
                          .map(host -> new At(port, host)))
              .sorted(Comparator.comparing(At::port).thenComparing(At::chassis))
              .toList();
    }
  }

  private static boolean connected(UUID port, UUID chassis, Reads network) {
    return behind(port, network)
        .flatMap(to -> network.first(Uplinks.UPLINKS, new Site(to, chassis)))
        .isPresent();
  }

  private static Optional<UUID> behind(UUID port, Reads network) {
    return network
        .ask(new RouterPortOf(port))
        .flatMap(found -> Routing.attached(found.name(), network))
        .map(Topology.Port::logicalSwitch);
  }

  /** Whether a chassis is one of a port's gateways as well. */
  public static boolean isGateway(At at, Reads network) {
    return network.ask(new PlaceOf(at.port())).chassis(network).contains(at.chassis());
  }

  /** Switches of gateway ports at which a chassis balances connections to its back ends. */
  static final Relation<UUID, UUID> SWITCHES_BY_BACKEND =
      Presence.SWITCHES.part(
          new Relation<>(
              "SWITCHES_BY_BACKEND",
              Domain.keys(BalancingRouters.SOURCES),
              (router, network) ->
                  network.ask(new GatesOf(router)).stream()
                      .map(at -> new Pair<>(at.chassis(), behind(at.port(), network).orElseThrow()))
                      .distinct()
                      .toList()));

  /** The layers of these ports and their routers. */
  private static final Relation<UUID, Layer> LAYERS_BY_BACKEND =
      Presence.LAYERS.part(
          new Relation<>(
              "LAYERS_BY_BACKEND",
              Domain.keys(BalancingRouters.SOURCES),
              (router, network) ->
                  network.ask(new GatesOf(router)).stream()
                      .flatMap(at -> Passages.layers(at.port(), at.chassis(), network).stream())
                      .distinct()
                      .toList()));

  static final List<Relation<?, ?>> RELATIONS =
      List.of(HOSTS, SWITCHES_BY_BACKEND, LAYERS_BY_BACKEND);
}
