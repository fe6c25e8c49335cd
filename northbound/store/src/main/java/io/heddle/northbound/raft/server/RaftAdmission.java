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
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when this member may take part in Raft, in the steps of {@link Bootstrap}. */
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
    this.bootstrap = new Bootstrap(settings.member(), settings.members());
    this.identity = ClusterIdentity.read(folder.path());
    if (identity.isEmpty() && folder.hasLog()) {
      adopt();
    }
    // Only an applied entry raises the format version.
    if (isFounded() && folder.format() > 1 && !folder.hasLog()) {
      throw new StoreOpenException(Reason.DAMAGED, "its log is missing");
    }
  }

  /** Whether the folder holds all entries that this member has acknowledged. */
  public boolean isFounded() {
    return identity.filter(ClusterIdentity::founded).isPresent();
  }

  /** The cluster of a member that has data, or is admitted. */
  public UUID cluster() {
    return identity.orElseThrow().cluster();
  }

  /** Why this member is not admitted yet; empty once it is. */
  public String waitsFor() {
    return waitsFor;
  }

  /** This member's description, with its cluster. */
  public MemberReport.Builder report() {
    return identity.map(this::report).orElseGet(peers::report);
  }

  private MemberReport.Builder report(ClusterIdentity of) {
    return peers
        .report()
        .setCluster(of.cluster().toString())
        .setFounded(of.founded())
        .setClusterVersion(folder.format());
  }

  /** A log without a cluster file was written by a single member, which gets a cluster ID now. */
  private void adopt() {
    if (!settings.peers().isEmpty()) {
      throw new StoreOpenException(
          Reason.OTHER_CLUSTER,
          "The data folder %s contains the data of a single controller, not of a cluster member."
              .formatted(folder.path()));
    }
    write(new ClusterIdentity(peers.scheduler().uuid(), Stage.FOUNDED));
  }

  /**
   * Takes the steps that the reports of the others allow, and returns whether this member may take
   * part. If it is not founded then, its folder holds no log, and it must join.
   *
   * @param voters the voters in this member's log
   * @throws StoreOpenException if it may not take part
   */
  public boolean advance(Set<String> voters) {
    var reports = peers.failureDetector().reports();
    reports.values().forEach(this::check);
    var step = bootstrap.next(identity, voters, reports, peers.scheduler()::uuid);
    if (step instanceof Bootstrap.Write next) {
      write(next.identity());
      return advance(voters);
    } else if (step instanceof Bootstrap.Join join) {
      LOG.info("This member joins cluster {}", join.cluster());
      write(new ClusterIdentity(join.cluster(), Stage.JOINING));
      folder.clearLog();
    } else if (step instanceof Bootstrap.Refuse refuse) {
      throw new StoreOpenException(
          Reason.OTHER_CLUSTER,
          "Member %s with the data in %s cannot join the cluster: %s."
              .formatted(settings.member(), folder.path(), refuse.why()));
    } else if (step instanceof Bootstrap.Wait wait) {
      if (!wait.why().equals(waitsFor)) {
        waitsFor = wait.why();
        LOG.info("This member is waiting: {}", waitsFor);
      }
      return false;
    }
    waitsFor = "";
    return true;
  }

  /** Refuses members that would apply the same log differently. */
  private void check(MemberReport report) {
    var formatVersion = settings.formatVersion();
    formatVersion
        .refuses(report.getClusterVersion())
        .or(() -> formatVersion.refuses(new FormatVersion(report.getVersion(), report.getSchema())))
        .ifPresent(
            why -> {
              throw new StoreOpenException(
                  Reason.OTHER_FORMAT,
                  "Member %s cannot join the cluster of %s: %s."
                      .formatted(settings.member(), report.getMember(), why));
            });
  }

  /** Records that this member has caught up. It must keep its log from before it gets a vote. */
  public void joined() {
    if (!isFounded()) {
      write(new ClusterIdentity(cluster(), Stage.FOUNDED));
    }
  }

  private void write(ClusterIdentity next) {
    try {
      next.write(folder.path());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    identity = Optional.of(next);
  }
}
