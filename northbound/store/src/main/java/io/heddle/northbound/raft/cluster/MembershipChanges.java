package io.heddle.northbound.raft.cluster;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.impl.DefaultRaftMember;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.LeaveRequest;
import io.atomix.protocols.raft.protocol.LeaveResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.protocol.RaftServerProtocol;
import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.runtime.BackgroundTasks;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Changes the members of the cluster, one at a time. */
public final class MembershipChanges {
  private final RaftContext raft;
  private final RaftServerProtocol protocol;
  private final StoreSettings settings;

  public MembershipChanges(RaftContext raft, RaftServerProtocol protocol, StoreSettings settings) {
    this.raft = raft;
    this.protocol = protocol;
    this.settings = settings;
  }

  /**
   * Has the other members remove this one. It has lost what it acknowledged as a voter, and must
   * not vote before it has the data again. Completes when the leader has removed the member or
   * reports that it is unknown; without a leader it waits.
   *
   * @param leader the last report of the leader
   */
  public CompletableFuture<Void> forget(String member, Supplier<Optional<MemberReport>> leader) {
    var current = leader.get();
    // The library never replies to a request to remove an unknown member.
    if (current.filter(report -> !report.getKnownList().contains(member)).isPresent()) {
      return CompletableFuture.completedFuture(null);
    }
    return current
        .map(report -> leave(member, report.getMember()))
        .orElse(CompletableFuture.completedFuture(false))
        .thenCompose(
            left ->
                left
                    ? CompletableFuture.completedFuture(null)
                    : later(settings.heartbeat(), () -> forget(member, leader)));
  }

  private CompletableFuture<Boolean> leave(String member, String leader) {
    var request = LeaveRequest.builder().withMember(passive(member)).build();
    return protocol
        .leave(MemberId.from(leader), request)
        .handle((response, error) -> error == null && ok(response));
  }

  private static boolean ok(LeaveResponse response) {
    return response.status() == RaftResponse.Status.OK;
  }

  /** Removes another member; for a member that takes part in Raft. */
  public CompletableFuture<Void> remove(String member) {
    var request = LeaveRequest.builder().withMember(passive(member)).build();
    var response = new CompletableFuture<LeaveResponse>();
    raft.getThreadContext()
        .execute(
            () ->
                BackgroundTasks.whenComplete(
                    raft.getRaftRole().onLeave(request),
                    (answer, error) -> {
                      if (error == null) {
                        response.complete(answer);
                      } else {
                        response.completeExceptionally(error);
                      }
                    }));
    return response.thenAccept(
        answer -> {
          if (!ok(answer)) {
            throw new CompletionException(
                new IllegalStateException(
                    "the leader cannot change the members now: "
                        + (answer.error() == null ? "try again" : answer.error())));
          }
        });
  }

  private static RaftMember passive(String member) {
    return new DefaultRaftMember(MemberId.from(member), RaftMember.Type.PASSIVE, Instant.now());
  }

  /**
   * Gives this member a vote. Repeats the request until the member has one, because the leader
   * refuses a change while another is in progress, or before it has committed anything.
   */
  public CompletableFuture<Void> promote(BooleanSupplier hasVote) {
    if (hasVote.getAsBoolean()) {
      return CompletableFuture.completedFuture(null);
    }
    return raft.getCluster()
        .getMember()
        .promote(RaftMember.Type.ACTIVE)
        .exceptionally(error -> null)
        .thenCompose(nothing -> later(settings.electionTimeout(), () -> promote(hasVote)));
  }

  private static CompletableFuture<Void> later(
      Duration pause, Supplier<CompletableFuture<Void>> step) {
    return CompletableFuture.completedFuture(null)
        .thenComposeAsync(
            nothing -> step.get(),
            CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS));
  }
}
