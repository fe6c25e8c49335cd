package io.heddle.engine;

import java.util.List;

/**
 * How many elements two lists have in common at their starts and, of the rest, at their ends. Two
 * versions of a long list usually differ in one place, and comparing them in order is much faster
 * than hashing their elements.
 */
public record CommonEnds(int first, int last) {
  public static CommonEnds of(List<?> old, List<?> now) {
    int oldSize = old.size();
    int newSize = now.size();
    int shorter = Math.min(oldSize, newSize);
    int first = 0;
    while (first < shorter && old.get(first).equals(now.get(first))) {
      first++;
    }
    int last = 0;
    while (last < shorter - first
        && old.get(oldSize - 1 - last).equals(now.get(newSize - 1 - last))) {
      last++;
    }
    return new CommonEnds(first, last);
  }

  /** The elements of one of the two lists that lie between the common ends. */
  public <T> List<T> between(List<T> list) {
    return list.subList(first, list.size() - last);
  }
}
