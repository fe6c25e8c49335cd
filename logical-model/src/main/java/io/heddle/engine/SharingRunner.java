package io.heddle.engine;

import io.heddle.runtime.Workers;
import java.util.HashSet;

/**
 * Runs queries for the first time, while other threads do the same. The thread that claims a memo
 * answers it, and the others wait for that answer.
 */
final class SharingRunner extends QueryRunner {
  /** Up to this number of reads, a search finds duplicates faster than a hash table. */
  private static final int FEW_READS = 32;

  /** The pauses for one memo after which queries probably depend on each other. */
  private static final int PAUSES = 20_000;

  /** Thrown through all queries of a thread, which catch only exceptions. */
  private static final class Stuck extends Error {
    private static final long serialVersionUID = 1;

    Stuck() {
      super(null, null, false, false);
    }
  }

  private boolean stuck;

  SharingRunner(Graph graph) {
    super(graph);
  }

  /** A thread that is stuck leaves its memos to the engine's own runner, which reports a cycle. */
  void answer(Memo root) {
    try {
      if (!stuck) {
        validate(root);
      }
    } catch (Stuck _) {
      stuck = true;
    }
  }

  @Override
  void validate(Memo memo) {
    for (int pauses = 0; !memo.isPublished(); pauses++) {
      if (memo.claim()) {
        run(memo);
      } else if (pauses < PAUSES) {
        Workers.pause();
      } else {
        throw new Stuck();
      }
    }
  }

  /** Cannot use the marks of cells, which all threads share. */
  @Override
  void store(Memo memo, Object answer, Cell[] reads, int from, int to) {
    var seen = to - from > FEW_READS ? new HashSet<Cell>() : null;
    int end = from;
    for (int i = from; i < to; i++) {
      if (seen == null ? !contains(reads, from, end, reads[i]) : seen.add(reads[i])) {
        reads[end++] = reads[i];
      }
    }
    memo.publish(answer, reads, from, end);
  }

  @SuppressWarnings("ReferenceEquality") // Cells are equal only to themselves.
  private static boolean contains(Cell[] cells, int from, int to, Cell cell) {
    for (int i = from; i < to; i++) {
      if (cells[i] == cell) {
        return true;
      }
    }
    return false;
  }
}
