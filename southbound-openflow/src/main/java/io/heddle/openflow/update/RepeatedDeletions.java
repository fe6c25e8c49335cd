package io.heddle.openflow.update;

import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * Connections with removed back ends that the switch has to delete again. Its datapath keeps cached
 * flows for a moment after a bundle, and OpenFlow does not report when they are gone. Until then, a
 * client's next packet begins its connection with the same back end again.
 */
public final class RepeatedDeletions {
  /** Open vSwitch limits its cached flows so that it can check all of them in about two seconds. */
  private static final List<Duration> DELAYS =
      List.of(Duration.ofMillis(200), Duration.ofSeconds(1), Duration.ofSeconds(4));

  /**
   * @param due by {@link Scheduler#nanos}
   */
  private record Repetition(long due, EndedConnections connections) {}

  private final PriorityQueue<Repetition> waiting =
      new PriorityQueue<>((a, b) -> Long.signum(a.due() - b.due()));

  /** Schedules the repetitions for a bundle that has just taken effect. */
  public void add(EndedConnections connections, long now) {
    if (!connections.isOver()) {

      DELAYS.forEach(delay -> waiting.add(new Repetition(now + delay.toNanos(), connections)));
    }
  }

  /** When the next repetition is due. */
  public Optional<Long> next() {
    return Optional.ofNullable(waiting.peek()).map(Repetition::due);
  }

  /**
   * Returns all connections whose time has come.
   *
   * @param used the back ends that flows declare now; their connections stay
   */
  public Optional<EndedConnections> due(long now, BackendUses used) {
    var due = new ArrayList<EndedConnections>();
    while (!waiting.isEmpty() && now - waiting.peek().due() >= 0) {
      due.add(waiting.remove().connections());
    }
    return due.isEmpty() ? Optional.empty() : Optional.of(EndedConnections.again(due, used));
  }
}
