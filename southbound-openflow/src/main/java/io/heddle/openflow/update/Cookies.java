package io.heddle.openflow.update;

import java.util.Arrays;

/**
 * A multiset of flow cookies. Nearly all cookies occur once and stay, so they are kept in a sorted
 * array; only recent changes are in a hash table.
 */
final class Cookies {
  /**
   * {@link #compact} merges the table into the array if it has more entries than FEW_CHANGES plus
   * the array's length divided by PART.
   */
  private static final int FEW_CHANGES = 64;

  private static final int PART = 16;

  /** Sorted; a cookie that occurs n times is there n times. */
  private long[] ordered;

  /** Differences from the counts in the array. */
  private LongHashMap changes = new LongHashMap();

  /** Number of distinct cookies. */
  private int size;

  /** Sum of the distinct cookies. */
  private long sum;

  private Cookies(long[] ordered, int size) {
    this.ordered = ordered;
    this.size = size;
  }

  static Cookies none() {
    return new Cookies(new long[0], 0);
  }

  /** Takes the counts from the table. */
  static Cookies of(LongHashMap counts) {
    var cookies = none();
    cookies.changes = counts;
    cookies.size = counts.size();
    counts.forEach((cookie, count) -> cookies.sum += cookie);
    cookies.compact();
    return cookies;
  }

  /** Number of distinct cookies. */
  int size() {
    return size;
  }

  /** Sum of the distinct cookies. */
  long sum() {
    return sum;
  }

  int count(long cookie) {
    return inOrder(cookie) + changes.get(cookie);
  }

  /** Adds to the cookie's count and returns the new count. */
  int add(long cookie, int amount) {
    int now = inOrder(cookie) + changes.add(cookie, amount);
    if (now == 0) {
      size--;
      sum -= cookie;
    } else if (now == amount) {
      size++;
      sum += cookie;
    }
    return now;
  }

  /**
   * Saves memory if there are many changes. Call it after all changes of a bundle, since many of
   * them cancel each other out.
   */
  void compact() {
    if (changes.size() > FEW_CHANGES + ordered.length / PART) {
      order();
    }
  }

  private int inOrder(long cookie) {
    int found = Arrays.binarySearch(ordered, cookie);
    if (found < 0) {
      return 0;
    }
    int first = found;
    while (first > 0 && ordered[first - 1] == cookie) {
      first--;
    }
    int end = found + 1;
    while (end < ordered.length && ordered[end] == cookie) {
      end++;
    }
    return end - first;
  }

  /** Merges the changes into the array. */
  private void order() {
    var counts = changes;
    changes = new LongHashMap();
    for (long cookie : ordered) {
      counts.add(cookie, 1);
    }
    int[] total = {0};
    counts.forEach((cookie, count) -> total[0] += count);
    var all = new long[total[0]];
    int[] next = {0};
    counts.forEach(
        (cookie, count) -> {
          Arrays.fill(all, next[0], next[0] + count, cookie);
          next[0] += count;
        });
    Arrays.sort(all);
    ordered = all;
  }
}
