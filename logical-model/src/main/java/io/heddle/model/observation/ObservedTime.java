package io.heddle.model.observation;

import io.heddle.model.state.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** The time for which a member has observed all that it observes now. Not thread-safe. */
final class ObservedTime {
  private boolean everywhere;
  private Set<UUID> switches = Set.of();
  private Instant since = Instant.EPOCH;
  private Optional<Instant> until = Optional.of(Instant.EPOCH);

  /** Begins again if the snapshot observes more than the last one. */
  void follow(Snapshot snapshot, Instant now) {
    boolean whole = ObservationOptions.of(snapshot).everywhere();
    var some = ObservationOptions.switches(snapshot);
    if (!whole && some.isEmpty()) {
      until = until.or(() -> Optional.of(now));
      return;
    }
    if (until.isPresent() || (!everywhere && (whole || !switches.containsAll(some)))) {
      since = now;
    }
    until = Optional.empty();
    everywhere = whole;
    switches = some;
  }

  /** Leaves out the time whose sums are forgotten. */
  int seconds(Instant now) {
    var first = Collections.max(List.of(since, now.minus(ObservationLimits.AGE)));
    return (int) Math.max(0, Duration.between(first, until.orElse(now)).toSeconds());
  }
}
