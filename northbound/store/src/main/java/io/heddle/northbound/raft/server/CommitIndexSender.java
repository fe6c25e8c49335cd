package io.heddle.northbound.raft.server;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.AppendRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * Sends the commit index to followers without waiting for the next entry. The library sends it with
 * the next entry or heartbeat; until then, followers would not apply the last change. Everything
 * runs on Raft's thread.
 */
final class CommitIndexSender {
  /**
   * Delay of the message. In a series of commits, the next entry comes first and carries the index.
   * The hosts of followers get a single change that much later.
   */
  private static final Duration SOON = Duration.ofMillis(2);

  private final RaftContext raft;

  /** The highest commit index that each follower learns from the requests sent to it. */
  private final Map<MemberId, Long> lastSent = new HashMap<>();

  private boolean scheduled;

  CommitIndexSender(RaftContext raft) {
    this.raft = raft;
  }

  /** Notes how much the follower will know to be committed after this request. */
  void sent(MemberId member, AppendRequest request) {
    long last = request.prevLogIndex() + request.entries().size();
    lastSent.put(member, Math.min(last, request.commitIndex()));
  }

  /** The commit index of this member, the leader, was set. */
  void committed() {
    if (!scheduled) {
      scheduled = true;
      raft.getThreadContext()
          .schedule(
              SOON,
              () -> {
                scheduled = false;
                send();
              });
    }
  }

  /**
   * Sends the commit index to followers that have the committed entries, and retries soon for those
   * that are about to have them.
   */
  void send() {
    if (!raft.isLeader()) {
      return;
    }
    long committed = raft.getCommitIndex();
    for (var member : raft.getCluster().getRemoteMemberStates()) {
      var id = member.getMember().memberId();
      if (lastSent.getOrDefault(id, 0L) >= committed) {
        continue;
      }
      if (member.getMatchIndex() >= committed) {
        var request = request(committed);
        sent(id, request);
        var unused = raft.getProtocol().append(id, request);
      } else if (member.getFailureCount() == 0) {
        committed();
      }
    }
  }

  /**
   * A leader commits only entries of its own term; earlier entries commit with them. So the last
   * committed entry is of the current term.
   */
  private AppendRequest request(long committed) {
    return AppendRequest.builder()
        .withTerm(raft.getTerm())
        .withLeader(raft.getCluster().getMember().memberId())
        .withPrevLogIndex(committed)
        .withPrevLogTerm(raft.getTerm())
        // The library's serializer knows this empty list, but not others.
        .withEntries(Collections.emptyList())
        .withCommitIndex(committed)
        .build();
  }
}
