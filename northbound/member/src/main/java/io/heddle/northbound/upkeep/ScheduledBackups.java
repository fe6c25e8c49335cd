package io.heddle.northbound.upkeep;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Installation;
import io.heddle.v1.NbGlobal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a backup whenever the newest one is older than the interval. So restarts neither delay
 * backups nor replace the older ones. Each member writes its own, which survive the other machines.
 *
 * <p>A network that has more than doubled gets an early backup, because a new cluster would
 * otherwise have only an empty one for a day. It replaces no file but the early one before it.
 */
final class ScheduledBackups implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledBackups.class);
  private static final String SOURCE = "backups";

  private static final Duration TICK = Duration.ofSeconds(1);

  /**
   * @param rows the size of its configuration
   */
  private record Written(Instant time, long revision, long rows) {}

  private final BackupSchedule schedule;
  private final BackupFolder folder;
  private final Store store;
  private final Problems problems;
  private final Scheduler scheduler;
  private final Loop thread;

  /** Remembered, because other programs may move the files away. */
  private volatile Optional<Written> newest = Optional.empty();

  private volatile String fault = "";

  /** When the newest backup last had most rows, as {@link Scheduler#nanos}. */
  private volatile long sufficedAt;

  private long nextAttempt;
  private Optional<Path> early = Optional.empty();

  ScheduledBackups(
      BackupSchedule schedule, String member, Store store, Problems problems, Scheduler scheduler) {
    this.schedule = schedule;
    this.folder = new BackupFolder(schedule.folder(), member, "");
    this.store = store;
    this.problems = problems;
    this.scheduler = scheduler;
    this.sufficedAt = scheduler.nanos();
    this.nextAttempt = sufficedAt;
    this.thread = scheduler.loop("heddle-backups");
    thread.repeat(Duration.ZERO, TICK, this::check);
  }

  Installation.Backups state() {
    var state = Installation.Backups.newBuilder();
    newest.ifPresent(
        last ->
            state
                .setNewest(last.time().getEpochSecond())
                .setRevision(last.revision())
                .setMissingCommits(store.snapshot().history.since(last.revision()).size()));
    return state
        .setIntervalSeconds(schedule.interval().toSeconds())
        .setFolder(schedule.folder().toString())
        .setLacksMost(
            isOutgrown()
                && (!fault.isEmpty()
                    || scheduler.nanos() - sufficedAt > BackupFolder.RETRY.toNanos()))
        .setFailing(!fault.isEmpty())
        .build();
  }

  private void check() {
    if (!isOutgrown()) {
      sufficedAt = scheduler.nanos();
    }
    if (scheduler.nanos() - nextAttempt < 0) {
      return;
    }
    try {
      if (newest.isEmpty()) {
        newest =
            Optional.ofNullable(folder.backups().floorEntry(scheduler.clock().instant()))
                .map(this::found);
        newest.ifPresent(found -> report(""));
      }
    } catch (IOException e) {
      report(unusable(e));
      return;
    }
    if (isDue() || isOutgrown()) {
      nextAttempt = scheduler.nanos() + BackupFolder.RETRY.toNanos();
      BackgroundTasks.whenComplete(
          store.fresh(),
          (snapshot, failure) ->
              thread.execute(
                  () -> {
                    if (!isDue() && !isOutgrown()) {
                      return;
                    }
                    report(
                        failure == null
                            ? write(snapshot)
                            : "no backup is written, because the newest rows cannot be read; start a majority of the members");
                  }));
    }
  }

  /**
   * Estimates the rows of a file without reading it. One outside the history counts as empty: it is
   * from before a recovery, or of another store.
   */
  private Written found(Map.Entry<Instant, Path> file) {
    var now = store.snapshot();
    long revision = BackupFolder.revision(file.getValue());
    long rows =
        Schema.rows().kinds().stream()
            .filter(kind -> !kind.observed() && kind.type() != NbGlobal.class)
            .flatMap(kind -> now.rows(kind).values().stream())
            .filter(row -> row.created() <= revision)
            .count();
    return new Written(
        file.getKey(),
        revision,
        revision > now.revision() || revision < now.history.completeAfter() ? 0 : rows);
  }

  private boolean isOutgrown() {
    return store.snapshot().derived(Configuration::size) > 2 * newest.map(Written::rows).orElse(0L);
  }

  private boolean isDue() {
    var now = scheduler.clock().instant();
    return newest
        .map(last -> Duration.between(last.time(), now).abs().compareTo(schedule.interval()) >= 0)
        .orElse(true);
  }

  /** Returns the fault, or an empty text. */
  private String write(Snapshot snapshot) {
    var now = scheduler.clock().instant();
    try {
      var file = folder.write(snapshot, now);
      boolean regular = isDue();
      newest = Optional.of(new Written(now, snapshot.revision(), Configuration.size(snapshot)));
      nextAttempt = scheduler.nanos();
      sufficedAt = nextAttempt;
      LOG.info("Wrote the backup {}", file);
      if (regular) {
        folder.prune(file, schedule.keep());
      } else if (early.isPresent()) {
        Files.deleteIfExists(early.get());
      }
      early = regular ? Optional.empty() : Optional.of(file);
      return "";
    } catch (IOException e) {
      return unusable(e);
    }
  }

  private String unusable(IOException failure) {
    return "the scheduled backup fails: " + folder.explain(failure);
  }

  private synchronized void report(String found) {
    if (found.equals(fault) || thread.isClosed()) {
      return;
    }
    fault = found;
    if (found.isEmpty()) {
      problems.replace(SOURCE, List.of());
    } else {
      LOG.warn("{}", found);
      problems.replace(SOURCE, List.of(new Problem(Impact.DEGRADED, "Backup", "schedule", found)));
    }
  }

  @Override
  public synchronized void close() {
    thread.close();
    problems.replace(SOURCE, List.of());
  }
}
