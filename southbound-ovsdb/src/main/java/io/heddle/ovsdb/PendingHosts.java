package io.heddle.ovsdb;

import io.heddle.model.progress.Progress;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * The hosts that may lack ports or queues of a revision, so that {@link Progress} waits for them. A
 * host that takes too long stops counting until it has caught up or connects again.
 */
final class PendingHosts {
  /** How long revisions wait for a connected host. */
  static final Duration PATIENCE = Duration.ofSeconds(30);

  private final class Pending {
    /** The oldest and the newest revision that concern the host. */
    long since;

    long newest;

    /** When the wait began, by {@link Scheduler#nanos}. */
    long began = scheduler.nanos();

    /** Whether a comparison has found a difference. */
    boolean differed;

    boolean expired;

    Pending(long since) {
      this.since = since;
    }
  }

  private final Progress progress;
  private final Executor reporting;
  private final Scheduler scheduler;
  private final Map<UUID, Pending> hosts = new HashMap<>();
  private long examined;
  private boolean closed;

  /** The calls of {@link Progress#configuring} that are queued or running. */
  private final AtomicInteger unreported = new AtomicInteger();

  /**
   * @param reporting runs tasks in order. Progress completes futures, which must happen neither
   *     under this lock nor on the store's thread
   */
  PendingHosts(Progress progress, Executor reporting, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.reporting = reporting;
    this.progress = progress;
  }

  /** Records the hosts that a commit concerns. Each of them must be compared afterwards. */
  synchronized void committed(long revision, Collection<UUID> concerned) {
    var begun = new HashMap<UUID, Long>();
    for (var chassis : concerned) {
      if (hosts.putIfAbsent(chassis, new Pending(revision)) == null) {
        begun.put(chassis, revision);
      }
      hosts.get(chassis).newest = revision;
    }
    examined = Math.max(examined, revision);
    // Most commits concern no host, and wake no thread.
    if (closed || !begun.isEmpty() || unreported.get() > 0 || !progress.examinedEarly(examined)) {
      configuring(begun);
    }
  }

  /** Records hosts of which nothing is known, because another member may have configured them. */
  synchronized void unknown(long revision, Collection<UUID> all) {
    var begun = new HashMap<UUID, Long>();
    for (var chassis : all) {
      var pending = new Pending(0);
      pending.newest = revision;
      hosts.put(chassis, pending);
      begun.put(chassis, 0L);
    }
    examined = Math.max(examined, revision);
    configuring(begun);
  }

  /** Waits again for a host that had stopped counting. */
  synchronized void connected(UUID chassis) {
    var pending = hosts.get(chassis);
    if (pending != null && pending.expired) {
      pending.expired = false;
      pending.began = scheduler.nanos();
      configuring(Map.of(chassis, pending.since));
    }
  }

  /**
   * Records that a host and the store differ.
   *
   * @param since the first revision that waits for it, unless an earlier one does
   */
  synchronized void differs(UUID chassis, long since) {
    if (hosts.putIfAbsent(chassis, new Pending(since)) == null) {
      configuring(Map.of(chassis, since));
    }
    hosts.get(chassis).differed = true;
  }

  /**
   * Records that a host and this revision agree.
   *
   * @param facts a revision that has all facts about the host
   */
  synchronized void agrees(UUID chassis, long revision, long facts) {
    var pending = hosts.remove(chassis);
    if (pending == null) {
      return;
    }
    var next = OptionalLong.empty();
    if (pending.newest > revision) {
      var rest = new Pending(Math.max(pending.since, revision + 1));
      rest.newest = pending.newest;
      hosts.put(chassis, rest);
      next = OptionalLong.of(rest.since);
    }
    configured(chassis, pending.differed ? facts : 0, next);
  }

  /**
   * Ends the waits that have lasted too long, and those for deleted chassis.
   *
   * @param absence how long revisions wait for a host that is not connected
   * @return whether revisions still wait for a host
   */
  synchronized boolean expire(Predicate<UUID> exists, Predicate<UUID> connected, Duration absence) {
    long now = scheduler.nanos();
    for (var entry : new TreeMap<>(hosts).entrySet()) {
      var chassis = entry.getKey();
      var pending = entry.getValue();
      boolean deleted = !exists.test(chassis);
      var limit = connected.test(chassis) ? PATIENCE : absence;
      if (!pending.expired && (deleted || now - pending.began >= limit.toNanos())) {
        pending.expired = true;
        configured(chassis, 0, OptionalLong.empty());
      }
      if (deleted) {
        hosts.remove(chassis);
      }
    }
    return hosts.values().stream().anyMatch(pending -> !pending.expired);
  }

  private void configuring(Map<UUID, Long> since) {
    long revision = examined;
    unreported.incrementAndGet();
    reporting.execute(
        () -> {
          try {
            progress.configuring(since, revision);
          } finally {
            unreported.decrementAndGet();
          }
        });
  }

  private void configured(UUID chassis, long followUp, OptionalLong next) {
    reporting.execute(() -> progress.configured(chassis, followUp, next));
  }

  /** To be called when the executor has ended. */
  void close() {
    synchronized (this) {
      closed = true;
    }
    progress.stopsConfiguring();
  }
}
