package io.heddle.runtime;

/** A task that runs later, once or repeatedly. */
@FunctionalInterface
public interface Timer {
  /** A timer that never runs. */
  Timer NONE = () -> {};

  /** Prevents all runs that have not begun. */
  void cancel();
}
