package io.heddle.northbound.raft;

import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Rollbacks;
import io.heddle.model.TestRows;
import io.heddle.model.change.PastChanges;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.Checkpoint;
import io.heddle.northbound.writer.OverdueCommits;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.HistoryEntry;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Receipt;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The history and unconfirmed commits outlast restarts and compaction. */
class ReplicatedHistoryTest {
  @TempDir Path data;

  static Receipt commit(RaftStore store, Transaction transaction) {
    var outcome = store.commit(transaction).join();
    return assertInstanceOf(Outcome.Committed.class, outcome, outcome::toString).receipt();
  }

  static Transaction put(String name, String value) {
    return Edit.transaction(
        Edit.put(TestRows.sw(name).toBuilder().putExternalIds("v", value).build()));
  }

  /** Its deadline has passed, because it was received in 1970. */
  static Transaction overdue(String name) {
    return put(name, "new").toBuilder().setConfirmWithinSeconds(1).build();
  }

  static boolean has(RaftStore store, String name) {
    return !store.snapshot().index(LogicalSwitch.class, "name", name).isEmpty();
  }

  static List<HistoryEntry> history(RaftStore store) {
    return new PastChanges(store.snapshot()).list(0, 100);
  }

  private Path find(String name) throws IOException {
    try (var files = Files.walk(data)) {
      return files.filter(file -> file.endsWith(name)).findFirst().orElseThrow();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void historyComesFromTheCheckpointOrFromTheSnapshot(boolean withCheckpoint) throws Exception {
    var settings =
        PatientSettings.alone(data).withSegmentBytes(StoreSettings.SMALLEST_SEGMENT_BYTES);
    List<HistoryEntry> before;
    long first;
    try (var store = RaftStore.open(settings)) {
      first = commit(store, put("blue", "")).getRevision();
      var start = find(StoreSettings.GROUP + "-1.log");
      // Facts that fill the first files of the log.
      for (int i = 0; i < 30; i++) {
        commit(
            store, put("filler", i + "x".repeat(500_000)).toBuilder().setObservation(true).build());
      }
      while (Files.exists(start)) {
        var compacted = store.compact();
        do {
          commit(
              store,
              put("filler", "" + System.nanoTime()).toBuilder().setObservation(true).build());
          Thread.sleep(20);
        } while (!compacted.isDone());
      }
      commit(store, put("green", ""));
      before = history(store);
    }
    if (!withCheckpoint) {
      Files.delete(find(Checkpoint.FILE));
    }
    try (var store = RaftStore.open(settings)) {
      assertEquals(2, before.size());
      assertEquals(before, history(store));
      commit(store, Rollbacks.of(first));
      assertFalse(has(store, "blue"));
    }
  }

  @Test
  void conflictDelaysTheRollbackAndIsAProblem() throws Exception {
    var problems = new Problems();
    try (var store = RaftStore.open(PatientSettings.alone(data))) {
      commit(store, overdue("blue"));
      long later = commit(store, put("blue", "newer")).getRevision();
      try (var timer =
          new OverdueCommits(store, store.membership(), problems, Scheduler.system())) {
        eventually("the problem", () -> !problems.list().isEmpty());
        var message = problems.list().get(0).message();
        assertTrue(
            message.contains("the later revision " + later + " changed LogicalSwitch blue"),
            message);
        commit(store, Rollbacks.of(later));
        eventually("the rollback", () -> !has(store, "blue") && problems.list().isEmpty());
      }
    }
  }
}
