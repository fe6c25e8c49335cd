package io.heddle.northbound.writer;

import io.heddle.model.cluster.Cluster;
import io.heddle.model.cluster.FormatRaise;
import io.heddle.model.cluster.Membership;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Chore;
import io.heddle.model.store.RestorePoints;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.ClusterVersion;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes a rolling upgrade. On the leader, it raises the {@link ClusterVersion} when all members
 * of the cluster are live and support a higher version. A member that is down prevents that,
 * because it may return with its old version; remove a member that is gone for good. So does a
 * backup that cannot be written.
 */
public final class RollingUpgrade implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RollingUpgrade.class);
  private static final Duration TICK = Duration.ofSeconds(1);

  private final Store store;
  private final Membership membership;
  private final Cluster cluster;
  private final RestorePoints restorePoints;
  private final Loop loop;
  private final Chore writer;

  /** The last result of {@link #ownVersion}, which is too slow to call after each commit. */
  private volatile int own;

  /** Checks at once, because the last member may have started after the store of this one. */
  public RollingUpgrade(
      Store store,
      Membership membership,
      Cluster cluster,
      RestorePoints restorePoints,
      Scheduler scheduler) {
    this.store = store;
    this.membership = membership;
    this.cluster = cluster;
    this.restorePoints = restorePoints;
    scheduler.await(check(), TICK);
    this.loop = scheduler.loop("heddle-upgrade");
    this.writer =
        Chore.committing(
            store,
            scheduler,
            loop,
            TICK,
            snapshot -> FormatVersion.of(snapshot) < own,
            this::check,
            fault ->
                LOG.info(
                    "Cannot raise the format version of the cluster yet: {}", fault.toString()));
  }

  /**
   * The highest version that this member supports; unlimited while the cluster does not show it.
   */
  private int ownVersion() {
    return cluster.members().stream()
        .filter(member -> member.name().equals(cluster.self()))
        .flatMap(member -> member.told().stream())
        .mapToInt(Cluster.Reached::version)
        .findAny()
        .orElse(Integer.MAX_VALUE);
  }

  private CompletableFuture<?> check() {
    own = ownVersion();
    var snapshot = store.snapshot();
    var due = FormatRaise.due(snapshot, cluster).filter(version -> membership.view().leads());
    if (due.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return restorePoints.beforeUpgrade(snapshot).thenCompose(saved -> raise(due.get(), snapshot));
  }

  private CompletableFuture<Outcome> raise(int version, Snapshot snapshot) {
    LOG.info("All members support format version {}, so the cluster uses it from now on", version);
    return store.commit(FormatRaise.to(version, snapshot));
  }

  @Override
  public void close() {
    writer.close();
    loop.close();
  }
}
