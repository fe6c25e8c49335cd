package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.JoinRequest;
import io.atomix.protocols.raft.protocol.RaftResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Snapshots from the leader (Raft paper, section 7). The library's snapshots lack the list of
 * members, so this member asks the leader for it first.
 */
final class InstallRules {
  private record Transfer(long term, long snapshot) {}

  private final DurableRaftContext raft;
  private Transfer prepared = new Transfer(0, 0);

  InstallRules(DurableRaftContext raft) {
    this.raft = raft;
  }

  /** Handles a piece from the current leader. */
  CompletableFuture<InstallResponse> onInstall(InstallRequest request) {
    raft.hear(request.leader());
    if (request.snapshotIndex() <= raft.lastCommitted()) {
      return CompletableFuture.completedFuture(new InstallResponse(RaftResponse.Status.OK, null));
    }
    if (!prepared.equals(transfer(request))) {
      return prepare(request);
    }
    var reply = raft.storing(() -> raft.libraryRole().onInstall(request));
    if (raft.lastSaved() == request.snapshotIndex()) {
      var unused = raft.loadSnapshot();
    }
    return reply;
  }

  private static Transfer transfer(InstallRequest request) {
    return new Transfer(request.term(), request.snapshotIndex());
  }

  /** A request to join as a voter changes nothing, and its reply has the committed members. */
  private CompletableFuture<InstallResponse> prepare(InstallRequest request) {
    var self = MembershipChanges.member(raft.self(), RaftMember.Type.ACTIVE);
    return raft.getProtocol()
        .join(request.leader(), JoinRequest.builder().withMember(self).build())
        .thenCompose(
            members ->
                raft.handle(
                    () -> {
                      if (!raft.takesPart()
                          || request.term() != raft.getTerm()
                          || !Replies.isOk(members)) {
                        return Replies.refusal(InstallResponse.builder());
                      }

                      raft.configurations().adopt(members);
                      discardPieces(request);
                      prepared = transfer(request);
                      return onInstall(request);
                    }));
  }

  /**
   * Two leaders' snapshots of one entry may have different bytes, but the library would join their
   * pieces. It discards its pieces when it gets one of another entry.
   */
  private void discardPieces(InstallRequest request) {
    var unused =
        raft.libraryRole()
            .onInstall(
                new InstallRequest(
                    request.term(), request.leader(), Long.MAX_VALUE, 0, 0, 1, new byte[0], false));
  }
}
