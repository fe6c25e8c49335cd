package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.impl.RaftContext;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Decides when a leader may answer a read. It must have committed an entry of its own term, so that
 * it knows what is committed, and must have applied all entries that were committed when the read
 * came.
 *
 * @see <a href="https://github.com/ongardie/dissertation">Ongaro: Consensus, section 6.4</a>
 */
final class ReadIndex {
  private final RaftContext raft;
  private final List<CompletableFuture<Void>> asked = new ArrayList<>();
  private final TreeMap<Long, List<CompletableFuture<Void>>> waiting = new TreeMap<>();
  private volatile boolean read;
  private long committedIn;

  ReadIndex(RaftContext raft) {
    this.raft = raft;
  }

  /** Completes when the read may be answered; at once if this member does not lead. */
  CompletableFuture<Void> await() {
    var current = new CompletableFuture<Void>();
    read = true;
    raft.getThreadContext()
        .execute(
            () -> {
              asked.add(current);
              update();
            });
    return current;
  }

  /** The commit index was set. Runs on Raft's thread. */
  void committed() {
    if (raft.getRole() == RaftServer.Role.LEADER && committedIn != raft.getTerm()) {
      committedIn = raft.getTerm();
      update();
    }
  }

  /** Entries were applied. Runs on any thread. */
  void applied() {
    if (read) {
      raft.getThreadContext().execute(this::update);
    }
  }

  /**
   * Completes the reads that may be answered. Runs on Raft's thread, also after a change of role.
   */
  void update() {
    boolean leads = raft.getRole() == RaftServer.Role.LEADER;
    if (!leads || committedIn == raft.getTerm()) {
      waiting.computeIfAbsent(raft.getCommitIndex(), i -> new ArrayList<>()).addAll(asked);
      asked.clear();
    }
    var ready = leads ? waiting.headMap(raft.getLastApplied(), true) : waiting;
    var done = ready.values().stream().flatMap(List::stream).toList();
    ready.clear();
    read = !asked.isEmpty() || !waiting.isEmpty();
    done.forEach(current -> current.complete(null));
  }
}
