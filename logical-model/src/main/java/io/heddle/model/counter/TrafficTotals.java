package io.heddle.model.counter;

import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.TrafficCount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The traffic of all hosts, as this member knows it. Each member reads its own hosts and gets the
 * others' totals, so each answers alone. They are only in memory. Thread-safe.
 */
public final class TrafficTotals {
  private static final long INTERVAL = CounterLimits.TRAFFIC_INTERVAL.toNanos();

  /** Rates that were not renewed for this long are of a host that no longer answers. */
  private static final long STALE = 3 * INTERVAL;

  private static final Comparator<Map.Entry<Counted, Usage>> BUSIEST_FIRST =
      Map.Entry.<Counted, Usage>comparingByValue(Usage.BUSIEST_FIRST)
          .thenComparing(entry -> entry.getKey().row());

  private record Known(HostTotals totals, long nanos) {}

  private final LongSupplier clock;
  private final Map<UUID, Known> hosts = new ConcurrentHashMap<>();

  /** The rates of the busiest rows, by the number of their interval. */
  private final ConcurrentSkipListMap<Long, Map<Counted, Amount>> history =
      new ConcurrentSkipListMap<>();

  private volatile Consumer<UUID> changed = chassis -> {};

  /**
   * @param clock in nanoseconds
   */
  public TrafficTotals(LongSupplier clock) {
    this.clock = clock;
  }

  /** Sets the only listener for the chassis that {@link #update} changes. It must not block. */
  public void onChange(Consumer<UUID> listener) {
    changed = listener;
  }

  /** Adds a reading of this member. */
  public void update(UUID chassis, UnaryOperator<HostTotals> change) {
    if (replace(chassis, change)) {
      changed.accept(chassis);
    }
  }

  /** Takes the totals of another member if they are newer. */
  public void merge(UUID chassis, HostTotals others) {
    replace(chassis, own -> others.version() > own.version() ? others : own);
  }

  private synchronized boolean replace(UUID chassis, UnaryOperator<HostTotals> change) {
    var before = of(chassis);
    var after = change.apply(before);
    if (after.version() != before.version()) {
      hosts.put(chassis, new Known(after, clock.getAsLong()));
    }
    return after.version() != before.version();
  }

  public HostTotals of(UUID chassis) {
    var known = hosts.get(chassis);
    return known == null ? HostTotals.NONE : known.totals();
  }

  public Set<UUID> chassis() {
    return Set.copyOf(hosts.keySet());
  }

  /** A deleted host stays as long as any of its rows, whose totals would otherwise fall. */
  public void dropDeleted(Snapshot snapshot) {
    hosts
        .entrySet()
        .removeIf(
            host ->
                snapshot.row(Chassis.class, host.getKey()).isEmpty()
                    && host.getValue().totals().rows().keySet().stream()
                        .allMatch(row -> row.find(snapshot).isEmpty()));
  }

  /** The sums over all hosts, without the rows that had no traffic. */
  public Map<Counted, Usage> usage() {
    var sums = new HashMap<Counted, Usage>();
    long now = clock.getAsLong();
    for (var known : hosts.values()) {
      boolean stale = now - known.nanos() > STALE;
      known
          .totals()
          .rows()
          .forEach(
              (row, usage) ->
                  sums.merge(
                      row, stale ? new Usage(usage.total(), Amount.NONE) : usage, Usage::plus));
    }
    return sums;
  }

  /** The rows with the highest rates and then totals, at most so many of each type. */
  public List<TrafficCount> busiest(int each, Snapshot snapshot) {
    var sorted = new ArrayList<>(usage().entrySet());
    sorted.sort(BUSIEST_FIRST);
    var taken = new EnumMap<TrafficCount.Type, Integer>(TrafficCount.Type.class);
    var counts = new ArrayList<TrafficCount>();
    for (var entry : sorted) {
      if (taken.getOrDefault(entry.getKey().type(), 0) < each) {
        var count = entry.getKey().describe(entry.getValue(), snapshot);
        count.ifPresent(counts::add);
        count.ifPresent(found -> taken.merge(found.getType(), 1, Integer::sum));
      }
    }
    return counts;
  }

  /** Notes the present rates for {@link #history}, once in each interval. */
  public void sample() {
    long now = interval();
    if (!history.containsKey(now)) {
      var rates = new HashMap<Counted, Amount>();
      for (var known : hosts.values()) {
        if (clock.getAsLong() - known.nanos() <= STALE) {
          known.totals().rows().forEach((row, usage) -> add(rates, row, usage.rate()));
        }
      }
      history.put(
          now,
          rates.entrySet().stream()
              .sorted(Comparator.comparingLong(rate -> -rate.getValue().bytes()))
              .limit(CounterLimits.PLOTTED_ROWS)
              .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
      history.headMap(now - CounterLimits.PLOTTED_INTERVALS).clear();
    }
  }

  private static void add(Map<Counted, Amount> rates, Counted row, Amount rate) {
    if (rate.bytes() > 0) {
      rates.merge(row, rate, Amount::plus);
    }
  }

  /** A row's rates in the last intervals, the oldest first. */
  public List<Amount> history(Counted row) {
    long last = history.containsKey(interval()) ? interval() : interval() - 1;
    return LongStream.rangeClosed(last - CounterLimits.PLOTTED_INTERVALS + 1, last)
        .mapToObj(at -> history.getOrDefault(at, Map.of()).getOrDefault(row, Amount.NONE))
        .toList();
  }

  private long interval() {
    return Math.floorDiv(clock.getAsLong(), INTERVAL);
  }
}
