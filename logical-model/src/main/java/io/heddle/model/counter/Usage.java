package io.heddle.model.counter;

import java.util.Comparator;

/**
 * The traffic of a row.
 *
 * @param rate per second, between the last two regular readings
 */
public record Usage(Amount total, Amount rate) {
  public static final Usage NONE = new Usage(Amount.NONE, Amount.NONE);

  static final Comparator<Usage> BUSIEST_FIRST =
      Comparator.<Usage>comparingLong(usage -> -usage.rate.bytes())
          .thenComparingLong(usage -> -usage.total.bytes());

  Usage plus(Usage more) {
    return new Usage(total.plus(more.total), rate.plus(more.rate));
  }
}
