package io.heddle.feature.l3;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.v1.LogicalRouterPolicy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Chains of policies. A packet meets the policies of a chain only if another policy jumps to it.
 * Each chain is in a table behind those from which policies jump to it, so that no packet goes
 * back.
 */
final class Chains {
  /** Limit of jumps of one packet in a router. */
  static final int JUMPS = 4;

  /** By the number of jumps before. */
  private static final List<Table> TABLES =
      List.of(
          Table.ROUTER_IN_POLICY,
          Table.ROUTER_IN_CHAIN,
          Table.ROUTER_IN_CHAIN_2,
          Table.ROUTER_IN_CHAIN_3,
          Table.ROUTER_IN_CHAIN_4);

  private static final String JUMP = "jump";

  private Chains() {}

  /**
   * The place where the policies of a chain are evaluated.
   *
   * @param number the chain's number, which is the least policy_key in it; 0 for policies that are
   *     in no chain
   */
  record Place(Table table, int number) {
    Match of(Match packets) {
      return number == 0 ? packets : packets.and(Field.POLICY_CHAIN, number);
    }
  }

  /**
   * The place of a chain, if packets can reach it.
   *
   * @param fault otherwise the reason why not; empty if there is a place
   * @param beyondLimit whether packets should reach it, but only by too many jumps
   */
  record Found(Optional<Place> place, String fault, boolean beyondLimit) {
    private static Found none(String fault) {
      return new Found(Optional.empty(), fault, false);
    }
  }

  /** A chain of a router; policies without a chain have an empty name. */
  record Chain(UUID router, String name) {}

  private record Step(String from, String to) {}

  private static final Relation<Chain, Integer> KEYS =
      new Relation<>(
          "POLICY_CHAINS",
          LogicalRouterPolicy.class,
          (uuid, network) ->
              network.get(LogicalRouterPolicy.class, uuid).stream()
                  .filter(row -> !row.getChain().isEmpty())
                  .map(
                      row -> new Pair<>(new Chain(router(row), row.getChain()), row.getPolicyKey()))
                  .toList());

  private static final Relation<UUID, Step> STEPS =
      new Relation<>(
          "POLICY_JUMPS",
          LogicalRouterPolicy.class,
          (uuid, network) ->
              network.get(LogicalRouterPolicy.class, uuid).stream()
                  .filter(row -> row.getAction().equals(JUMP) && !row.getJumpChain().isEmpty())
                  .map(row -> new Pair<>(router(row), new Step(row.getChain(), row.getJumpChain())))
                  .toList());

  static final List<Relation<?, ?>> RELATIONS = List.of(KEYS, STEPS);

  private static UUID router(LogicalRouterPolicy row) {
    return UUID.fromString(row.getLogicalRouter());
  }

  /**
   * The most jumps by which packets reach each chain of a router. For chains beyond the limit, and
   * for those that lead back to themselves, the number is above it.
   */
  private record Depths(UUID router) implements Query<Map<String, Integer>> {
    @Override
    public Map<String, Integer> answer(Reads network) {
      var steps = network.related(STEPS, router);
      var depths = new HashMap<String, Integer>(Map.of("", 0));
      for (int round = 0; round <= JUMPS; round++) {
        for (var step : steps) {
          var before = depths.get(step.from());
          if (before != null) {
            depths.merge(step.to(), before + 1, Math::max);
          }
        }
      }
      return Map.copyOf(depths);
    }
  }

  record PlaceOf(Chain chain) implements Query<Found> {
    @Override
    public Found answer(Reads network) {
      var name = chain.name();
      if (name.isEmpty()) {
        return new Found(Optional.of(new Place(TABLES.get(0), 0)), "", false);
      }
      var number = network.related(KEYS, chain).stream().min(Comparator.naturalOrder());
      if (number.isEmpty()) {
        return Found.none("there is no policy in chain " + name + "; add one");
      }
      var depth = network.ask(new Depths(chain.router())).get(name);
      if (depth == null) {
        return Found.none("no policy jumps to chain " + name + "; add one that does");
      }
      return depth > JUMPS
          ? new Found(
              Optional.empty(),
              "chain "
                  + name
                  + " comes after more than "
                  + JUMPS
                  + " jumps, or leads back to itself; remove one of the jumps to it",
              true)
          : new Found(Optional.of(new Place(TABLES.get(depth), number.get())), "", false);
    }
  }
}
