package io.heddle.model.observation;

import io.heddle.model.observation.Entrances.Entrance;
import io.heddle.v1.NamedRow;
import io.heddle.v1.ObservedConnection;
import java.util.List;
import java.util.Optional;

/** Sends observed connections through the flows before and after a change. Not thread-safe. */
public interface Replay {
  /** What the change does to a connection. */
  sealed interface Fate {}

  /** It gets as far as before. */
  record Kept() implements Fate {}

  /** The present flows do not carry it either, for example because its VM is off. */
  record Idle() implements Fate {}

  /** It cannot be traced. */
  record Unknown(String why) implements Fate {}

  /**
   * @param target as the sender addresses it
   * @param row the rule, policy or route that drops it
   * @param backends the addresses of the back ends that fail, if others still work
   */
  record Refused(Target target, Optional<NamedRow> row, String reason, List<String> backends)
      implements Fate {}

  /** Replays a line whose source is a port. */
  Fate fromPort(ObservedConnection line);

  /** Replays a line by the first of these entrances that carries it now. */
  Fate fromOutside(ObservedConnection line, List<Entrance> entrances);
}
