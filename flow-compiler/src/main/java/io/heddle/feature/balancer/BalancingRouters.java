package io.heddle.feature.balancer;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.feature.nat.Gate.At;
import io.heddle.feature.nat.Gate.GatesOf;
import io.heddle.feature.nat.GatewayConnections;
import io.heddle.framework.topology.Routing.RouterAddress;
import io.heddle.v1.LogicalRouter;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Routers whose load balancers have services. Their gateways balance the connections. */
public final class BalancingRouters {
  private BalancingRouters() {}

  /** Where the services of routers come from. */
  public static final Relation<UUID, Source> SOURCES =
      new Relation<>(
          "SOURCES_IN_ROUTERS",
          ServiceScopes.ROUTERS.of(),
          (uuid, network) -> {
            var row = network.get(LogicalRouter.class, uuid).orElseThrow();
            var own = new Source.OfRouter(uuid);
            return Services.filled(own, row.getLoadBalancerGroupList(), network).stream()
                .map(source -> new Pair<UUID, Source>(uuid, source))
                .toList();
          });

  /** The routers that have the services of a source. */
  public static final Relation<Source, UUID> ROUTERS =
      Relation.toSubjects(
          "ROUTERS_WITH_SOURCE",
          Domain.keys(SOURCES),
          (router, network) -> network.related(SOURCES, router).stream());

  /** These routers, under one key. */
  private static final Relation<Domain.Once, UUID> ALL =
      Relation.listing("BALANCING_ROUTERS", Domain.keys(SOURCES));

  /** Where services come from that a chassis balances as a gateway. */
  static final Relation<UUID, Source> SOURCES_AT =
      new Relation<>(
          "SOURCES_AT_GATEWAYS",
          Domain.keys(SOURCES),
          (router, network) ->
              network.ask(new GatesOf(router)).stream()
                  .map(At::chassis)
                  .distinct()
                  .flatMap(
                      chassis ->
                          network.related(SOURCES, router).stream()
                              .map(source -> new Pair<>(chassis, source)))
                  .toList());

  /** Floating addresses of back ends. */
  private static final Relation<UUID, UUID> FLOATING =
      GatewayConnections.of("FLOATING_BACKENDS", BalancingRouters::isBackend);

  private static boolean isBackend(RouterAddress address, Reads network) {
    var gateways = network.ask(new GatesOf(address.router())).stream().map(At::chassis).distinct();
    return Stream.concat(Stream.of(Optional.<UUID>empty()), gateways.map(Optional::of))
        .flatMap(
            chassis ->
                network.related(SOURCES, address.router()).stream()
                    .map(source -> new Services.Backend(source, address.ip(), chassis)))
        .anyMatch(backend -> !network.related(Services.BACKENDS, backend).isEmpty());
  }

  static final List<Relation<?, ?>> RELATIONS =
      List.of(SOURCES, ROUTERS, ALL, SOURCES_AT, FLOATING);

  /** Whether any router has services. */
  public record Exist() implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !network.related(ALL, new Domain.Once()).isEmpty();
    }
  }

  /** Whether any router has the services of a source. */
  public record Have(Source source) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !network.related(ROUTERS, source).isEmpty();
    }
  }
}
