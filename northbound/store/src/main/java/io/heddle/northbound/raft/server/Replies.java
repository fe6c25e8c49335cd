package io.heddle.northbound.raft.server;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;

/** Replies of Raft's protocol. */
final class Replies {
  private Replies() {}

  static boolean isOk(RaftResponse reply) {
    return reply.status() == RaftResponse.Status.OK;
  }

  /** A refusal after which the sender may try again. */
  static <R extends RaftResponse> CompletableFuture<R> refusal(RaftResponse.Builder<?, R> reply) {
    return CompletableFuture.completedFuture(
        reply.withStatus(RaftResponse.Status.ERROR).withError(RaftError.Type.UNAVAILABLE).build());
  }

  static AppendResponse appended(long term, boolean succeeded, long lastEntry) {
    return new AppendResponse(RaftResponse.Status.OK, null, term, succeeded, lastEntry);
  }

  /** A request that only asserts the leader of a term. Every log matches it. */
  static AppendRequest heartbeat(long term, MemberId leader) {
    // The library's serializer knows this empty list, but not others.
    return new AppendRequest(term, leader.id(), 0, 0, Collections.emptyList(), 0);
  }
}
