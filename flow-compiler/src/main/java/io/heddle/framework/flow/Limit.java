package io.heddle.framework.flow;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A limit on packets, which each switch applies by itself with one meter.
 *
 * @param id the meter's number on the switch; 0 if it is unknown
 * @param rate packets or kilobits per second
 * @param burst packets or kilobits that pass at once after a silence
 */
public record Limit(int id, Unit unit, long rate, long burst) {
  /** What a meter counts, with the names of OVN's Meter:unit. */
  public enum Unit {
    PACKETS("pktps"),
    KILOBITS("kbps");

    private final String text;

    Unit(String text) {
      this.text = text;
    }

    public static Unit of(String text) {
      return text.equals(KILOBITS.text) ? KILOBITS : PACKETS;
    }
  }

  private static final Pattern TEXT = Pattern.compile("(\\d{1,10})/(\\d{1,10})(pktps|kbps)");

  public Limit withId(int other) {
    return new Limit(other, unit, rate, burst);
  }

  /** The limit without its ID, for example "10/20pktps". */
  public String text() {
    return rate + "/" + burst + unit.text;
  }

  static Optional<Limit> read(String text) {
    return Optional.of(TEXT.matcher(text))
        .filter(matcher -> matcher.matches())
        .map(
            matcher ->
                new Limit(
                    0,
                    Unit.of(matcher.group(3)),
                    Long.parseLong(matcher.group(1)),
                    Long.parseLong(matcher.group(2))));
  }
}
