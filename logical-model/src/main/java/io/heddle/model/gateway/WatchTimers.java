package io.heddle.model.gateway;

import io.heddle.model.net.Quoted;
import io.heddle.model.schema.AllRows;
import io.heddle.v1.NbGlobal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Timers of the BFD sessions by which hosts watch gateways, from the options of {@link NbGlobal}
 * (ovn-nb(5)).
 *
 * @param minRx in milliseconds, like {@code minTx}
 * @param multiplier the number of lost packets in a row after which a gateway is lost
 * @param faults invalid options, worded for operators; the default applies to them
 */
public record WatchTimers(int minRx, int minTx, int multiplier, List<String> faults) {
  /**
   * A host is lost after 0.6 s without an answer. Open vSwitch's sessions raise false alarms on
   * busy machines if they wait only 0.3 s.
   */
  public static final WatchTimers DEFAULT = new WatchTimers(200, 200, 3, List.of());

  private static final int LONGEST_MILLIS = 600_000;

  /** The field of a BFD packet has 8 bits (RFC 5880 section 4.1). */
  private static final int MOST_LOST = 255;

  public static WatchTimers of(AllRows rows) {
    var row = rows.rows(NbGlobal.class).values().stream().findFirst();
    return of(option -> row.map(global -> global.as(NbGlobal.class).getOptionsMap().get(option)));
  }

  public static WatchTimers of(Function<String, Optional<String>> options) {
    var faults = new ArrayList<String>();
    return new WatchTimers(
        number("bfd-min-rx", LONGEST_MILLIS, options, faults).orElse(DEFAULT.minRx),
        number("bfd-min-tx", LONGEST_MILLIS, options, faults).orElse(DEFAULT.minTx),
        number("bfd-mult", MOST_LOST, options, faults).orElse(DEFAULT.multiplier),
        List.copyOf(faults));
  }

  /** Returns the time between two packets of a session, rounded up to seconds. */
  public int intervalSeconds() {
    return (Math.max(minRx, minTx) + 999) / 1000;
  }

  private static Optional<Integer> number(
      String option, int most, Function<String, Optional<String>> options, List<String> faults) {
    var text = options.apply(option).map(String::strip);
    var number =
        text.filter(digits -> digits.matches("\\d{1,9}"))
            .map(Integer::valueOf)
            .filter(value -> value >= 1 && value <= most);
    if (text.isPresent() && number.isEmpty()) {
      faults.add(
          "options[%s]: %s is not a number from 1 to %d, so the default applies"
              .formatted(option, Quoted.of(text.get()), most));
    }
    return number;
  }
}
