package io.heddle.northbound.raft;

import io.heddle.northbound.raft.cluster.MemberLinks;
import io.heddle.northbound.raft.server.RaftAdmission;
import io.heddle.northbound.raft.server.RaftNode;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The steps from a data folder to a member that is current: apply the own log, be admitted, join,
 * catch up, get a vote, and have a current format version. They may take any time while they make
 * progress. All run on {@link MemberLinks#thread}.
 */
final class StoreStart {
  private static final Duration RETRY = Duration.ofMillis(100);

  private final StoreSettings settings;
  private final RaftAdmission admission;
  private final RaftNode node;
  private final MemberLinks peers;
  private final StoreUpgrade upgrade;
  private final Loop thread;
  private final OpenFailures failures;
  private final CompletableFuture<Void> opened = new CompletableFuture<>();

  /** When the member had applied its own log; empty before, and if it had none. */
  private volatile OptionalLong replayedAt = OptionalLong.empty();

  private long progress;
  private long progressAt;

  StoreStart(
      StoreSettings settings,
      RaftAdmission admission,
      RaftNode node,
      MemberLinks peers,
      StoreUpgrade upgrade) {
    this.upgrade = upgrade;
    this.settings = settings;
    this.admission = admission;
    this.node = node;
    this.peers = peers;
    this.thread = peers.thread();
    this.failures = new OpenFailures(settings);
  }

  /**
   * Completes when the member is current, or may serve stale rows. In the second case the steps
   * continue.
   *
   * @param applied the last entry that the replica includes
   */
  CompletableFuture<Void> run(long applied) {
    boolean hasData = admission.isFounded();
    progressAt = peers.scheduler().nanos();
    var watch = thread.every(settings.heartbeat(), this::watch);
    BackgroundTasks.whenComplete(opened, (nothing, failure) -> watch.cancel());
    var steps = peers.messaging().start().thenRun(node::start);
    if (hasData) {
      steps =
          then(steps, () -> node.open(applied, false))
              .thenRun(() -> replayedAt = OptionalLong.of(peers.scheduler().nanos()));
    }
    steps = until(steps, this::admit);
    if (!hasData) {
      steps = then(steps, () -> node.open(0, !admission.isFounded()));
    }
    steps =
        until(
                steps,
                () -> admission.isFounded() ? CompletableFuture.completedFuture(true) : node.join())
            .thenRunAsync(node::takePart, thread);
    steps = until(steps, this::catchUp).thenRunAsync(admission::joined, thread);
    steps = until(steps, node::promote);
    // Heartbeats may lag behind Raft, and commits are refused without a live majority.
    steps =
        until(
            steps,
            () ->
                CompletableFuture.completedFuture(
                    node.members().actual().majority() && node.failure().isEmpty()));
    steps = until(steps, () -> upgrade.raise(node.members().actual().leads()));
    BackgroundTasks.whenComplete(steps, (nothing, failure) -> ended(failure), thread);
    return opened;
  }

  private CompletableFuture<Boolean> admit() {
    return upgrade
        .refusal()
        .map(CompletableFuture::<Boolean>failedFuture)
        .orElseGet(
            () -> CompletableFuture.completedFuture(admission.advance(node.members().voters())));
  }

  private CompletableFuture<Boolean> catchUp() {
    if (!node.mustJoinAgain()) {
      return node.catchUp();
    }
    return node.join()
        .thenApplyAsync(
            admitted -> {
              if (admitted) {
                node.takePart();
              }
              return false;
            },
            thread);
  }

  private void ended(Throwable failure) {
    if (failure == null) {
      node.members().setCurrent(true);
      opened.complete(null);
    } else {
      fail(failure);
    }
  }

  private void fail(Throwable failure) {
    var explained = failures.of(failure);
    if (!opened.completeExceptionally(explained)) {
      node.refuse(explained.getMessage());
    }
  }

  private void watch() {
    long now = peers.scheduler().nanos();
    if (node.progress() != progress || node.isRestoring()) {
      progress = node.progress();
      progressAt = now;
    }
    boolean mayBeStale = settings.staleAfter().isPresent() && admission.isFounded();
    var refusal = upgrade.refusal();
    if (refusal.isPresent()) {
      fail(refusal.get());
      return;
    }
    // A diverged member stays up, so that operators can ask it.
    if (node.damage().isPresent() && !(mayBeStale && node.hasDiverged())) {
      fail(new StoreOpenException(StoreOpenException.Reason.DAMAGED, node.damage().get()));
    } else if (mayBeStale && upgrade.isReadable() && hasFoundNoLeader(now)) {
      node.members().update();
      opened.complete(null);
    } else if (node.failure().isPresent() && !mayBeStale) {
      fail(new IOException(node.failure().get()));
    } else if (now - progressAt > settings.openTimeout().toNanos()) {
      fail(failures.timeout(admission.waitsFor()));
    }
  }

  /** Live members may not be a majority either: those with empty folders have no vote. */
  private boolean hasFoundNoLeader(long now) {
    var view = node.members().actual();
    return replayedAt.isPresent()
        && view.leader().isEmpty()
        && view.members().size() > 1
        && now - replayedAt.getAsLong() > settings.staleAfter().orElseThrow().toNanos();
  }

  private CompletableFuture<Void> then(
      CompletableFuture<Void> before, Supplier<CompletableFuture<Void>> step) {
    return before.thenComposeAsync(
        nothing -> opened.isCompletedExceptionally() ? opened : step.get(), thread);
  }

  /** Adds a step that is tried until it succeeds. */
  private CompletableFuture<Void> until(
      CompletableFuture<Void> before, Supplier<CompletableFuture<Boolean>> attempt) {
    return then(
        before,
        () -> {
          var done = new CompletableFuture<Void>();
          repeat(attempt, done);
          return done;
        });
  }

  private void repeat(Supplier<CompletableFuture<Boolean>> attempt, CompletableFuture<Void> done) {
    BackgroundTasks.whenComplete(
        CompletableFuture.completedFuture(null).thenComposeAsync(nothing -> attempt.get(), thread),
        (succeeded, failure) -> {
          if (failure != null) {
            done.completeExceptionally(failure);
          } else if (succeeded) {
            done.complete(null);
          } else if (!opened.isCompletedExceptionally()) {
            thread.after(RETRY, () -> repeat(attempt, done));
          }
        });
  }
}
