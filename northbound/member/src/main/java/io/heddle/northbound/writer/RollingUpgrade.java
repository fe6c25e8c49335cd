package io.heddle.northbound.writer;

import io.heddle.model.cluster.Cluster;
import io.heddle.model.cluster.Membership;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Chore;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Transaction;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes a rolling upgrade. On the leader, it raises the {@link ClusterVersion} when all members
 * of the cluster are live and support a higher version. A member that is down prevents that,
 * because it may return with its old version; remove a member that is gone for good.
 */
public final class RollingUpgrade implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RollingUpgrade.class);
  private static final Duration TICK = Duration.ofSeconds(1);

  /** ID of the only row, the same on every member. */
  private static final UUID ROW =
      UUID.nameUUIDFromBytes("ClusterVersion".getBytes(StandardCharsets.UTF_8));

  private final Store store;
  private final Membership membership;
  private final Cluster cluster;
  private final Loop loop;
  private final Chore writer;

  /** The last result of {@link #ownVersion}, which is too slow to call after each commit. */
  private volatile int own;

  /** Checks at once, so that the first client of a new cluster can use everything. */
  public RollingUpgrade(Store store, Membership membership, Cluster cluster, Scheduler scheduler) {
    this.store = store;
    this.membership = membership;
    this.cluster = cluster;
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
    int all = membership.view().leads() ? supportedVersion() : 0;
    if (all <= FormatVersion.of(snapshot)) {
      return CompletableFuture.completedFuture(null);
    }
    LOG.info("All members support format version {}, so the cluster uses it from now on", all);
    return store.commit(raise(snapshot, all));
  }

  /** The highest version that all members support; 0 if one of them is not live. */
  private int supportedVersion() {
    var versions = new HashMap<String, Integer>();
    for (var member : cluster.members()) {
      member.told().ifPresent(told -> versions.put(member.name(), told.version()));
    }
    return cluster.known().stream()
        .mapToInt(name -> versions.getOrDefault(name, 0))
        .min()
        .orElse(0);
  }

  /**
   * The precondition prevents a conflict with another member that also considers itself the leader.
   */
  static Transaction raise(Snapshot snapshot, int version) {
    var current = snapshot.rows(ClusterVersion.class).values().stream().findFirst();
    var uuid = current.map(Row::uuid).orElse(ROW);
    long base = current.map(Row::version).orElse(0L);
    // Existing networks may rely on packets that the strict filters drop.
    boolean lenient =
        FormatVersion.of(snapshot) < FormatVersion.STRICT_FILTERS
            ? version >= FormatVersion.STRICT_FILTERS
                && current.isPresent()
                && !snapshot.rows(LogicalSwitch.class).isEmpty()
            : current.orElseThrow().as(ClusterVersion.class).getLenient();
    var row = ClusterVersion.newBuilder().setVersion(version).setLenient(lenient).build();
    return Edit.observation(Edit.put(uuid, row)).toBuilder()
        .addPreconditions(Edit.unchanged(ClusterVersion.class, uuid, base))
        .build();
  }

  @Override
  public void close() {
    writer.close();
    loop.close();
  }
}
