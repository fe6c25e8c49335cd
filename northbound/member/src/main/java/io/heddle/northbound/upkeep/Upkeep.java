package io.heddle.northbound.upkeep;

import io.heddle.model.problem.Problems;
import io.heddle.model.wiring.Replication;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Installation;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Runs the backups of this member, watches its heap, and describes its installation for {@code
 * heddlectl doctor}.
 */
public final class Upkeep implements AutoCloseable {
  private static final Duration TICK = Duration.ofSeconds(5);

  /** The samples of one minute, in which Java collects garbage several times. */
  private static final int HEAP_SAMPLES = 12;

  /** The endpoints of all bundles, and the schedule of backups. */
  public record Setup(List<Installation.Listener> listeners, Optional<BackupSchedule> backups) {
    public static final Setup NONE = new Setup(List.of(), Optional.empty());
  }

  private final Path data;
  private final Scheduler scheduler;
  private final long started;
  private final Loop thread;
  private final Optional<ScheduledBackups> backups;
  private final Deque<Long> heap = new ArrayDeque<>();
  private final HeapWarning warning;
  private volatile Installation sampled;

  /**
   * @param version that of Heddle
   * @param data the store's folder
   */
  public Upkeep(
      Setup setup,
      String version,
      Path data,
      Replication log,
      Problems problems,
      Scheduler scheduler) {
    this.data = data;
    this.scheduler = scheduler;
    this.started = scheduler.nanos();
    this.sampled =
        Installation.newBuilder()
            .setVersion(version)
            .setJava(Runtime.version().toString())
            .setSystem(System.getProperty("os.name") + " " + System.getProperty("os.version"))
            .setProcessors(Runtime.getRuntime().availableProcessors())
            .setHeapBytes(Runtime.getRuntime().maxMemory())
            .setStoreFolder(data.toAbsolutePath().toString())
            .addAllListeners(setup.listeners())
            .build();
    var member = log.membership().view().self();
    this.warning = new HeapWarning(member, sampled.getHeapBytes(), problems);
    sample();
    this.backups =
        setup
            .backups()
            .map(
                schedule ->
                    new ScheduledBackups(schedule, member, log.store(), problems, scheduler));
    this.thread = scheduler.loop("heddle-upkeep");
    thread.every(TICK, this::sample);
  }

  /** Returns at once, also while a disk hangs. */
  public Installation describe() {
    var installation =
        sampled.toBuilder()
            .setClockMilliseconds(scheduler.clock().millis())
            .setUptimeSeconds(Duration.ofNanos(scheduler.nanos() - started).toSeconds());
    backups.map(ScheduledBackups::state).ifPresent(installation::setBackups);
    return installation.build();
  }

  private void sample() {
    if (heap.size() == HEAP_SAMPLES) {
      heap.remove();
    }
    heap.add(oldGeneration());
    sampled =
        sampled.toBuilder()
            .setLiveHeapBytes(Collections.min(heap))
            .setFreeDiskBytes(data.toFile().getUsableSpace())
            .build();
    if (heap.size() == HEAP_SAMPLES) {
      warning.follow(sampled.getLiveHeapBytes());
    }
  }

  /** Of the heap's pools, only the one for long-lived objects supports a threshold. */
  private static long oldGeneration() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
        .mapToLong(Upkeep::used)
        .sum();
  }

  /** Other collectors than G1 may leave garbage until the pool is full. */
  private static long used(MemoryPoolMXBean pool) {
    var collected = pool.getName().startsWith("G1") ? null : pool.getCollectionUsage();
    return (collected == null ? pool.getUsage() : collected).getUsed();
  }

  @Override
  public void close() {
    thread.close();
    warning.close();
    backups.ifPresent(ScheduledBackups::close);
  }
}
