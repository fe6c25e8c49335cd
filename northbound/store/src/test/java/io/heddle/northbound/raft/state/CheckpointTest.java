package io.heddle.northbound.raft.state;

import static io.heddle.northbound.raft.RaftStoreTest.committed;
import static io.heddle.northbound.raft.RaftStoreTest.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.History;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.PatientSettings;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.cluster.StoreFolder;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Transaction;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A start resumes from the newest state on disk, and never trusts a checkpoint that contradicts the
 * log.
 */
class CheckpointTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir Path data;
  @TempDir Path copy;

  private RaftStore open(Path folder) {
    return RaftStore.open(PatientSettings.alone(folder));
  }

  private static Path raft(Path folder) {
    return folder.resolve(StoreFolder.RAFT);
  }

  private static Path file(Path folder) {
    return raft(folder).resolve(Checkpoint.FILE);
  }

  private static void assertSame(Snapshot expected, Snapshot actual) {
    assertEquals(expected.revision(), actual.revision());
    assertEquals(expected.rows(LogicalSwitch.class), actual.rows(LogicalSwitch.class));
  }

  /** Creates a store with three switches and closes it. */
  private Snapshot three() throws Exception {
    try (var store = open(data)) {
      for (int i = 0; i < 3; i++) {
        committed(store.commit(put("s" + i)));
      }
      return store.snapshot();
    }
  }

  @Test
  void aCheckpointThatOutlastsItsStoreIsNotWritten() throws Exception {
    three();
    var time = new VirtualTime(1);
    var process = time.process();
    var checkpoints = new Checkpoints(copy, Checkpoint.NOTHING, 1, process);
    process.pause();
    checkpoints.applied(Checkpoint.read(raft(data)), 1);
    checkpoints.close();
    process.resume();
    time.runFor(PATIENCE);
    assertFalse(Files.exists(copy.resolve(Checkpoint.FILE)));
  }

  @Test
  void startAppliesOnlyEntriesAfterTheCheckpoint() throws Exception {
    var state = three();
    var last = Checkpoint.read(raft(data));
    assertSame(state, last.snapshot());
    // This row is not in the log: it exists only if the start resumed from the checkpoint.
    var other = StateMachine.apply(state, put("from the checkpoint")).snapshot();
    new Checkpoint(last.index(), other, last.commits(), last.parts(), last.audit())
        .write(raft(data));
    try (var store = open(data)) {
      assertSame(other, store.snapshot());
      committed(store.commit(put("next")));
      assertEquals(other.revision() + 1, store.snapshot().revision());
    }
    try (var store = open(data)) {
      assertEquals(5, store.snapshot().rows(LogicalSwitch.class).size());
    }
  }

  @Test
  void killedStoreHasARecentCheckpoint() throws Exception {
    try (var store = open(data)) {
      int bytes = 0;
      long deadline = System.nanoTime() + PATIENCE.toNanos();
      for (int i = 0; !Files.exists(file(data)); i++) {
        assertTrue(System.nanoTime() < deadline, "no checkpoint after " + bytes + " bytes");
        var transaction = large(i);
        bytes += transaction.getSerializedSize();
        committed(store.commit(transaction));
      }
      assertTrue(bytes >= RaftLimits.CHECKPOINT_LOG_BYTES / 2, "already after " + bytes + " bytes");
      committed(store.commit(put("after it")));
      copy();
      assertTrue(Checkpoint.read(raft(copy)).snapshot().revision() < store.snapshot().revision());
      try (var again = open(copy)) {
        assertSame(store.snapshot(), again.snapshot());
      }
    }
  }

  /** About 20 KB. */
  private static Transaction large(int number) {
    var row = LogicalSwitch.newBuilder().setName("large" + number);
    for (int i = 0; i < 100; i++) {
      row.putExternalIds("key" + i, "value ".repeat(30));
    }
    return Edit.transaction(Edit.put(row.build()));
  }

  /** Copies the files of a running store, as a killed process would leave them. */
  private void copy() throws IOException {
    Files.createDirectories(raft(copy));
    Files.copy(data.resolve("version"), copy.resolve("version"));
    try (var files = Files.list(raft(data))) {
      for (var file : files.toList()) {
        Files.copy(file, raft(copy).resolve(file.getFileName()));
      }
    }
  }

  /** Older versions wrote checkpoints without an audit log, a history and a hash. */
  @Test
  void checkpointOfAnOlderReleaseIsRead() throws Exception {
    three();
    var checkpoint = Checkpoint.read(raft(data));
    assertEquals(3, checkpoint.audit().newestFirst(0, 5).count());
    var audit = new ByteArrayOutputStream();
    checkpoint.audit().write(new DataOutputStream(audit));
    History.write(checkpoint.snapshot(), new DataOutputStream(audit));
    new DataOutputStream(audit).writeLong(checkpoint.hash());
    var whole = Files.readAllBytes(file(data));
    var older = Arrays.copyOf(whole, whole.length - audit.size());
    var crc = new CRC32C();
    crc.update(older, 0, older.length - Long.BYTES);
    ByteBuffer.wrap(older).putLong(older.length - Long.BYTES, crc.getValue());
    Files.write(file(data), older);
    var read = Checkpoint.read(raft(data));
    assertSame(checkpoint.snapshot(), read.snapshot());
    assertEquals(0, read.audit().newestFirst(0, 5).count());
    assertEquals(4, read.audit().forgotten());
  }

  @Test
  void damagedCheckpointIsIgnored() throws Exception {
    var state = three();
    var whole = Files.readAllBytes(file(data));
    for (int position : new int[] {3, whole.length / 2, whole.length - 1}) {
      var damaged = whole.clone();
      damaged[position] ^= 0x55;
      Files.write(file(data), damaged);
      assertEquals(Checkpoint.NOTHING, Checkpoint.read(raft(data)), "byte " + position);
    }
    Files.write(file(data), Arrays.copyOf(whole, whole.length / 3));
    try (var store = open(data)) {
      assertSame(state, store.snapshot());
    }
  }

  @Test
  void logWithoutAppliedEntriesIsRefused() throws Exception {
    three();
    var last = Checkpoint.read(raft(data));
    new Checkpoint(
            last.index() + 1_000, last.snapshot(), last.commits(), last.parts(), last.audit())
        .write(raft(data));
    var refused = assertThrows(StoreOpenException.class, () -> open(data).close());
    assertEquals(Reason.DAMAGED, refused.reason(), refused.getMessage());
  }
}
