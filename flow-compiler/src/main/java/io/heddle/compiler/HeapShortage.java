package io.heddle.compiler;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Snapshot;
import java.time.Duration;

/**
 * A compilation that did not fit into the heap. Each further attempt fills the heap again, so the
 * compiler waits for a change of the configuration.
 *
 * @param rows the snapshot's revision
 * @param configuration the last commit of a client in it
 * @param ended the end of the attempt, by {@link io.heddle.runtime.Scheduler#nanos}
 * @param pause the least time until the next one, as long as this one took, up to {@link #PAUSE}
 */
record HeapShortage(long rows, long configuration, long ended, Duration pause) {
  /** The time until an attempt without such a change. The cause may have been another one. */
  static final Duration RETRY = Duration.ofMinutes(2);

  private static final Duration PAUSE = Duration.ofSeconds(10);

  static final String SOURCE = "compiler-heap";

  static HeapShortage of(Snapshot snapshot, long begun, long ended) {
    var pause = Duration.ofNanos(Math.min(ended - begun, PAUSE.toNanos()));
    return new HeapShortage(snapshot.revision(), snapshot.history.newest(), ended, pause);
  }

  boolean permitsAttempt(Snapshot snapshot, long now) {
    var wait = snapshot.history.newest() == configuration ? pause.plus(RETRY) : pause;
    return now - ended >= wait.toNanos();
  }

  String message() {
    return ("the flows of revision %d do not fit into its heap of %d MB, so it gives its hosts to"
            + " other members, or leaves their flows unchanged; undo the last changes (heddlectl history, heddlectl rollback),"
            + " or raise HEDDLE_HEAP (in the Helm chart: controller.heap)")
        .formatted(rows, Runtime.getRuntime().maxMemory() >> 20);
  }

  Problem problem(String member) {
    return new Problem(Impact.OUTAGE, "Heap", member, message());
  }
}
