package io.heddle.framework.plan;

import io.heddle.framework.flow.Flow;
import java.util.List;
import java.util.Random;

/**
 * Totals of some flows that a switch can confirm without listing them. The totals of a plan are the
 * sum of those of its layers.
 *
 * @param cookies the sum of the cookies
 * @param tables a hash of the number of flows in each table: the sum of their {@link #weight}s
 * @param shortCookies the number of cookies without {@link #HIGH_BITS}
 */
public record FlowSum(int flows, long cookies, long tables, int shortCookies) {
  public static final FlowSum ZERO = new FlowSum(0, 0, 0, 0);

  /** The bits that are zero in the cookies of people and of OVN. */
  public static final long HIGH_BITS = -1L << Integer.SIZE;

  private static final long[] WEIGHTS = new Random(0).longs(1 << Byte.SIZE).toArray();

  public static FlowSum of(List<Flow> flows) {
    long cookies = 0;
    long tables = 0;
    int shortCookies = 0;
    for (int i = 0; i < flows.size(); i++) {
      var flow = flows.get(i);
      cookies += flow.cookie();
      tables += weight(flow.table().number());
      shortCookies += (flow.cookie() & HIGH_BITS) == 0 ? 1 : 0;
    }
    return new FlowSum(flows.size(), cookies, tables, shortCookies);
  }

  /** The arbitrary number that each flow of a table adds to {@link #tables}. */
  public static long weight(int table) {
    return WEIGHTS[table];
  }

  /** Adds other totals, or subtracts them if the sign is -1. */
  public FlowSum plus(FlowSum other, int sign) {
    return new FlowSum(
        flows + sign * other.flows,
        cookies + sign * other.cookies,
        tables + sign * other.tables,
        shortCookies + sign * other.shortCookies);
  }
}
