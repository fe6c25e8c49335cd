package io.heddle.framework.plan;

/**
 * A hash map from cookies to non-zero numbers, without an object per entry: a cloud has millions of
 * flows.
 */
public final class LongHashMap {

  private static final int SMALLEST = 16;

  private long[] keys;
  private int[] values;
  private int size;

  public LongHashMap() {
    this(0);
  }

  /** Makes room for so many entries. */
  public LongHashMap(int expected) {
    int slots = Math.max(SMALLEST, 4 * Integer.highestOneBit(expected));
    this.keys = new long[slots];
    this.values = new int[slots];
  }

  public int size() {
    return size;
  }

  /** Returns the key's number, or 0. */
  public int get(long key) {
    return values[slot(key)];
  }

  /** Adds to the key's number and returns the result. An entry that reaches 0 is removed. */
  public int add(long key, int amount) {
    int slot = slot(key);
    int value = values[slot] + amount;
    set(slot, key, value);
    return value;
  }

  public void put(long key, int value) {
    set(slot(key), key, value);
  }

  private void set(int slot, long key, int value) {
    boolean had = values[slot] != 0;
    keys[slot] = key;
    values[slot] = value;
    if (!had && value != 0 && ++size > keys.length / 3 * 2) {
      grow();
    } else if (had && value == 0) {
      size--;
      close(slot);
    }
  }

  /** Mixes the bits: our cookies are hashes already, but those of other controllers may not be. */
  private int home(long key) {
    return (int) ((key * 0x9e37_79b9_7f4a_7c15L) >>> 33) & keys.length - 1;
  }

  private int slot(long key) {
    int slot = home(key);
    while (values[slot] != 0 && keys[slot] != key) {
      slot = slot + 1 & keys.length - 1;
    }
    return slot;
  }

  /** Moves entries back that a free slot would separate from their home slot. */
  private void close(int hole) {
    int mask = keys.length - 1;
    for (int i = hole + 1 & mask; values[i] != 0; i = i + 1 & mask) {
      int home = home(keys[i]);
      if ((i - home & mask) >= (i - hole & mask)) {
        keys[hole] = keys[i];
        values[hole] = values[i];
        values[i] = 0;
        hole = i;
      }
    }
  }

  private void grow() {
    var oldKeys = keys;
    var oldValues = values;
    keys = new long[2 * oldKeys.length];
    values = new int[2 * oldKeys.length];
    for (int i = 0; i < oldKeys.length; i++) {
      if (oldValues[i] != 0) {
        int slot = slot(oldKeys[i]);
        keys[slot] = oldKeys[i];
        values[slot] = oldValues[i];
      }
    }
  }
}
