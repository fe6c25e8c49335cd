package io.heddle.model.allocation;

import java.util.OptionalInt;
import java.util.function.IntPredicate;
import kotlinx.collections.immutable.ExtensionsKt;
import kotlinx.collections.immutable.PersistentSet;

/**
 * Numbers in use of one allocation pool, and the last allocated one. Numbers are allocated in a
 * circle, so that a released number is reused as late as possible.
 */
public record NumberPool(PersistentSet<Integer> used, int last) {
  public static final NumberPool EMPTY = new NumberPool(ExtensionsKt.persistentHashSetOf(), 0);

  public Draft edit() {
    return new Draft(used.builder(), last);
  }

  /** A mutable copy of a pool, because a transaction may allocate many numbers. */
  public static final class Draft {
    private final PersistentSet.Builder<Integer> used;
    private int last;

    private Draft(PersistentSet.Builder<Integer> used, int last) {
      this.used = used;
      this.last = last;
    }

    boolean isTaken(int number) {
      return used.contains(number);
    }

    /**
     * Returns a free number between inclusive bounds; empty if all are in use.
     *
     * @param first where the search begins in a new pool
     */
    OptionalInt free(int min, int max, int first, IntPredicate reserved) {
      int size = max - min + 1;
      if (used.size() >= size) {
        return OptionalInt.empty();
      }
      int start = last < min || last > max ? first - min : last - min + 1;
      for (int i = 0; i < size; i++) {
        int number = min + (start + i) % size;
        if (!used.contains(number) && !reserved.test(number)) {
          return OptionalInt.of(number);
        }
      }
      return OptionalInt.empty();
    }

    /** Allocates a free number and moves the cursor to it. */
    void give(int number) {
      used.add(number);
      last = number;
    }

    /** Marks a requested number as used, without moving the cursor. */
    public void take(int number) {
      used.add(number);
    }

    void release(int number) {
      used.remove(number);
    }

    /** Sets the cursor to the last allocated number. */
    public void continueAfter(int number) {
      last = number;
    }

    public NumberPool seal() {
      return new NumberPool(used.build(), last);
    }
  }
}
