package io.heddle.feature.bfd;

import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.Bfd;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the states of sessions to rows that have another status, one commit at a time. Failed
 * writes are repeated.
 */
final class StatusWriter {
  private static final Logger LOG = LoggerFactory.getLogger(StatusWriter.class);

  /** Interval between checks of states that may have to be written later. */
  static final Duration AGAIN = Duration.ofMillis(100);

  private static final int EDITS_PER_COMMIT = 256;

  /**
   * The state of a session.
   *
   * @param due whether to write it now
   */
  record Verdict(BfdState state, boolean due) {}

  private final Store store;

  // Guarded by this.
  private final Set<UUID> marked = new HashSet<>();
  private final Map<UUID, BfdState> idle = new HashMap<>();
  private boolean writing;

  StatusWriter(Store store) {
    this.store = store;
  }

  /** Marks a row that has no session, and sets the state to write. */
  synchronized void markIdle(UUID uuid, BfdState state) {
    idle.put(uuid, state);
    marked.add(uuid);
  }

  /** Marks a row whose session knows the state to write. */
  synchronized void mark(UUID uuid) {
    idle.remove(uuid);
    marked.add(uuid);
  }

  /** Removes a row that is gone or belongs to another member. */
  synchronized void remove(UUID uuid) {
    idle.remove(uuid);
    marked.remove(uuid);
  }

  /** Whether there may be something to write. */
  synchronized boolean pending() {
    return !marked.isEmpty();
  }

  /**
   * Writes the states that are due.
   *
   * @param sessions returns the state of a session, by its row and the status there; empty if this
   *     member does not keep the session
   * @param replaced receives each row to write, with its previous status
   */
  void write(
      BiFunction<UUID, String, Optional<Verdict>> sessions, BiConsumer<UUID, String> replaced) {
    var edits = new ArrayList<Operation>();
    var snapshot = store.snapshot();
    for (var uuid : take()) {
      var status = snapshot.get(Bfd.class, uuid).map(Bfd::getStatus);
      var verdict =
          status.flatMap(written -> markIdle(uuid).or(() -> sessions.apply(uuid, written)));
      if (verdict.filter(v -> !v.state().status().equals(status.get())).isEmpty()) {
        unmark(uuid);
      } else if (verdict.get().due() && edits.size() < EDITS_PER_COMMIT) {
        var row = Bfd.newBuilder().setStatus(verdict.get().state().status()).build();
        edits.add(Edit.update(uuid, row, "status"));
        replaced.accept(uuid, status.get());
      }
    }
    if (!edits.isEmpty()) {
      commit(edits);
    }
  }

  /** The marked rows; none while a commit is under way. */
  private synchronized List<UUID> take() {
    return writing ? List.of() : List.copyOf(marked);
  }

  private synchronized Optional<Verdict> markIdle(UUID uuid) {
    return Optional.ofNullable(idle.get(uuid)).map(state -> new Verdict(state, true));
  }

  private synchronized void unmark(UUID uuid) {
    marked.remove(uuid);
  }

  private void commit(List<Operation> edits) {
    synchronized (this) {
      writing = true;
    }
    BackgroundTasks.whenComplete(
        store.commit(Edit.observation(edits)), (outcome, fault) -> written(outcome));
  }

  /** Rows stay marked until the next check finds them up to date. */
  private synchronized void written(Outcome outcome) {
    writing = false;
    if (outcome instanceof Outcome.Refused refused) {
      // Some rows are gone. The others are still marked.
      LOG.warn("statuses were not written: {}", refused);
    }
  }
}
