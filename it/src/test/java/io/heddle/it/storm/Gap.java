package io.heddle.it.storm;

import java.time.Duration;
import java.util.Locale;

/**
 * A time in which a flow did not work, in the nanoseconds of {@link System#nanoTime}.
 *
 * @param lost the number of lost pings
 * @param flow the command that started the flow
 */
public record Gap(Kind kind, long begin, long end, int lost, String flow) {
  /** What did not work, and the length from which a gap fails the storm. */
  public enum Kind {
    DHCP("DHCP paused", 3),
    DNS("DNS paused", 3),
    ND("neighbour discovery paused", 3),
    /** No member acknowledged a commit. */
    COMMITS("commits paused", 15),
    VMS("pings between VMs were lost", 0),
    OUTSIDE("pings through the gateway were lost", 1),
    STREAM("a connection was silent", 10),
    ENDED("a connection ended", 0),
    PASSED("a connection passed that a guard forbids", 0);

    private final String text;
    private final int limitSeconds;

    Kind(String text, int limitSeconds) {
      this.text = text;
      this.limitSeconds = limitSeconds;
    }

    /** Whether the gap is one between answers of the controller to VMs. */
    boolean isService() {
      return this == DHCP || this == DNS || this == ND;
    }
  }

  /** A gap begins with the last answer, and its cause comes before the next one is due. */
  long latestCause() {
    var due = kind == Kind.COMMITS ? Writers.LONGEST_PAUSE : Duration.ofMillis(400);
    return Math.min(end, begin + due.toNanos());
  }

  double seconds() {
    return (end - begin) / 1e9;
  }

  boolean isTooLong() {
    return seconds() >= kind.limitSeconds;
  }

  @Override
  public String toString() {
    var length = end > begin ? String.format(Locale.ROOT, " for %.1f s", seconds()) : "";
    return kind.text + length + " (" + flow + ")";
  }
}
