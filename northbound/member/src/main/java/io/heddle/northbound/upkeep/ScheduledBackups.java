package io.heddle.northbound.upkeep;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.northbound.rowfile.UnusableFile;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Installation;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a backup whenever the newest one is older than the interval. So restarts neither delay
 * backups nor replace the older ones. Each member writes its own, which survive the other machines.
 */
final class ScheduledBackups implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledBackups.class);
  private static final String SOURCE = "backups";

  /** The time between two looks at the clock, and so between attempts after a failure. */
  private static final Duration TICK = Duration.ofSeconds(15);

  private final BackupSchedule schedule;
  private final BackupFolder folder;
  private final Store store;
  private final Problems problems;
  private final Scheduler scheduler;
  private final Loop thread;

  /** Remembered, because other programs may move the files away. */
  private volatile Optional<Instant> newest = Optional.empty();

  private volatile String fault = "";

  ScheduledBackups(
      BackupSchedule schedule, String member, Store store, Problems problems, Scheduler scheduler) {
    this.schedule = schedule;
    this.folder = new BackupFolder(schedule.folder(), member);
    this.store = store;
    this.problems = problems;
    this.scheduler = scheduler;
    this.thread = scheduler.loop("heddle-backups");
    thread.repeat(Duration.ZERO, TICK, this::check);
  }

  Installation.Backups state() {
    return Installation.Backups.newBuilder()
        .setIntervalSeconds(schedule.interval().toSeconds())
        .setFolder(schedule.folder().toString())
        .setNewest(newest.map(Instant::getEpochSecond).orElse(0L))
        .setFailing(!fault.isEmpty())
        .build();
  }

  private void check() {
    try {
      if (newest.isEmpty()) {
        newest = Optional.ofNullable(folder.backups().floorKey(scheduler.clock().instant()));
        newest.ifPresent(found -> report(""));
      }
    } catch (IOException e) {
      report(unusable(e));
      return;
    }
    if (isDue()) {
      BackgroundTasks.whenComplete(
          store.fresh(),
          (snapshot, failure) ->
              thread.execute(
                  () -> {
                    if (!isDue()) {
                      return;
                    }
                    report(
                        failure == null
                            ? write(snapshot)
                            : "no backup is written, because the newest rows cannot be read; start a majority of the members");
                  }));
    }
  }

  private boolean isDue() {
    var now = scheduler.clock().instant();
    return newest
        .map(time -> Duration.between(time, now).abs().compareTo(schedule.interval()) >= 0)
        .orElse(true);
  }

  /** Returns the fault, or an empty text. */
  private String write(Snapshot snapshot) {
    var now = scheduler.clock().instant();
    try {
      var file = folder.write(snapshot, now);
      newest = Optional.of(now);
      LOG.info("Wrote the backup {}", file);
      folder.prune(file, schedule.keep());
      return "";
    } catch (IOException e) {
      return unusable(e);
    }
  }

  private String unusable(IOException failure) {
    var cause =
        failure instanceof FileAlreadyExistsException
            ? failure.getMessage() + " is no folder"
            : UnusableFile.unwritable(schedule.folder(), failure);
    return "the scheduled backup fails: "
        + cause
        + "; free space, let Heddle write there, or change backup.folder";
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
