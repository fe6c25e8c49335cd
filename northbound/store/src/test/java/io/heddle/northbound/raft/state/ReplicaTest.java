package io.heddle.northbound.raft.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.RaftStoreTest;
import io.heddle.v1.LogicalSwitch;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaTest {
  @TempDir Path folder;

  private static byte[] batch(String name) {
    var transaction = RaftStoreTest.put(name).toByteArray();
    return new Batch(UUID.randomUUID(), 1, List.of(transaction)).encode();
  }

  private static Replica replica(Checkpoints checkpoints) {
    return new Replica(
        TestCheckpoints.NEW_STORE,
        checkpoints,
        (batch, from) -> Optional.empty(),
        (batch, outcomes) -> {});
  }

  private static Replica.Saved saved(Replica replica) throws IOException {
    var state = replica.save();
    var bytes = new ByteArrayOutputStream();
    state.writeState(new DataOutputStream(bytes));
    return new Replica.Saved(state.index(), new ByteArrayInputStream(bytes.toByteArray()));
  }

  /** A start must not take a long snapshot for a standstill. */
  @Test
  void restoresFromTheFirstByteUntilListenersHaveTheRows() throws IOException {
    try (var checkpoints = TestCheckpoints.in(folder)) {
      var ahead = replica(checkpoints);
      ahead.apply(1, batch("one"));
      var behind = replica(checkpoints);
      var seen = new HashSet<String>();
      behind.subscribe((after, changes) -> seen.add("published " + behind.isRestoring()));
      var bytes =
          new ByteArrayInputStream(saved(ahead).bytes().readAllBytes()) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
              seen.add("read " + behind.isRestoring());
              return super.read(into, offset, length);
            }
          };
      behind.restore(new Replica.Saved(1, bytes));
      assertEquals(Set.of("read true", "published true"), seen);
      assertFalse(behind.isRestoring());
    }
  }

  @Test
  void aBatchIsPublishedOnlyAfterAllItsTransactionsAreExecuted() {
    try (var checkpoints = TestCheckpoints.in(folder)) {
      var replica = replica(checkpoints);
      var revisions = new ArrayList<Long>();
      replica.subscribe((after, changes) -> revisions.add(after.revision()));
      replica.apply(1, switches("a", "b", "c").encode());
      assertEquals(List.of(2L, 3L, 4L), revisions);

      var truncatedDelta = new byte[] {10, 100};
      var damaged = switches("d", "e").withEffects(4, List.of(Batch.NO_EFFECT, truncatedDelta));
      assertThrows(IllegalStateException.class, () -> replica.apply(2, damaged.encode()));
      assertEquals(List.of(2L, 3L, 4L), revisions);
    }
  }

  private static Batch switches(String... names) {
    var puts =
        Stream.of(names)
            .map(name -> Edit.put(LogicalSwitch.newBuilder().setName(name).build()))
            .map(put -> Edit.transaction(put).toByteArray());
    return new Batch(UUID.randomUUID(), 1, puts.toList());
  }

  /** Clients of this member may wait for a revision that another member has returned. */
  @Test
  void listenersReceiveASnapshotWithEqualRows() throws IOException {
    try (var checkpoints = TestCheckpoints.in(folder)) {
      var ahead = replica(checkpoints);
      ahead.apply(1, batch("one"));
      var delete = Edit.transaction(Edit.delete(LogicalSwitch.class, "one")).toByteArray();
      ahead.apply(2, new Batch(UUID.randomUUID(), 1, List.of(delete)).encode());
      var behind = replica(checkpoints);
      var revisions = new ArrayList<Long>();
      behind.subscribe(
          (after, changes) -> {
            assertEquals(List.of(), changes);
            revisions.add(after.revision());
          });
      behind.restore(saved(ahead));
      behind.restore(saved(ahead));
      assertEquals(List.of(3L), revisions);
    }
  }

  /**
   * After an entry that could not be applied, the library continues with the next. The log must not
   * be truncated up to a state that lacks the entry, nor may a leader answer reads from that state.
   */
  @Test
  void replicaWithAMissingEntryCannotBeSavedOrRead() {
    try (var checkpoints = TestCheckpoints.in(folder)) {
      var replica = replica(checkpoints);
      replica.apply(1, batch("one"));
      assertEquals(2, replica.newest());
      assertEquals(1, replica.save().index());

      var unknown = batch("two");
      unknown[0] = 99;
      assertThrows(IllegalStateException.class, () -> replica.apply(2, unknown));
      assertTrue(replica.damage().isPresent());
      assertThrows(IllegalStateException.class, () -> replica.apply(3, batch("three")));
      assertThrows(IllegalStateException.class, replica::save);
      assertThrows(IllegalStateException.class, replica::newest);
      assertEquals(2, replica.snapshot().revision());
    }
  }
}
