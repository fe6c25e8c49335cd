package io.heddle.northbound.upkeep;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports a problem while this member's heap is nearly full. */
final class HeapWarning implements AutoCloseable {
  /** Above the 75 % at which the collector starts, so garbage alone does not reach it. */
  static final int PERCENT = 80;

  /** The share below which the problem ends. */
  private static final int RELIEF_PERCENT = 75;

  private static final Logger LOG = LoggerFactory.getLogger(HeapWarning.class);
  private static final String SOURCE = "heap";

  private final String member;
  private final long heapBytes;
  private final Problems problems;
  private boolean reported;
  private boolean closed;

  HeapWarning(String member, long heapBytes, Problems problems) {
    this.member = member;
    this.heapBytes = heapBytes;
    this.problems = problems;
  }

  /**
   * @param liveBytes the least that long-lived objects have taken for a while
   */
  synchronized void follow(long liveBytes) {
    boolean full = 100 * liveBytes / heapBytes >= (reported ? RELIEF_PERCENT : PERCENT);
    if (full == reported || closed) {
      return;
    }
    reported = full;
    if (full) {
      var why =
          ("its heap of %d MB is nearly full, and it exits if none is left; give it more memory,"
                  + " or set HEDDLE_HEAP (in the Helm chart: controller.heap) to %dm or more")
              .formatted(heapBytes >> 20, 2 * (heapBytes >> 20));
      LOG.warn("Member {}: {}", member, why);
      problems.replace(SOURCE, List.of(new Problem(Impact.DEGRADED, "Heap", member, why)));
    } else {
      problems.replace(SOURCE, List.of());
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    problems.replace(SOURCE, List.of());
  }
}
