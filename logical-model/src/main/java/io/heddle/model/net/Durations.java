package io.heddle.model.net;

import java.time.Duration;

/** Durations in messages for operators. */
public final class Durations {
  private Durations() {}

  /** Returns text such as "20 s" or "250 ms". */
  public static String text(Duration duration) {
    return duration.toMillisPart() == 0 ? duration.toSeconds() + " s" : duration.toMillis() + " ms";
  }
}
