package io.heddle.model.counter;

import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * UUIDs that stand for single flows of a switch, so that a {@link CounterReader} counts them like
 * rows. They begin with the first half of the chassis' UUID and end with the flow's cookie.
 */
public final class SingleFlow {
  /** No flow has this cookie; the UUID with it shows whether the switch was asked. */
  private static final long STATE = 0;

  /** What became of a question about the flows of a switch. */
  public enum State {
    /** The switch answered. */
    ANSWERED,
    /** It did not answer in time. */
    LATE,
    /** No member that knows such UUIDs has a connection to it. */
    UNKNOWN
  }

  private static final RowCount ANSWERED = new RowCount(1, 0, 0, 0);

  private SingleFlow() {}

  public static UUID of(UUID chassis, long cookie) {
    return new UUID(chassis.getMostSignificantBits(), cookie);
  }

  /** Stands for all packets that have reached a meter. */
  public static UUID meter(UUID chassis, int id) {
    return of(chassis, id);
  }

  /** Whether one of the {@link #cookies} is the ID of a meter. Hashes are not that small. */
  public static boolean isMeter(long cookie) {
    return cookie == (int) cookie && cookie > 0;
  }

  /** Returns the cookies of the flows of a chassis that are among these UUIDs. */
  public static Set<Long> cookies(UUID chassis, Set<UUID> asked) {
    if (!asked.contains(of(chassis, STATE))) {
      return Set.of();
    }
    return asked.stream()
        .filter(uuid -> uuid.getMostSignificantBits() == chassis.getMostSignificantBits())
        .map(UUID::getLeastSignificantBits)
        .filter(cookie -> cookie != STATE)
        .collect(Collectors.toSet());
  }

  /** The UUID that each question about flows of a chassis contains. */
  public static UUID state(UUID chassis) {
    return of(chassis, STATE);
  }

  /** What is counted for {@link #state}. */
  public static RowCount count(boolean answered) {
    return answered ? ANSWERED : RowCount.NONE;
  }

  /** Returns what a report says about the question. */
  public static State state(UUID chassis, CounterReport report) {
    var count = report.rows().get(state(chassis));
    return count == null ? State.UNKNOWN : count.packets() > 0 ? State.ANSWERED : State.LATE;
  }
}
