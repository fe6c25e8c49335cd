package io.heddle.northbound.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.apply.Restoration;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitHistoryTest {
  private final MemoryStore store = new MemoryStore();

  private void commit(int times, String text) {
    for (int i = 0; i < times; i++) {
      store
          .commit(
              Edit.transaction(
                  Edit.put(
                      LogicalSwitch.newBuilder()
                          .setName("s1")
                          .putExternalIds("text", text)
                          .putExternalIds("at", Long.toString(store.snapshot().revision()))
                          .build())))
          .join();
    }
  }

  private static List<Long> revisions(CommitHistory history, long from) {
    var revisions = new ArrayList<Long>();
    for (var next = history.after(from);
        next.isPresent();
        next = history.after(next.get().revision())) {
      revisions.add(next.get().revision());
    }
    return revisions;
  }

  @Test
  void historyStartsAtTheStoresRevision() {
    commit(2, "");
    try (var history = new CommitHistory(store, 10)) {
      assertEquals(3, history.newest());
      assertTrue(history.reaches(3));
      assertFalse(history.reaches(2));
      assertEquals(List.of(), revisions(history, 3));
      assertEquals(List.of(), revisions(history, 2));
      commit(2, "");
      assertEquals(List.of(4L, 5L), revisions(history, 3));
      assertFalse(history.reaches(2));
    }
  }

  /** A member that installs a snapshot skips revisions, which a reader may know from another. */
  @Test
  void theChangesOfAJumpAreNotThoseOfItsLastRevision() throws Exception {
    try (var history = new CommitHistory(store, 10)) {
      commit(1, "");
      var backup = new ByteArrayOutputStream();
      SnapshotFile.write(store.snapshot().at(19), backup);
      commit(1, "later");
      store.commit(Restoration.of(backup.toByteArray())).join();
      assertEquals(20, history.newest());
      assertFalse(history.reaches(19));
      commit(1, "");
      assertEquals(List.of(21L), revisions(history, 20));
    }
  }

  @Test
  void theOldestCommitsAreForgottenFirst() {
    try (var history = new CommitHistory(store, 4)) {
      commit(8, "");
      assertEquals(9, history.newest());
      assertTrue(history.reaches(5));
      assertFalse(history.reaches(4));
      assertEquals(List.of(6L, 7L, 8L, 9L), revisions(history, 5));
      assertEquals(List.of(), revisions(history, 4));
    }
  }

  @Test
  void largeCommitsAreForgottenEarlier() {
    // Each commit contains a row of about 200 bytes before and after the change, plus 200 of
    // overhead.
    try (var history = new CommitHistory(store, 1_000, 2_000)) {
      commit(50, "x".repeat(180));
      var remembered = 0;
      while (history.reaches(history.newest() - remembered - 1)) {
        remembered++;
      }
      assertTrue(remembered >= 2 && remembered <= 4, "remembers " + remembered);
      commit(50, "");
      assertTrue(history.reaches(history.newest() - 5));
    }
    try (var history = new CommitHistory(store, 1_000, 1)) {
      commit(3, "");
      assertEquals(List.of(history.newest()), revisions(history, history.newest() - 1));
    }
  }

  @Test
  void listenersAreNotifiedUntilTheyAreClosed() {
    try (var history = new CommitHistory(store, 10)) {
      var seen = new ArrayList<Long>();
      try (var listening = history.listen(() -> seen.add(history.newest()))) {
        commit(2, "");
        assertEquals(List.of(2L, 3L), seen, listening.toString());
      }
      commit(1, "");
      assertEquals(List.of(2L, 3L), seen);
    }
  }
}
