package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.heddle.northbound.raft.log.DurableLog;
import java.util.concurrent.CompletableFuture;

/**
 * Entries from the leader that the library cannot place (Raft paper, sections 5.3 and 7).
 *
 * <p>The term of the entry before a log's first one is unknown. For a request without that term,
 * the library would accept any gap, and empty the log each time. Here the first entries of such a
 * request are compared instead. The library gets the rest.
 */
final class AppendRules {
  private final DurableRaftContext raft;
  private final DurableLog log;

  AppendRules(DurableRaftContext raft) {
    this.raft = raft;
    this.log = raft.getLog();
  }

  /** Handles a request of the current leader. */
  CompletableFuture<AppendResponse> onAppend(AppendRequest request) {
    if (replacesCommitted(request)) {
      raft.diverge(
          "the leader " + request.leader() + " would replace entries that this member has applied");
      return Replies.refusal(AppendResponse.builder());
    }
    var rest = request;
    while (!isComparable(rest) && !rest.entries().isEmpty() && placeFirst(rest)) {
      rest = withoutFirst(rest);
    }
    if (isComparable(rest)) {
      return raft.libraryRole().onAppend(rest);
    }
    raft.hear(request.leader());
    long previous = rest.prevLogIndex();
    boolean has = previous <= raft.lastCommitted();
    return CompletableFuture.completedFuture(
        Replies.appended(
            raft.getTerm(), has, has ? previous : Math.min(previous, log.lastIndex())));
  }

  /** Never true while Raft works and disks keep what they have flushed. */
  private boolean replacesCommitted(AppendRequest request) {
    long index = request.prevLogIndex();
    for (var entry : request.entries()) {
      if (++index > raft.getCommitIndex()) {
        break;
      }
      if (log.entry(index).filter(own -> own.entry().term() != entry.term()).isPresent()) {
        return true;
      }
    }
    return false;
  }

  private boolean isComparable(AppendRequest request) {
    return request.prevLogTerm() != 0 && request.prevLogIndex() >= log.firstIndex();
  }

  /** Returns false if entries before the first one are missing, which only a snapshot can bring. */
  private boolean placeFirst(AppendRequest request) {
    long previous = request.prevLogIndex();
    var entry = request.entries().get(0);
    if (previous + 1 < log.firstIndex() || holds(previous + 1, entry)) {
      return true;
    }
    if (previous <= raft.getCommitIndex()) {
      log.writer().truncate(previous);
    } else if (previous <= raft.lastSaved()) {
      log.writer().reset(previous + 1);
    } else {
      return false;
    }
    log.writer().append(entry);
    return true;
  }

  private boolean holds(long index, RaftLogEntry entry) {
    return log.entry(index).filter(own -> own.entry().term() == entry.term()).isPresent();
  }

  private static AppendRequest withoutFirst(AppendRequest request) {
    var entries = request.entries();
    return new AppendRequest(
        request.term(),
        request.leader().id(),
        request.prevLogIndex() + 1,
        entries.get(0).term(),
        entries.subList(1, entries.size()),
        request.commitIndex());
  }
}
