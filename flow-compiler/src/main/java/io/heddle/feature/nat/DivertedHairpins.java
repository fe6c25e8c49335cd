package io.heddle.feature.nat;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.StaticRoute;
import java.util.List;
import java.util.UUID;

/**
 * Routers whose policies or routes by source may give packets for their own external addresses
 * another next hop at the gateway port. As in OVN, these packets return into the router anyway.
 * Other routers need no flow for that.
 */
public final class DivertedHairpins {
  private static final Relation<UUID, UUID> POLICIES =
      new Relation<>(
          "REROUTING_POLICIES",
          Domain.rows(LogicalRouterPolicy.class, DivertedHairpins::diverts),
          (uuid, network) ->
              of(
                  network.get(LogicalRouterPolicy.class, uuid).orElseThrow().getLogicalRouter(),
                  uuid));

  private static final Relation<UUID, UUID> ROUTES =
      new Relation<>(
          "ROUTES_BY_SOURCE",
          Domain.rows(StaticRoute.class, DivertedHairpins::diverts),
          (uuid, network) ->
              of(network.get(StaticRoute.class, uuid).orElseThrow().getLogicalRouter(), uuid));

  static final List<Relation<?, ?>> RELATIONS = List.of(POLICIES, ROUTES);

  private DivertedHairpins() {}

  public static boolean diverts(LogicalRouterPolicy row) {
    return row.getAction().equals("reroute");
  }

  public static boolean diverts(StaticRoute row) {
    return row.getPolicy().equals("src-ip");
  }

  /** Whether a distributed router has such rows. */
  static boolean existIn(UUID router, Reads network) {
    return (!network.related(POLICIES, router).isEmpty()
            || !network.related(ROUTES, router).isEmpty())
        && GatewayChoice.ofRouter(router, network).isEmpty();
  }

  private static List<Pair<UUID, UUID>> of(String router, UUID row) {
    return List.of(new Pair<>(UUID.fromString(router), row));
  }
}
