package io.heddle.model.counter;

import io.heddle.v1.HostTraffic;
import io.heddle.v1.TrafficCount;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The traffic that one host has carried, and the values of its counters up to which that is summed.
 * Any member can continue from any version, and then neither loses a packet nor counts one twice.
 *
 * @param version grows with each change; 0 if no counter of the host was ever read
 * @param counters by an ID of the interface or flow
 */
public record HostTotals(long version, Map<Long, Amount> counters, Map<Counted, Usage> rows) {
  public static final HostTotals NONE = new HostTotals(0, Map.of(), Map.of());

  /**
   * The value of one counter.
   *
   * @param rows get its growth
   * @param first how it counts if it has no earlier value
   * @param reversed whether the rows have received what the counter shows as sent
   */
  public record Reading(long id, Amount value, List<Counted> rows, Start first, boolean reversed) {}

  /** The meaning of a counter's first value. */
  public enum Start {
    /** It may include traffic that another host has counted, as that of an interface may. */
    BASELINE,
    /** It has counted from 0. */
    ZERO
  }

  /** Returns how much the counters have grown for each row. */
  public Map<Counted, Amount> growth(List<Reading> readings) {
    var growth = new HashMap<Counted, Amount>();
    for (var reading : readings) {
      var start = reading.first() == Start.ZERO ? Amount.NONE : reading.value();
      var more = reading.value().since(counters.getOrDefault(reading.id(), start));
      if (!more.equals(Amount.NONE)) {
        reading
            .rows()
            .forEach(
                row ->
                    growth.merge(row, reading.reversed() ? more.reversed() : more, Amount::plus));
      }
    }
    return growth;
  }

  /**
   * Adds the {@link #growth} of the readings.
   *
   * @param all whether the host has no other counters than these
   */
  public HostTotals plus(List<Reading> readings, Map<Counted, Amount> growth, boolean all) {
    var values = all ? HashMap.<Long, Amount>newHashMap(readings.size()) : new HashMap<>(counters);
    readings.forEach(reading -> values.put(reading.id(), reading.value()));
    var sums = new HashMap<>(rows);
    growth.forEach((row, more) -> sums.merge(row, new Usage(more, Amount.NONE), Usage::plus));
    return next(values, sums);
  }

  /** Sets the rates from the growth in some time, and drops the rows that no longer exist. */
  public HostTotals withRates(
      Map<Counted, Amount> growth, double seconds, Predicate<Counted> exists) {
    var rated = HashMap.<Counted, Usage>newHashMap(rows.size());
    rows.forEach(
        (row, usage) -> {
          if (growth.containsKey(row)) {
            rated.put(row, new Usage(usage.total(), growth.get(row).per(seconds)));
          } else if (exists.test(row)) {
            rated.put(row, new Usage(usage.total(), Amount.NONE));
          }
        });
    return next(counters, rated);
  }

  private HostTotals next(Map<Long, Amount> values, Map<Counted, Usage> sums) {
    return values.equals(counters) && sums.equals(rows)
        ? this
        : new HostTotals(version + 1, values, sums);
  }

  /** The form in which members exchange it. */
  public HostTraffic message(UUID chassis) {
    var message = HostTraffic.newBuilder().setChassis(chassis.toString()).setVersion(version);
    counters.forEach(
        (id, value) ->
            message.addCounters(
                HostTraffic.Counter.newBuilder().setId(id).setValue(value.message()).build()));
    rows.forEach(
        (row, usage) ->
            message.addSums(
                HostTraffic.Sum.newBuilder()
                    .setType(row.type())
                    .setUuidHigh(row.row().getMostSignificantBits())
                    .setUuidLow(row.row().getLeastSignificantBits())
                    .setTotal(usage.total().message())
                    .setPerSecond(usage.rate().message())
                    .build()));
    return message.build();
  }

  public static HostTotals of(HostTraffic message) {
    var counters = HashMap.<Long, Amount>newHashMap(message.getCountersCount());
    message.getCountersList().forEach(one -> counters.put(one.getId(), Amount.of(one.getValue())));
    var rows = HashMap.<Counted, Usage>newHashMap(message.getSumsCount());
    for (var sum : message.getSumsList()) {
      if (sum.getType() != TrafficCount.Type.UNRECOGNIZED) {
        rows.put(
            new Counted(sum.getType(), new UUID(sum.getUuidHigh(), sum.getUuidLow())),
            new Usage(Amount.of(sum.getTotal()), Amount.of(sum.getPerSecond())));
      }
    }
    return new HostTotals(message.getVersion(), counters, rows);
  }
}
