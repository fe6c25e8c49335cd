package io.heddle.feature.dns;

import java.util.HashMap;
import java.util.Map;

/** Counts the queries for other names, to find ports with a resolver of their own behind them. */
final class BusyPorts {
  private record Port(long datapath, long key) {}

  // Guarded by this.
  private final Map<Port, Integer> queries = new HashMap<>();
  private long begin;

  BusyPorts(long now) {
    this.begin = now;
  }

  /**
   * Counts a query. Returns whether it is the one with which its port reaches the limit of this
   * interval.
   *
   * @param now the time in nanoseconds
   */
  synchronized boolean reached(long datapath, long port, long now) {
    if (now - begin >= DnsLimits.INTERVAL.toNanos()) {
      queries.clear();
      begin = now;
    }
    return queries.merge(new Port(datapath, port), 1, Integer::sum) == DnsLimits.OTHER_NAMES;
  }
}
