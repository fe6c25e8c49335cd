package io.heddle.analysis.capture;

import io.heddle.model.counter.CounterReader;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.RowCount;
import io.heddle.model.counter.SingleFlow;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds out whether all copies of each host have arrived. A host's meter counts them exactly, and
 * before any queue can drop them. The counters of flows would not do: a switch adds packets to
 * these later, and then to the flows that it has by then.
 */
final class Completeness {
  private static final class Received {
    long copies;
    long bytes;

    /** The headers of TCP segments with data, in bytes. Options such as SACK come and go. */
    final IntSummaryStatistics headers = new IntSummaryStatistics();
  }

  private final int meter;
  private final Set<UUID> needed;
  private final Map<UUID, Received> received = new HashMap<>();
  private CounterReport before = CounterReport.NONE;
  private CounterReport after = CounterReport.NONE;

  /**
   * @param needed the hosts that must have taken part, even without a copy
   */
  Completeness(int meter, Set<UUID> needed) {
    this.meter = meter;
    this.needed = needed;
  }

  /** What to ask a {@link CounterReader} for. */
  Set<UUID> question(Set<UUID> chassis) {
    return chassis.stream()
        .flatMap(one -> Stream.of(SingleFlow.state(one), SingleFlow.meter(one, meter)))
        .collect(Collectors.toSet());
  }

  /** An earlier capture may have used the meter. */
  void began(CounterReport report) {
    before = report;
  }

  void ended(CounterReport report) {
    after = report;
  }

  void add(UUID chassis, Frame frame, int length) {
    var host = received.computeIfAbsent(chassis, _ -> new Received());
    host.copies++;
    host.bytes += length;
    if (frame.isTcp() && frame.hasPayload()) {
      host.headers.accept(frame.headers());
    }
  }

  /** The hosts of which copies are missing, or may be. */
  Set<UUID> lacking() {
    return hosts().filter(host -> !isComplete(host)).collect(Collectors.toSet());
  }

  private Stream<UUID> hosts() {
    var counted = after.chassis().stream().filter(host -> counted(host, RowCount::packets) != 0);
    return Stream.of(needed.stream(), received.keySet().stream(), counted).flatMap(hosts -> hosts);
  }

  /**
   * The length of the longest copy that could be missing unnoticed. It is 0 unless a host has sent
   * the segments of large TCP packets, because only bytes can be compared then.
   */
  long unnoticed() {
    long longest = 0;
    for (var chassis : received.keySet()) {
      var headers = received.get(chassis).headers;
      long segments = further(chassis);
      if (segments > 0) {
        longest =
            Math.max(longest, headers.getMax() + segments * (headers.getMax() - headers.getMin()));
      }
    }
    return longest;
  }

  /** Linux counts a large TCP packet once, and then sends each segment with its own headers. */
  private boolean isComplete(UUID chassis) {
    var host = received.getOrDefault(chassis, new Received());
    long segments = further(chassis);
    long repeated = host.bytes - counted(chassis, RowCount::bytes);
    return before.chassis().contains(chassis)
        && after.rows().containsKey(SingleFlow.meter(chassis, meter))
        && segments >= 0
        && repeated >= segments * host.headers.getMin()
        && repeated <= segments * host.headers.getMax();
  }

  /** The copies beyond those that the meter has counted. */
  private long further(UUID chassis) {
    return received.getOrDefault(chassis, new Received()).copies
        - counted(chassis, RowCount::packets);
  }

  private long counted(UUID chassis, ToLongFunction<RowCount> unit) {
    var id = SingleFlow.meter(chassis, meter);
    return unit.applyAsLong(after.of(id)) - unit.applyAsLong(before.of(id));
  }
}
