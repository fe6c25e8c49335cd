package io.heddle.northbound.migration.follower;

import java.util.HashMap;
import java.util.Map;

/** Decides which side is right about values that hosts of both controllers learn. */
final class TwoWay<K> {
  /** The value that both sides had last; none if that was the empty one. */
  private final Map<K, String> agreed = new HashMap<>();

  /**
   * Returns whether Heddle's value is the newer one. That is so if OVN's has not changed since both
   * agreed. An empty text means no value.
   */
  boolean isHeddleRight(K key, String ovn, String heddle) {
    if (ovn.equals(heddle)) {
      agree(key, ovn);
    }
    return ovn.equals(agreed.getOrDefault(key, ""));
  }

  void agree(K key, String value) {
    agreed.compute(key, (k, old) -> value.isEmpty() ? null : value);
  }
}
