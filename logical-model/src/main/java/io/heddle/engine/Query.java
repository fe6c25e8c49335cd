package io.heddle.engine;

/**
 * A pure function of its own fields and of what it reads. Equal queries share one answer, so a
 * query should be a record whose components are its key.
 *
 * @param <V> type of the answer: an immutable value whose equality decides whether readers run
 *     again
 */
@FunctionalInterface
public interface Query<V> {
  V answer(Reads reads);

  /**
   * Answers again after a change. A query with a large answer may override this to keep parts of
   * its earlier answer. It must read the same as {@link #answer}, and give the same result.
   */
  default V revise(V earlier, Reads reads) {
    return answer(reads);
  }

  /** Whether an answer means the same as none. The engine does not report a new root with it. */
  default boolean isEmpty(V answer) {
    return false;
  }

  /**
   * A query whose answer is not kept: it runs as a part of each query that asks it. This saves a
   * cell if it is quick, and if what it reads seldom changes without changing its answer.
   */
  interface Inline<V> extends Query<V> {}
}
