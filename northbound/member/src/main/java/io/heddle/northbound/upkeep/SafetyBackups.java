package io.heddle.northbound.upkeep;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Change;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.History;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.RestorePoints;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the {@link RestorePoints} of one member beside its scheduled backups.
 *
 * <p>The leader raises the format version only after a backup. The size of a commit is known only
 * when it is applied, because one small deletion can take many rows with it. Snapshots are
 * immutable, so each member then writes the one from before. If it crashes meanwhile, it replays
 * that commit and writes again. If the disk fails, it keeps the snapshot and repeats the attempt.
 */
public final class SafetyBackups implements RestorePoints, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SafetyBackups.class);
  private static final String SOURCE = "safety backups";

  /** Limit: a slower disk must not stop the store, so the backup continues in the background. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

  /**
   * @param label ends the names of its files
   * @param keep the number of files that stay
   */
  private record Occasion(String label, int keep) {}

  private final BackupSchedule schedule;
  private final String member;
  private final Problems problems;
  private final Scheduler scheduler;
  private final Loop thread;

  // Used only on the loop.
  private final Map<Occasion, Snapshot> unwritten = new HashMap<>();
  private final Map<String, String> faults = new TreeMap<>();
  private int savedFormat;

  public SafetyBackups(
      BackupSchedule schedule, String member, Problems problems, Scheduler scheduler) {
    this.schedule = schedule;
    this.member = member;
    this.problems = problems;
    this.scheduler = scheduler;
    this.thread = scheduler.loop("heddle-safety-backups");
  }

  @Override
  public CompletableFuture<Void> beforeUpgrade(Snapshot rows) {
    if (Configuration.size(rows) == 0) {
      return CompletableFuture.completedFuture(null);
    }
    int format = FormatVersion.of(rows);
    var occasion = upgradeOf(rows);
    return thread.supply(
        () -> {
          var effect = "the format version stays " + format + ", because its backup fails";
          if (savedFormat != format && !write(rows, occasion, effect)) {
            throw new IllegalStateException(faults.get(occasion.label()));
          }
          savedFormat = format;
          return null;
        });
  }

  @Override
  public void applied(Snapshot before, Snapshot after, List<Change> changes) {
    if (FormatVersion.of(after) > FormatVersion.of(before)) {
      save(before, upgradeOf(before));
    } else if (after.history.completeAfter() == after.revision() && !History.canHold(changes)) {
      save(before, new Occasion("-before-large-commit", schedule.keep()));
    }
  }

  private static Occasion upgradeOf(Snapshot rows) {
    return new Occasion("-format" + FormatVersion.of(rows), 1);
  }

  private void save(Snapshot rows, Occasion occasion) {
    if (Configuration.size(rows) == 0) {
      return;
    }
    // While the disk fails, only the oldest rows wait, so that the heap does not fill.
    var attempt =
        thread.supply(() -> unwritten.putIfAbsent(occasion, rows) == null && attempt(occasion));
    scheduler.await(attempt, LONGEST_WAIT);
  }

  private boolean attempt(Occasion occasion) {
    var rows = unwritten.get(occasion);
    var effect =
        "no rollback leads back to revision %d, and its backup is only in memory until a restart"
            .formatted(rows.revision());
    if (write(rows, occasion, effect)) {
      unwritten.remove(occasion);
      return true;
    }
    thread.after(BackupFolder.RETRY, () -> attempt(occasion));
    return false;
  }

  /**
   * @param effect begins the problem after a failure
   */
  private boolean write(Snapshot rows, Occasion occasion, String effect) {
    var folder = new BackupFolder(schedule.folder(), member, occasion.label());
    try {
      if (folder.backups().values().stream()
          .noneMatch(file -> BackupFolder.revision(file) == rows.revision())) {
        var file = folder.write(rows, scheduler.clock().instant());
        LOG.info("Wrote the backup {}, because no rollback undoes the next step", file);
        folder.prune(file, occasion.keep());
      }
      faults.remove(occasion.label());
    } catch (IOException e) {
      var fault = effect + ": " + folder.explain(e);
      if (!fault.equals(faults.put(occasion.label(), fault))) {
        LOG.warn("{}", fault);
      }
    }
    report();
    return !faults.containsKey(occasion.label());
  }

  private synchronized void report() {
    if (!thread.isClosed()) {
      problems.replace(
          SOURCE,
          faults.values().stream()
              .map(fault -> new Problem(Impact.DEGRADED, "Backup", member, fault))
              .toList());
    }
  }

  @Override
  public synchronized void close() {
    thread.finish();
    problems.replace(SOURCE, List.of());
  }
}
