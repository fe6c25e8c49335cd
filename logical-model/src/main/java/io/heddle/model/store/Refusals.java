package io.heddle.model.store;

import io.heddle.model.state.Outcome;
import io.heddle.runtime.Backoff;
import io.heddle.runtime.Timings;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The consecutive refusals of a commit that a part repeats. The usual cause is a concurrent commit,
 * so the first ones are not reported. Not thread-safe.
 */
public final class Refusals {
  /** Consecutive refusals that make a problem. */
  public static final int LASTING = 3;

  /** The pause doubles with each refusal, up to this time. */
  public static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

  private static final int QUOTED_VIOLATIONS = 3;

  private final Backoff backoff = new Backoff(Timings.RETRY, LONGEST_PAUSE);
  private int count;
  private String cause = "";

  /** Counts a refusal, and returns the pause before the next attempt. */
  public Duration add(Outcome.Refused refused) {
    return add(
        refused.violations().stream()
            .limit(QUOTED_VIOLATIONS)
            .map(Object::toString)
            .collect(Collectors.joining("; ", "the store refuses the change: ", "")));
  }

  /** The same for an attempt that has failed in another way. */
  public Duration add(String why) {
    count = Math.min(count + 1, LASTING);
    cause = why;
    return backoff.next();
  }

  /** Forgets all refusals, because the commit has succeeded or is no longer needed. */
  public void clear() {
    count = 0;
    backoff.reset();
  }

  /** The cause of the last refusal, if users should know it. */
  public Optional<String> lasting() {
    return count == LASTING ? Optional.of(cause) : Optional.empty();
  }
}
