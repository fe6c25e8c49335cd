package io.heddle.model.schema;

import com.google.protobuf.LazyStringList;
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
    var oldStored = stored(old);
    var newStored = stored(now);
    int first = 0;
    while (first < shorter
        && (oldStored.get(first) == newStored.get(first)
            || old.get(first).equals(now.get(first)))) {
      first++;
    }
    int last = 0;
    while (last < shorter - first
        && (oldStored.get(oldSize - 1 - last) == newStored.get(newSize - 1 - last)
            || old.get(oldSize - 1 - last).equals(now.get(newSize - 1 - last)))) {
      last++;
    }
    return new CommonEnds(first, last);
  }

  /**
   * Two versions of a row share most of their texts. Protobuf's list reads each text that it
   * returns, which takes ten times as long as comparing the references.
   */
  private static List<?> stored(List<?> list) {
    return list instanceof LazyStringList texts ? texts.getUnderlyingElements() : list;
  }

  /** The elements of one of the two lists that lie between the common ends. */
  public <T> List<T> between(List<T> list) {
    return list.subList(first, list.size() - last);
  }
}
