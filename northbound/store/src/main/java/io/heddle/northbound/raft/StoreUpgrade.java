package io.heddle.northbound.raft;

import io.heddle.model.cluster.Cluster;
import io.heddle.model.cluster.FormatRaise;
import io.heddle.model.problem.LenientRows;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.raft.cluster.FailureDetector;
import io.heddle.northbound.raft.cluster.StoreFolder;
import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.v1.Transaction;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a start that concerns older releases. The store opens only at {@link
 * FormatVersion#OLDEST} or later, so no other code sees older rows. It does not open beside running
 * members whose hosts would get other flows.
 */
record StoreUpgrade(
    StoreSettings settings,
    StoreFolder folder,
    FailureDetector peers,
    Supplier<Snapshot> applied,
    Function<Transaction, CompletableFuture<Outcome>> commit,
    Supplier<Cluster> cluster) {

  private static final Logger LOG = LoggerFactory.getLogger(StoreUpgrade.class);

  boolean isReadable() {
    return FormatVersion.of(applied.get()) >= FormatVersion.OLDEST;
  }

  /** Returns the refusal of a cluster that older releases still run below the oldest version. */
  Optional<StoreOpenException> refusal() {
    var reports = peers.reports().values();
    int version =
        reports.stream()
            .mapToInt(MemberReport::getClusterVersion)
            .reduce(folder.format(), Math::max);
    if (version >= FormatVersion.OLDEST) {
      return Optional.empty();
    }
    // The last release may help to found a cluster.
    boolean isNew = version == ReplayRules.FIRST_VERSION;
    return runningBelow(isNew ? FormatVersion.OLDEST : FormatVersion.VERSION)
        .map(
            member ->
                refused(
                    member,
                    ("the cluster has format version %d, and a rolling upgrade needs %d. First upgrade"
                            + " all members to release 0.5.0. Or stop all members, upgrade them, and"
                            + " start them again")
                        .formatted(version, FormatVersion.OLDEST)));
  }

  /**
   * The last step of a start. The leader raises the format version if that is due.
   *
   * @return whether the store may open
   */
  CompletableFuture<Boolean> raise(boolean leads) {
    var rows = applied.get();
    var refusal = refusal().or(this::lenientCluster);
    if (refusal.isPresent()) {
      return CompletableFuture.failedFuture(refusal.get());
    }
    return FormatRaise.due(rows, cluster.get())
        .filter(version -> leads)
        .map(version -> backUpAndRaise(version, rows))
        .orElseGet(() -> CompletableFuture.completedFuture(isReadable()));
  }

  /** Without the backup, readable rows stay as they are, and older ones do not open. */
  private CompletableFuture<Boolean> backUpAndRaise(int version, Snapshot rows) {
    return settings
        .restorePoints()
        .beforeUpgrade(rows)
        .handle((saved, failure) -> Optional.ofNullable(failure))
        .thenCompose(failure -> failure.map(this::unsaved).orElseGet(() -> raise(version, rows)));
  }

  private CompletableFuture<Boolean> unsaved(Throwable failure) {
    var cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return isReadable()
        ? CompletableFuture.completedFuture(true)
        : CompletableFuture.failedFuture(
            new StoreOpenException(
                Reason.INACCESSIBLE, "The store cannot be upgraded: " + cause.getMessage() + "."));
  }

  /** After a failure, the start repeats this step unless the rows are readable. */
  private CompletableFuture<Boolean> raise(int version, Snapshot rows) {
    return commit
        .apply(FormatRaise.to(version, rows))
        .handle(
            (outcome, failure) -> {
              if (outcome instanceof Outcome.Committed) {
                LOG.info("The store has format version {} from now on", version);
              } else {
                LOG.warn(
                    "Cannot raise the format version yet: {}",
                    String.valueOf(failure != null ? failure : outcome));
              }
              return isReadable();
            });
  }

  private Optional<StoreOpenException> lenientCluster() {
    return runningBelow(settings.formatVersion().version())
        .filter(member -> FormatVersion.of(applied.get()) < FormatVersion.VERSION)
        .filter(member -> LenientRows.in(applied.get()))
        .map(
            member ->
                refused(
                    member,
                    "the cluster has lenient filters, which no longer exist. At another member, "
                        + LenientRows.REMEDY));
  }

  private Optional<String> runningBelow(int version) {
    return peers.reports().values().stream()
        .filter(report -> report.getVersion() < version)
        .map(MemberReport::getMember)
        .findFirst();
  }

  private StoreOpenException refused(String older, String why) {
    return new StoreOpenException(
        Reason.OTHER_FORMAT,
        "Member %s cannot start beside %s, which runs an older release: %s."
            .formatted(settings.member(), older, why));
  }
}
