package io.heddle.feature.balancer;

import com.google.common.base.CharMatcher;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.balancer.Services.Scope;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.framework.budget.Bill;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.budget.MatchCost;
import io.heddle.framework.rule.Templates;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** The switches, routers and groups that have load balancers, and the chassis that need these. */
public final class ServiceScopes {
  /** A service with one back end takes the memory of so many flows. A further back end adds one. */
  private static final int FLOWS_OF_SERVICE = 8;

  /** The same for the address of a service at a router's port. */
  private static final int FLOWS_OF_ADDRESS = 3;

  private static final CharMatcher COMMA = CharMatcher.is(',');

  private ServiceScopes() {}

  /** The load balancers and groups of a switch or router. */
  private record User(UUID uuid, List<String> loadBalancers, List<String> groups) {}

  private record SwitchOf(UUID uuid) implements Query<User> {
    @Override
    public User answer(Reads network) {
      var row = network.get(LogicalSwitch.class, uuid).orElseThrow();
      return new User(uuid, row.getLoadBalancerList(), row.getLoadBalancerGroupList());
    }
  }

  private record RouterOf(UUID uuid) implements Query<User> {
    @Override
    public User answer(Reads network) {
      var row = network.get(LogicalRouter.class, uuid).orElseThrow();
      return new User(uuid, row.getLoadBalancerList(), row.getLoadBalancerGroupList());
    }
  }

  static final Facts<UUID, User> SWITCHES =
      new Facts<>(
          Domain.rows(
              LogicalSwitch.class,
              row -> row.getLoadBalancerCount() + row.getLoadBalancerGroupCount() > 0),
          SwitchOf::new);

  static final Facts<UUID, User> ROUTERS =
      new Facts<>(Domain.rows(LogicalRouter.class, ServiceScopes::hasAny), RouterOf::new);

  /** Switches, routers and groups that have a load balancer. */
  private static final Relation<UUID, Source> SOURCES_OF_SWITCHES =
      new Relation<>(
          "SOURCES_OF_SWITCHES",
          SWITCHES,
          (User user) -> pairs(user.loadBalancers(), new Source.Own(user.uuid())));

  private static final Relation<UUID, Source> SOURCES_OF_ROUTERS =
      new Relation<>(
          "SOURCES_OF_ROUTERS",
          ROUTERS,
          (User user) -> pairs(user.loadBalancers(), new Source.OfRouter(user.uuid())));

  private static final Relation<UUID, Source> SOURCES_OF_GROUPS =
      new Relation<>(
          "SOURCES_OF_GROUPS",
          LoadBalancerGroup.class,
          (uuid, network) ->
              pairs(
                  network.get(LoadBalancerGroup.class, uuid).orElseThrow().getLoadBalancerList(),
                  new Source.Group(uuid)));

  /** Switches that have a load balancer group. */
  private static final Relation<UUID, UUID> SWITCHES_OF_GROUPS =
      new Relation<>(
          "SWITCHES_OF_GROUPS", SWITCHES, (User user) -> pairs(user.groups(), user.uuid()));

  /** Routers that have a load balancer group. */
  private static final Relation<UUID, UUID> ROUTERS_OF_GROUPS =
      new Relation<>(
          "ROUTERS_OF_GROUPS", ROUTERS, (User user) -> pairs(user.groups(), user.uuid()));

  static boolean hasAny(LogicalRouter row) {
    return row.getLoadBalancerCount() + row.getLoadBalancerGroupCount() > 0;
  }

  /** Maps each row of a list of references to the same value. */
  private static <V> List<Pair<UUID, V>> pairs(List<String> references, V value) {
    if (references.isEmpty()) {
      return List.of();
    }
    return references.stream()
        .distinct()
        .map(reference -> new Pair<>(UUID.fromString(reference), value))
        .toList();
  }

  /** The places where a load balancer offers its services; none if it is beyond the budget. */
  public static List<Source> sources(UUID loadBalancer, Reads network) {
    return Budget.admits(loadBalancer, network) ? attached(loadBalancer, network) : List.of();
  }

  private static List<Source> attached(UUID loadBalancer, Reads network) {
    var sources = new LinkedHashSet<Source>(network.related(SOURCES_OF_SWITCHES, loadBalancer));
    sources.addAll(network.related(SOURCES_OF_ROUTERS, loadBalancer));
    sources.addAll(network.related(SOURCES_OF_GROUPS, loadBalancer));
    return List.copyOf(sources);
  }

