package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.protocol.JoinRequest;
import io.atomix.protocols.raft.protocol.JoinResponse;
import io.atomix.protocols.raft.protocol.LeaveRequest;
import io.atomix.protocols.raft.protocol.LeaveResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.protocol.ReconfigureRequest;
import io.atomix.protocols.raft.protocol.ReconfigureResponse;
import java.util.concurrent.CompletableFuture;

/** The leader's rules for changes of the members (Ongaro, chapter 4). */
final class MembershipRules {
  private final DurableRaftContext raft;
  private final JoinSnapshot snapshot;

  MembershipRules(DurableRaftContext raft) {
    this.raft = raft;
    this.snapshot = new JoinSnapshot(raft);
  }

  /**
   * A member gets the committed list. A stranger may join only without a vote, and from a snapshot.
   */
  CompletableFuture<JoinResponse> onJoin(JoinRequest request) {
    var committed = raft.configurations().committed().orElseThrow();
    if (committed.members().contains(request.member())) {
      return CompletableFuture.completedFuture(
          new JoinResponse(
              RaftResponse.Status.OK,
              null,
              committed.index(),
              committed.term(),
              committed.time(),
              committed.members()));
    }
    if (request.member().getType() != RaftMember.Type.PASSIVE
        || !mayChange()
        || !raft.readIndex().isReady()
        || !snapshot.isReady()) {
      return Replies.refusal(JoinResponse.builder());
    }
    return raft.uninterrupted(() -> raft.libraryRole().onJoin(request))
        .thenComposeAsync(
            reply -> snapshot.publish().thenApply(nothing -> reply), raft.getThreadContext());
  }

  /**
   * A stored list of release 0.3.0 may have a later term than its entry, so only its index counts.
   */
  CompletableFuture<ReconfigureResponse> onReconfigure(ReconfigureRequest request) {
    long term = raft.getCluster().getConfiguration().term();
    return mayChange()
        ? raft.uninterrupted(
            () ->
                raft.libraryRole()
                    .onReconfigure(new ReconfigureRequest(request.member(), request.index(), term)))
        : Replies.refusal(ReconfigureResponse.builder());
  }

  /** A leader never removes itself, because the library would still count its vote. */
  CompletableFuture<LeaveResponse> onLeave(LeaveRequest request) {
    if (!mayChange() || request.member().memberId().id().equals(raft.self())) {
      return Replies.refusal(LeaveResponse.builder());
    }
    var list = raft.getCluster().getConfiguration();
    if (list.members().contains(request.member())) {
      return raft.uninterrupted(() -> raft.libraryRole().onLeave(request));
    }
    return raft.readIndex()
        .confirm()
        .thenCompose(
            leads ->
                leads
                    ? CompletableFuture.completedFuture(
                        new LeaveResponse(
                            RaftResponse.Status.OK,
                            null,
                            list.index(),
                            list.term(),
                            list.time(),
                            list.members()))
                    : Replies.refusal(LeaveResponse.builder()));
  }

  /**
   * One change at a time. The library notes a change too late for a request that follows at once.
   */
  private boolean mayChange() {
    return !raft.configurations().isChanging();
  }
}
