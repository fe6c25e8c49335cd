package io.heddle.model.cluster;

import io.heddle.model.state.Snapshot;
import io.heddle.v1.Division;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Gives the owners of {@link LargeGateways} fewer other hosts, so that all members compile about as
 * much.
 */
public final class GatewayDiscounts {
  /**
   * Limit in percent, because hosts also cost messages and memory, which the other members would
   * pay.
   */
  public static final int MOST = 75;

  /** Each change moves hosts, so discounts stay until one is wrong by this many points. */
  private static final int TOLERANCE = 20;

  /** A router at a gateway costs about as much to compile as this number of ports. */
  private static final int PORTS_PER_ROUTER = 3;

  private GatewayDiscounts() {}

  /**
   * Returns the division, whose members must have equal shares, with the discounts for its
   * gateways.
   */
  public static Division applied(Division division, Snapshot network) {
    var wanted = wanted(division, network);
    boolean close =
        division.getSharesMap().keySet().stream()
            .allMatch(
                member ->
                    Math.abs(
                            wanted.getOrDefault(member, 0)
                                - division.getDiscountsOrDefault(member, 0))
                        < TOLERANCE);
    return close ? division : division.toBuilder().clearDiscounts().putAllDiscounts(wanted).build();
  }

  private static Map<String, Integer> wanted(Division division, Snapshot network) {
    if (division.getGatewaysCount() == 0) {
      return Map.of();
    }
    var costs = new TreeMap<String, Integer>();
    division.getSharesMap().keySet().forEach(member -> costs.put(member, 0));
    division
        .getGatewaysMap()
        .forEach(
            (chassis, member) ->
                costs.merge(
                    member, PORTS_PER_ROUTER * LargeGateways.rows(chassis, network), Integer::sum));
    // A cost that all members have needs no discount.
    int least = Collections.min(costs.values());
    costs.replaceAll((member, cost) -> cost - least);
    double total =
        network.rows(LogicalSwitchPort.class).size()
            + costs.values().stream().mapToLong(cost -> cost).sum();
    double each = total / costs.size();
    var discounts = new TreeMap<String, Integer>();
    costs.forEach(
        (member, cost) -> {
          if (cost > 0) {
            discounts.put(member, (int) Math.min(MOST, 100 * (cost / each)));
          }
        });
    return discounts;
  }
}
