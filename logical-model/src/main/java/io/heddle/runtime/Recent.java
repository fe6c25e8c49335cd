package io.heddle.runtime;

import java.util.function.Function;

/**
 * Shares equal values to save memory. It keeps recent ones in a table with one slot per hash, which
 * suffices because equal values are mostly made at about the same time. A value that has lost its
 * slot is only shared less.
 *
 * <p>Thread-safe without locks, if the values are immutable and have only final fields: a thread
 * that misses another thread's entry uses its own object. Values must be small, because they stay
 * in the table after their use.
 */
public final class Recent<T> {
  private static final int SLOT_BITS = 13;

  private final Object[] slots = new Object[1 << SLOT_BITS];

  /** Returns an equal value, an earlier object if possible. */
  public T shared(T value) {
    int slot = slot(value);
    var known = at(slot);
    if (value.equals(known)) {
      return known;
    }
    slots[slot] = value;
    return value;
  }

  /**
   * Returns a recent value with the key, or else a new one.
   *
   * @param make a pure function
   */
  public <K> T get(K key, Function<T, K> keyOf, Function<K, T> make) {
    int slot = slot(key);
    var value = at(slot);
    if (value == null || !key.equals(keyOf.apply(value))) {
      value = make.apply(key);
      slots[slot] = value;
    }
    return value;
  }

  private static int slot(Object key) {
    return (key.hashCode() * 0x9e37_79b9) >>> (Integer.SIZE - SLOT_BITS);
  }

  @SuppressWarnings("unchecked") // Only values are stored.
  private T at(int slot) {
    return (T) slots[slot];
  }
}
