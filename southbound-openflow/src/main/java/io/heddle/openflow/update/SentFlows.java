package io.heddle.openflow.update;

import io.heddle.flow.Flow;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * The flows that a switch was sent, with the totals that a {@link FlowSummary} is compared with. A
 * flow that several units contain exists once on the switch, so cookies are counted.
 */
final class SentFlows {
  private final Cookies cookies;
  private final int[] inTables = new int[FlowSummary.TABLES];
  private final Map<Long, Flow> dependent = new HashMap<>();
  private int shortCookies;

  /**
   * @param expected the number of flows to make room for
   */
  SentFlows(int expected) {
    this.cookies = Cookies.of(new LongHashMap(expected));
  }

  /** Counts one more unit with the flow; returns whether it is the first. */
  boolean add(Flow flow) {
    boolean first = cookies.add(flow.cookie(), 1) == 1;
    if (first) {
      count(flow, 1);
      if (flow.punt().isPresent() || flow.police().isPresent() || Groups.areNamedBy(flow)) {
        dependent.put(flow.cookie(), flow);
      }
    }
    return first;
  }

  /** Counts one unit less with the flow; returns whether it was the last. */
  boolean remove(Flow flow) {
    boolean last = cookies.add(flow.cookie(), -1) == 0;
    if (last) {
      count(flow, -1);
      dependent.remove(flow.cookie());
    }
    return last;
  }

  boolean contains(long cookie) {
    return cookies.count(cookie) != 0;
  }

  int size() {
    return cookies.size();
  }

  /** Sum of the cookies. */
  long sum() {
    return cookies.sum();
  }

  int inTable(int number) {
    return inTables[number];
  }

  /** Number of cookies without {@link FlowSummary#HIGH_BITS}. */
  int shortCookies() {
    return shortCookies;
  }

  /** The flows that need a meter or a group. */
  Collection<Flow> dependent() {
    return dependent.values();
  }

  /** See {@link Cookies#compact}. */
  void compact() {
    cookies.compact();
  }

  private void count(Flow flow, int amount) {
    inTables[flow.table().number()] += amount;
    shortCookies += (flow.cookie() & FlowSummary.HIGH_BITS) == 0 ? amount : 0;
  }
}
