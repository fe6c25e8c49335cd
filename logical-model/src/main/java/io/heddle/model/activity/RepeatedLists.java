package io.heddle.model.activity;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts how often this process has listed a kind of Kubernetes object again. */
public final class RepeatedLists {
  /** Stands for a new start of the watcher, which lists every kind. */
  public static final String ALL = "all";

  private static final Map<String, Long> COUNTS = new ConcurrentHashMap<>(Map.of(ALL, 0L));

  private RepeatedLists() {}

  /**
   * @param resource such as "pods"
   */
  public static void count(String resource) {
    COUNTS.merge(resource, 1L, Long::sum);
  }

  public static Map<String, Long> counts() {
    return Map.copyOf(COUNTS);
  }
}
