package io.heddle.analysis.capture;

import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Meter;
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
 * Finds out whether all copies of each host have arrived. A host's meters count them exactly, and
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

  private final int key;
  private final Set<UUID> needed;
  private final Map<UUID, Received> received = new HashMap<>();
  private CounterReport before = CounterReport.NONE;
  private CounterReport after = CounterReport.NONE;

  /**
   * @param key the capture_key
   * @param needed the hosts that must have taken part, even without a copy
   */
  Completeness(int key, Set<UUID> needed) {
    this.key = key;
    this.needed = needed;
  }

  /** What to ask a {@link CounterReader} for. */
  Set<UUID> question(Set<UUID> chassis) {
    return chassis.stream()
        .flatMap(one -> Stream.concat(Stream.of(SingleFlow.state(one)), meters(one)))
        .collect(Collectors.toSet());
  }

  private Stream<UUID> meters(UUID chassis) {
    return Stream.of(Limit.Unit.values())
        .map(unit -> SingleFlow.meter(chassis, Meter.ofCapture(key, unit)));
  }

  /** An earlier capture may have used the meters. */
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
        && meters(chassis).allMatch(after.rows()::containsKey)
        && segments >= 0
        && repeated >= segments * host.headers.getMin()
        && repeated <= segments * host.headers.getMax();
  }

  /** The copies beyond those that the meters have counted. */
  private long further(UUID chassis) {
    return received.getOrDefault(chassis, new Received()).copies
        - counted(chassis, RowCount::packets);
  }

  private long counted(UUID chassis, ToLongFunction<RowCount> unit) {
    return meters(chassis)
        .mapToLong(id -> unit.applyAsLong(after.of(id)) - unit.applyAsLong(before.of(id)))
        .sum();
  }
}
