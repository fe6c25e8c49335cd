package io.heddle.ovsdb;

import io.heddle.model.problem.Problem;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Connections that were refused or closed because of the host, reported as problems for a while.
 */
final class DroppedConnections {
  /** How long each problem is reported. */
  static final Duration TOLD = Timings.REPORTED;

  /** Limit on remembered problems; the oldest is removed first. */
  static final int REMEMBERED = 100;

  private record Subject(String kind, String name) {}

  private record Drop(String message, long nanos, boolean passing) {}

  private final Map<Subject, Drop> drops =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Subject, Drop> eldest) {
          return size() > REMEMBERED;
        }
      };

  private final Scheduler scheduler;

  DroppedConnections(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  synchronized void add(String kind, String name, String message) {
    drops.put(new Subject(kind, name), new Drop(message, scheduler.nanos(), false));
  }

  /** Adds a failed connection that a busy host or member can cause. */
  synchronized void addPassing(String address, String message) {
    drops.put(new Subject("connection", address), new Drop(message, scheduler.nanos(), true));
  }

  /** Ends such a problem, because a host has joined from the address. */
  synchronized void succeeded(String address) {
    drops.computeIfPresent(
        new Subject("connection", address), (subject, drop) -> drop.passing() ? null : drop);
  }

  synchronized List<Problem> recent() {
    drops.values().removeIf(drop -> scheduler.nanos() - drop.nanos() > TOLD.toNanos());
    return drops.entrySet().stream()
        .map(d -> new Problem(d.getKey().kind(), d.getKey().name(), d.getValue().message()))
        .toList();
  }
}