  /** Whether clients in switches reach the load balancers of a source without a router. */
  public static boolean areInSwitches(Source source, Reads network) {
    if (source instanceof Source.OfRouter own) {
      return network.ask(new RouterOf(own.router())).loadBalancers().stream()
          .allMatch(
              uuid ->
                  sources(UUID.fromString(uuid), network).stream()
                      .filter(other -> !(other instanceof Source.OfRouter))
                      .anyMatch(other -> areInSwitches(other, network)));
    }
    return source instanceof Source.Own
        || !network.related(SWITCHES_OF_GROUPS, ((Source.Group) source).group()).isEmpty();
  }

  /** The same for all load balancers, on single chassis if their services differ between these. */
  public static final Relation<Scope, Source> SCOPES =
      new Relation<>(
          "SCOPES",
          LoadBalancer.class,
          (uuid, network) -> {
            var row = network.get(LoadBalancer.class, uuid).orElseThrow();
            boolean differs = Templates.is(row) || LocalBackends.are(row);
            var hosts = LocalBackends.hosts(uuid, network);
            return sources(uuid, network).stream()
                .flatMap(
                    source ->
                        (differs
                                ? Stream.concat(chassis(source, network), hosts.stream())
                                    .distinct()
                                    .map(Optional::of)
                                : Stream.of(Optional.<UUID>empty()))
                            .map(chassis -> new Pair<>(new Scope(uuid, chassis), source)))
                .toList();
          });

  /** The chassis with ports of VMs, or gateway ports, that use a source. */
  private static Stream<UUID> chassis(Source source, Reads network) {
    var switches = Set.<UUID>of();
    var routers = Set.<UUID>of();
    if (source instanceof Source.Own own) {
      switches = Set.of(own.logicalSwitch());
    } else if (source instanceof Source.OfRouter own) {
      routers = Set.of(own.router());
    } else if (source instanceof Source.Group in) {
      switches = network.related(SWITCHES_OF_GROUPS, in.group());
      routers = network.related(ROUTERS_OF_GROUPS, in.group());
    }
    return Stream.concat(
        switches.stream().flatMap(uuid -> network.related(BoundPorts.CHASSIS_OF, uuid).stream()),
        routers.stream().flatMap(uuid -> Templates.gateways(uuid, network)));
  }

  /** One source costs no more than the row, so only further ones count. */
  private static Optional<Bill> bill(UUID uuid, Reads network) {
    var row = network.get(LoadBalancer.class, uuid).orElseThrow();
    boolean differs = Templates.is(row) || LocalBackends.are(row);
    long places = 0;
    long routers = 0;
    for (var source : attached(uuid, network)) {
      places += differs ? Math.max(1, chassisCount(source, network)) : 1;
      if (source instanceof Source.Group in && ServiceAddresses.isAtAllRouters(row)) {
        routers += network.related(ROUTERS_OF_GROUPS, in.group()).size();
      }
    }
    if (places <= 1 && routers <= 1) {
      return Optional.empty();
    }
    long flows = (long) FLOWS_OF_SERVICE * row.getVipsCount();
    if (!LocalBackends.are(row)) {
      flows += row.getVipsMap().values().stream().mapToLong(COMMA::countIn).sum();
    }
    return Bill.of(
        LoadBalancer.class,
        uuid,
        (places - 1) * flows + FLOWS_OF_ADDRESS * routers * row.getVipsCount());
  }

  private static long chassisCount(Source source, Reads network) {
    return switch (source) {
      case Source.Own own -> MatchCost.chassisOf(Stream.of(own.logicalSwitch()), network);
      case Source.OfRouter _ -> 1;
      case Source.Group in ->
          Math.max(
              network.related(ROUTERS_OF_GROUPS, in.group()).size(),
              MatchCost.chassisOf(
                  network.related(SWITCHES_OF_GROUPS, in.group()).stream(), network));
    };
  }

  static final List<Relation<?, ?>> BILLS =
      List.of(
          SOURCES_OF_SWITCHES,
          SOURCES_OF_ROUTERS,
          SOURCES_OF_GROUPS,
          SWITCHES_OF_GROUPS,
          ROUTERS_OF_GROUPS,
          Budget.bills("SERVICE_BILLS", Domain.rows(LoadBalancer.class), ServiceScopes::bill));

  static final List<Relation<?, ?>> RELATIONS = List.of(SCOPES);
}
