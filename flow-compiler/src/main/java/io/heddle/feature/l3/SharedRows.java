package io.heddle.feature.l3;

import io.heddle.engine.Reads;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.StaticRoute;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Policies and routes that several routers share. Their keys are unique only in the first router.
 * So the further routers get what needs no key: routes that discard, and policies outside chains
 * that allow or drop, with flows for each chassis. Jumps that involve a shared policy drop their
 * packets there, because the chain might drop them.
 */
public final class SharedRows {
  private static final String FURTHER = "further_routers";

  private SharedRows() {}

  /** The further routers of a row in which it discards packets. */
  static List<UUID> routers(StaticRoute row) {
    return row.getNexthop().equals("discard")
        ? further(row.getFurtherRoutersList(), row.getLogicalRouter())
        : List.of();
  }

  /** The further routers of a row in which it decides about packets. */
  static List<UUID> routers(LogicalRouterPolicy row) {
    return applies(row) ? further(row.getFurtherRoutersList(), row.getLogicalRouter()) : List.of();
  }

  private static boolean applies(LogicalRouterPolicy row) {
    return row.getChain().isEmpty() && !row.getAction().equals("reroute");
  }

  private static List<UUID> further(List<String> routers, String first) {
    return routers.isEmpty()
        ? List.of()
        : routers.stream()
            .filter(router -> !router.equals(first))
            .distinct()
            .map(UUID::fromString)
            .toList();
  }

  /** The policies of other routers that decide about packets in this one. */
  public static List<UUID> policies(UUID router, Reads network) {
    return network.index(LogicalRouterPolicy.class, FURTHER, router.toString()).stream()
        .filter(
            uuid ->
                routers(network.get(LogicalRouterPolicy.class, uuid).orElseThrow())
                    .contains(router))
        .toList();
  }

  /** The routes of other routers that discard packets in this one. */
  public static List<UUID> routes(UUID router, Reads network) {
    return network.index(StaticRoute.class, FURTHER, router.toString()).stream()
        .filter(
            uuid -> routers(network.get(StaticRoute.class, uuid).orElseThrow()).contains(router))
        .toList();
  }

  /** Whether a chain of a router lacks a policy of another router that may drop packets. */
  public static boolean isIncomplete(UUID router, String chain, Reads network) {
    return !chain.isEmpty()
        && network
            .values(LogicalRouterPolicy.class, FURTHER, router.toString())
            .anyMatch(
                row ->
                    row.getChain().equals(chain)
                        && Policies.restricts(row)
                        && !row.getLogicalRouter().equals(router.toString()));
  }

  static Optional<String> fault(LogicalRouterPolicy row) {
    if (further(row.getFurtherRoutersList(), row.getLogicalRouter()).isEmpty()
        || (applies(row) && !row.getAction().equals("jump"))) {
      return Optional.empty();
    }
    return Optional.of(
        (applies(row) ? "drops its packets" : "has no effect")
            + " in the further routers that share it; give each router a policy of its own");
  }

  static Optional<String> fault(StaticRoute row) {
    return further(row.getFurtherRoutersList(), row.getLogicalRouter()).size() > routers(row).size()
        ? Optional.of(
            "has no effect in the further routers that share it; give each router a route of its own")
        : Optional.empty();
  }
}
