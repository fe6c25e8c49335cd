package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.impl.RaftContext;
import io.heddle.runtime.BackgroundTasks;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides when a leader may answer a read. It must have committed an entry of its own term, so that
 * it knows what is committed, and must have applied all entries that were committed when the read
 * came. A majority must also confirm that it still leads. The library would count any reply for
 * that, even a refusal, and by the wall clock.
 *
 * @see <a href="https://github.com/ongardie/dissertation">Ongaro: Consensus, section 6.4</a>
 */
final class ReadIndex {
  private final RaftContext raft;
  private final RaftRequestGuard messages;
  private final List<CompletableFuture<Void>> asked = new ArrayList<>();
  private final TreeMap<Long, List<CompletableFuture<Void>>> waiting = new TreeMap<>();
  private volatile boolean read;
  private long committedIn;
  private long firstCommitted;

  ReadIndex(RaftContext raft, RaftRequestGuard messages) {
    this.messages = messages;
    this.raft = raft;
  }

  /** Whether this leader has applied an entry of its own term. Runs on Raft's thread. */
  boolean isReady() {
    return committedIn == raft.getTerm() && raft.getLastApplied() >= firstCommitted;
  }

  /**
   * Completes when all that is committed now is applied, or this member no longer leads. Runs on
   * Raft's thread.
   */
  CompletableFuture<Void> await() {
    var current = new CompletableFuture<Void>();
    read = true;
    asked.add(current);
    update();
    return current;
  }

  /** Completes with whether this leader may answer a read that comes now. Runs on Raft's thread. */
  CompletableFuture<Boolean> confirm() {
    long term = raft.getTerm();
    return await()
        .thenCompose(
            nothing ->
                raft.getRole() == RaftServer.Role.LEADER && raft.getTerm() == term
                    ? askVoters(term)
                    : CompletableFuture.completedFuture(false));
  }

  private CompletableFuture<Boolean> askVoters(long term) {
    var voters = raft.getCluster().getActiveMemberStates();
    var missing = new AtomicInteger(raft.getCluster().getQuorum() - 1);
    var spare = new AtomicInteger(voters.size() - missing.get());
    var confirmed = new CompletableFuture<Boolean>();
    if (voters.isEmpty()) {
      confirmed.complete(true);
    }
    var request = Replies.heartbeat(term, raft.getCluster().getMember().memberId());
    for (var voter : voters) {
      BackgroundTasks.whenComplete(
          messages.heartbeat(voter.getMember().memberId(), request),
          (reply, failure) -> {
            boolean follows = failure == null && Replies.isOk(reply) && reply.term() == term;
            if (follows ? missing.decrementAndGet() == 0 : spare.decrementAndGet() < 0) {
              confirmed.complete(follows);
            }
          });
    }
    return confirmed;
  }

  /** The commit index was set. Runs on Raft's thread. */
  void committed() {
    if (raft.getRole() == RaftServer.Role.LEADER && committedIn != raft.getTerm()) {
      committedIn = raft.getTerm();
      firstCommitted = raft.getCommitIndex();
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
