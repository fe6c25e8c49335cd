package io.heddle.feature.dns;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import io.heddle.framework.flow.Bits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Counts the queries of one host, and chooses the narrowest {@link Bypass} before the host's rate
 * limits drop any. Not thread-safe.
 */
final class QueryCounts {
  record Port(Bits datapath, Bits key) {}

  private static final class Count {
    private int all;
    private int otherNames;
    private boolean fillsHost;

    /** The queries for other names, by socket. */
    private final Multiset<Bypass> sockets = LinkedHashMultiset.create();
  }

  private final Map<Port, Count> ports = new HashMap<>();
  private long begin;
  private int ofHost;

  QueryCounts(long now) {
    this.begin = now;
  }

  /**
   * Counts a query, and returns the bypasses that its port needs from now on.
   *
   * @param socket the sender; empty if the query cannot be parsed
   * @param now the time in nanoseconds
   */
  List<Bypass> add(Port port, Optional<Bypass> socket, boolean otherName, long now) {
    if (now - begin >= DnsLimits.INTERVAL.toNanos()) {
      ports.clear();
      begin = now;
      ofHost = 0;
    }
    var count = ports.computeIfAbsent(port, first -> new Count());
    count.all++;
    if (++ofHost == DnsLimits.OF_HOST) {
      markBusiestPorts();
    }
    if (otherName) {
      count.otherNames++;
      socket.ifPresent(count.sockets::add);
    }
    boolean tooBusy = count.fillsHost || count.all >= DnsLimits.OF_PORT;
    // A bypass would give wrong answers to a port that mostly asks for Heddle's names.
    if (!tooBusy || 2 * count.otherNames < count.all) {
      return List.of();
    }
    ports.remove(port);
    var addresses = LinkedHashMultiset.<Bypass>create();
    count.sockets.forEachEntry((one, queries) -> addresses.add(one.ofAddress(), queries));
    return busiest(count.sockets, count.otherNames)
        .or(() -> busiest(addresses, count.otherNames))
        .orElse(List.of(Bypass.WHOLE_PORT));
  }

  /** A host at its limit serves its ports in turn, so those that lose queries have equal counts. */
  private void markBusiestPorts() {
    int most = ports.values().stream().mapToInt(count -> count.all).max().orElse(0);
    int least = Math.max(DnsLimits.OF_PORT_ON_BUSY_HOST, most * 3 / 4);
    ports.values().forEach(count -> count.fillsHost = count.all >= least);
  }

  /** The senders that are about as busy as the busiest one, if they send most of the queries. */
  private static Optional<List<Bypass>> busiest(Multiset<Bypass> senders, int queries) {
    int most = senders.entrySet().stream().mapToInt(Multiset.Entry::getCount).max().orElse(0);
    int least = Math.max(most / 2, queries / DnsLimits.SENDERS);
    var chosen = senders.elementSet().stream().filter(one -> senders.count(one) >= least).toList();
    return 2 * chosen.stream().mapToInt(senders::count).sum() >= queries
        ? Optional.of(chosen)
        : Optional.empty();
  }
}
