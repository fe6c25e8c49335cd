package io.heddle.feature.bfd;

import io.heddle.runtime.Backoff;
import java.util.Optional;

/**
 * Flap damping: decides when a session's state is written to its row. The end of "up" is written at
 * once. A return to "up" is written after a delay, which grows each time that the session goes down
 * again soon after the last time. Other changes are written when they have lasted for a while.
 * Times are nanoseconds of one clock. For one thread at a time.
 */
final class FlapDamping {
  private final Backoff penalty = new Backoff(BfdLimits.FIRST_PENALTY, BfdLimits.LONGEST_PENALTY);
  private BfdState state;
  private long since;
  private Optional<Long> lastDown = Optional.empty();

  /** Whether the present failure has been counted. */
  private boolean counted;

  FlapDamping(BfdState state, long now) {
    this.state = state;
    this.since = now;
  }

  /** Sets the current state of the session; returns whether it changed. */
  boolean setState(BfdState now, long at) {
    boolean other = now != state;
    if (other) {
      state = now;
      since = at;
      counted &= now != BfdState.UP;
    }
    return other;
  }

  /** Whether to write the current state now, if {@code written} is the status in the row. */
  boolean due(String written, long now) {
    if (written.equals(state.status())) {
      return false;
    }
    if (state == BfdState.UP) {
      return now - since >= penalty.current().toNanos();
    }
    boolean wasDown =
        written.equals(BfdState.DOWN.status()) || written.equals(BfdState.INIT.status());
    return !wasDown || now - since >= BfdLimits.CALM.toNanos();
  }

  /** Called at each attempt to change the status in the row from up to another one. */
  void wentDown(long now) {
    if (counted) {
      return;
    }
    counted = true;
    boolean again = lastDown.filter(at -> now - at < BfdLimits.MEMORY.toNanos()).isPresent();
    if (again) {
      penalty.next();
    } else {
      penalty.reset();
    }
    lastDown = Optional.of(now);
  }
}
