package io.heddle.framework.pipeline;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Meter;
import io.heddle.v1.MeterBand;
import java.util.Comparator;
import java.util.Optional;

/**
 * The limits that Meter rows define. All bands of a meter drop packets, so the one with the lowest
 * rate decides.
 */
public final class MeterRows {
  private MeterRows() {}

  /**
   * What the name of a meter stands for.
   *
   * @param limit the limit that all users of the meter share on a switch
   * @param fair whether each access rule has the whole rate instead
   * @param fault why there is no limit, although a meter is named
   */
  public record Definition(Optional<Limit> limit, boolean fair, Optional<String> fault) {
    private static final Definition NONE =
        new Definition(Optional.empty(), false, Optional.empty());

    private static Definition without(String fault) {
      return new Definition(Optional.empty(), false, Optional.of(fault));
    }
  }

  /**
   * @param meter the name; empty for no meter
   */
  public record Named(String meter) implements Query<Definition> {
    @Override
    public Definition answer(Reads network) {
      if (meter.isEmpty()) {
        return Definition.NONE;
      }
      var named = network.index(io.heddle.v1.Meter.class, "name", meter).stream().findFirst();
      if (named.isEmpty()) {
        return Definition.without("there is no meter " + meter + "; create it");
      }
      var row = network.get(io.heddle.v1.Meter.class, named.get()).orElseThrow();
      var lowest =
          network
              .values(MeterBand.class, "meters", named.get().toString())
              .min(
                  Comparator.comparingLong(Named::rate)
                      .thenComparingLong(band -> Integer.toUnsignedLong(band.getBurstSize())));
      if (lowest.isEmpty()) {
        return Definition.without("the meter " + meter + " has no band; add one");
      }
      long rate = rate(lowest.get());
      long burst = Integer.toUnsignedLong(lowest.get().getBurstSize());
      var limit =
          new Limit(
              Meter.ofRow(row.getMeterKey()),
              Limit.Unit.of(row.getUnit()),
              rate,
              burst == 0 ? rate : burst);
      return new Definition(Optional.of(limit), row.getFair(), Optional.empty());
    }

    private static long rate(MeterBand band) {
      return Integer.toUnsignedLong(band.getRate());
    }
  }
}
