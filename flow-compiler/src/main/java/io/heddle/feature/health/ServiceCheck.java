package io.heddle.feature.health;

import java.util.Optional;

/**
 * The state of one check. It sends nothing by itself: when it is {@link #due}, the caller either
 * sends a probe or finds out why the last one got no answer. Times are nanoseconds of one clock.
 * For one thread at a time.
 */
final class ServiceCheck {
  static final String ONLINE = "online";
  static final String OFFLINE = "offline";

  /** The result of one probe. */
  enum Result {
    ACCEPTED,
    REFUSED,
    SILENT
  }

  private final CheckTiming timing;

  /** Empty until there is a result. */
  private Optional<String> status;

  private boolean waiting;
  private boolean confirming;
  private int number;
  private long due;
  private boolean worked;
  private int repeated;

  /**
   * Starts or continues a check.
   *
   * @param status the last known result, possibly of another member
   */
  ServiceCheck(CheckTiming timing, Optional<String> status, long first) {
    this.timing = timing;
    this.status = status;
    this.due = first;
  }

  Optional<String> status() {
    return status;
  }

  long due() {
    return due;
  }

  /** Whether a probe has no answer yet. */
  boolean waiting() {
    return waiting;
  }

  /** Whether an answer belongs to the last probe. */
  boolean expects(Optional<Integer> answered) {
    return waiting && answered.stream().allMatch(n -> n == number);
  }

  int number() {
    return number;
  }

  /** Whether the caller looks for the reason why the last probe got no answer. */
  boolean confirming() {
    return confirming;
  }

  /** Waits for the reason why the last probe got no answer. */
  void confirm(long until) {
    confirming = true;
    due = until;
  }

  void sent(int probe, long now) {
    number = probe;
    waiting = true;
    confirming = false;
    due = now + timing.timeout().toNanos();
  }

  /** Forgets the last probe. */
  void postpone(long until) {
    waiting = false;
    confirming = false;
    due = until;
  }

  /** Notes the result of the last probe. */
  void note(Result result, long now) {
    waiting = false;
    confirming = false;
    due = now + timing.interval().toNanos();
    boolean works = result == Result.ACCEPTED;
    repeated = works == worked ? repeated + 1 : 1;
    worked = works;
    if (works && repeated >= timing.successes()) {
      status = Optional.of(ONLINE);
    } else if (!works
        && (repeated >= timing.failures() || (result == Result.REFUSED && status.isEmpty()))) {
      status = Optional.of(OFFLINE);
    }
  }
}
