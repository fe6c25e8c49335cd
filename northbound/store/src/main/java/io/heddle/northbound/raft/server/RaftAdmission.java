package io.heddle.northbound.raft.server;

import io.heddle.model.schema.FormatVersion;
import io.heddle.northbound.raft.cluster.Bootstrap;
import io.heddle.northbound.raft.cluster.ClusterIdentity;
import io.heddle.northbound.raft.cluster.ClusterIdentity.Stage;
import io.heddle.northbound.raft.cluster.MemberLinks;
import io.heddle.northbound.raft.cluster.StoreFolder;
import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import io.heddle.northbound.raft.settings.StoreSettings;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits until this member may take part in Raft, in the steps of {@link Bootstrap}. */
public final class RaftAdmission {
  private static final Logger LOG = LoggerFactory.getLogger(RaftAdmission.class);

  private final StoreSettings settings;
  private final StoreFolder folder;
  private final MemberLinks peers;
  private final Bootstrap bootstrap;
  private volatile Optional<ClusterIdentity> identity;
  private String waitsFor = "";

  public RaftAdmission(StoreSettings settings, StoreFolder folder, MemberLinks peers)
      throws IOException {
    this.settings = settings;
    this.folder = folder;
    this.peers = peers;
    var all = new TreeSet<>(settings.peers().keySet());
    all.add(settings.member());
    this.bootstrap = new Bootstrap(settings.member(), all);
    this.identity = ClusterIdentity.read(folder.path());
    if (identity.isEmpty() && folder.hasLog()) {
      adopt();
    }
    peers
        .failureDetector()
        .setReport(() -> identity.map(this::report).orElse(peers.report()).build());
  }

  private MemberReport.Builder report(ClusterIdentity of) {
    return peers
        .report()
        .setCluster(of.cluster().toString())
        .setFounded(of.founded())
        .setClusterVersion(folder.format());
  }

  /** A log without a cluster file was written by a single member, which gets a cluster ID now. */
  private void adopt() throws IOException {
    if (!settings.peers().isEmpty()) {
      throw new StoreOpenException(
          Reason.OTHER_CLUSTER,
          "The data folder %s contains the data of a single controller, not of a cluster member."
              .formatted(folder.path()));
    }
    write(new ClusterIdentity(UUID.randomUUID(), Stage.FOUNDED));
  }

  /**
   * Returns the cluster once this member may take part.
   *
   * @return the cluster; its stage is {@code JOINING} if this member must first fetch all data; its
   *     folder then holds no log
   * @throws StoreOpenException if it may not take part, or if nothing changed for longer than the
   *     open timeout
   */
  public ClusterIdentity await() throws IOException, InterruptedException {
    long since = System.nanoTime();
    boolean founded = identity.filter(ClusterIdentity::founded).isPresent();
    var voters = founded ? RaftNode.voters(settings, folder.raft()) : Set.<String>of();
    while (true) {
      peers.failureDetector().sendHeartbeat(bootstrap.all());
      peers.failureDetector().reports().values().forEach(this::check);
      var step =
          bootstrap.next(identity, voters, peers.failureDetector().reports(), UUID::randomUUID);
      if (step instanceof Bootstrap.Write next) {
        write(next.identity());
        since = System.nanoTime();
      } else if (step instanceof Bootstrap.Start) {
        return identity.orElseThrow();
      } else if (step instanceof Bootstrap.Join join) {
        LOG.info("This member joins cluster {}", join.cluster());
        write(new ClusterIdentity(join.cluster(), Stage.JOINING));
        folder.clearLog();
        return identity.orElseThrow();
      } else if (step instanceof Bootstrap.Refuse refuse) {
        throw new StoreOpenException(
            Reason.OTHER_CLUSTER,
            "Member %s with the data in %s cannot join the cluster: %s."
                .formatted(settings.member(), folder.path(), refuse.why()));
      } else if (step instanceof Bootstrap.Wait wait) {
        await(wait, since);
      }
    }
  }

  /** Refuses members that would apply the same log differently. */
  private void check(MemberReport report) {
    var formatVersion = settings.formatVersion();
    formatVersion
        .refuses(Math.max(1, report.getClusterVersion()))
        .or(() -> formatVersion.refuses(new FormatVersion(report.getVersion(), report.getSchema())))
        .ifPresent(
            why -> {
              throw new StoreOpenException(
                  Reason.OTHER_FORMAT,
                  "Member %s cannot join the cluster of %s: %s."
                      .formatted(settings.member(), report.getMember(), why));
            });
  }

  private void await(Bootstrap.Wait wait, long since) throws InterruptedException {
    if (!wait.why().equals(waitsFor)) {
      waitsFor = wait.why();
      LOG.info("This member is waiting: {}", waitsFor);
    }
    if (System.nanoTime() - since > settings.openTimeout().toNanos()) {
      throw new StoreOpenException(
          Reason.TIMEOUT,
          "The store in "
              + settings.data()
              + " is not ready after "
              + settings.openTimeout().toSeconds()
              + " s: "
              + wait.why()
              + ".");
    }
    Thread.sleep(settings.heartbeat().toMillis());
  }

  /** Records that this member has caught up with the cluster and has a vote. */
  public ClusterIdentity joined() throws IOException {
    var joined = new ClusterIdentity(identity.orElseThrow().cluster(), Stage.FOUNDED);
    write(joined);
    return joined;
  }

  private void write(ClusterIdentity next) throws IOException {
    next.write(folder.path());
    identity = Optional.of(next);
  }
}
