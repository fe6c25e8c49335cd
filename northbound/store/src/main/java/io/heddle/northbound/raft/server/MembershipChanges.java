package io.heddle.northbound.raft.server;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.impl.DefaultRaftMember;
import io.atomix.protocols.raft.protocol.JoinRequest;
import io.atomix.protocols.raft.protocol.JoinResponse;
import io.atomix.protocols.raft.protocol.LeaveRequest;
import io.atomix.protocols.raft.protocol.RaftServerProtocol;
import io.atomix.protocols.raft.protocol.ReconfigureRequest;
import io.atomix.protocols.raft.roles.RaftRole;
import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.northbound.raft.settings.StoreSettings;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Asks the leader for changes of the members. */
final class MembershipChanges {
  private final StoreSettings settings;
  private final LeaderRequests leader;

  MembershipChanges(StoreSettings settings, LeaderRequests leader) {
    this.settings = settings;
    this.leader = leader;
  }

  static RaftMember member(String name, RaftMember.Type type) {
    return new DefaultRaftMember(MemberId.from(name), type, Instant.EPOCH);
  }

  /**
   * Tries to join without a vote. A leader that lists this member removes it first, because it has
   * lost what it acknowledged.
   *
   * @param report the last report of the leader
   */
  CompletableFuture<Boolean> join(DurableRaftContext raft, MemberReport report) {
    var at = MemberId.from(report.getMember());
    var self = member(settings.member(), RaftMember.Type.PASSIVE);

    var left =
        report.getKnownList().contains(settings.member())
            ? raft.getProtocol()
                .leave(at, LeaveRequest.builder().withMember(self).build())
                .thenApply(Replies::isOk)
            : CompletableFuture.completedFuture(true);
    return left.thenCompose(
            gone ->
                gone
                    ? raft.getProtocol()
                        .join(at, JoinRequest.builder().withMember(self).build())
                        .thenApplyAsync(
                            reply -> admitted(raft, reply, report.getTerm()),
                            raft.getThreadContext())
                    : left)
        .exceptionally(failure -> false);
  }

  private boolean admitted(DurableRaftContext raft, JoinResponse reply, long term) {
    if (!Replies.isOk(reply)
        || Configurations.voters(reply.members()).contains(settings.member())) {
      return false;
    }
    // Leaders of earlier terms may still count this member as a voter.
    raft.setTerm(reply.term());
    raft.configurations().adopt(reply);
    raft.admit(Math.max(reply.term(), term));
    return true;
  }

  /**
   * Asks for a vote. The request must name the leader's list of members, so this reads it first.
   */
  CompletableFuture<?> promote() {
    var self = member(settings.member(), RaftMember.Type.ACTIVE);
    return leader
        .send(
            JoinRequest.builder().withMember(self).build(),
            RaftRole::onJoin,
            RaftServerProtocol::join)
        .thenCompose(
            reply ->
                reply
                    .filter(Replies::isOk)
                    .map(
                        list ->
                            leader.send(
                                new ReconfigureRequest(self, list.index(), list.term()),
                                RaftRole::onReconfigure,
                                RaftServerProtocol::reconfigure))
                    .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
  }

  /** Removes another member, also across an election. */
  CompletableFuture<Void> remove(String name) {
    var request = LeaveRequest.builder().withMember(member(name, RaftMember.Type.PASSIVE)).build();
    return leader
        .repeat(
            settings.commitTimeout(),
            () ->
                leader
                    .send(request, RaftRole::onLeave, RaftServerProtocol::leave)
                    .thenApply(reply -> reply.filter(Replies::isOk)))
        .thenRun(() -> {});
  }
}
