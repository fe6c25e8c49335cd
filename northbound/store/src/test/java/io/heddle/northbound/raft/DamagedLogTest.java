package io.heddle.northbound.raft;

import static io.heddle.northbound.raft.RaftStoreTest.committed;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.state.Snapshot;
import io.heddle.model.store.AuditLog;
import io.heddle.model.store.Edit;
import io.heddle.model.store.LastCommits;
import io.heddle.northbound.raft.cluster.StoreFolder;
import io.heddle.northbound.raft.log.LogSegment;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.Checkpoint;
import io.heddle.northbound.raft.state.PartialTransactions;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log is truncated where a snapshot covers it. Damage to either is reported, not skipped. */
class DamagedLogTest {
  private static final int FILE_BYTES = StoreSettings.SMALLEST_SEGMENT_BYTES;

  @TempDir static Path made;
  private static Snapshot state;
  private static long bytesBefore;
  private static long bytesAfter;

  @TempDir Path folder;

  /** One data folder: a log of several files that was compacted, and commits after that. */
  @BeforeAll
  static void makeFolder() throws Exception {
    try (var store = RaftStore.open(settings(made))) {
      for (int i = 0; i < 20; i++) {
        committed(store.commit(large(i)));
      }
      // On a slow machine, the store has compacted the first files by itself.
      bytesBefore =
          FILE_BYTES
              * Long.parseLong(
                  last(files(made, ".log")).getFileName().toString().replaceAll("\\D", ""));
      do {
        // On a slow machine Raft may already be compacting an older state of the log.
        var compacted = store.compact();
        while (!compacted.isDone()) {
          committed(store.commit(RaftStoreTest.put("meanwhile")));
          committed(store.commit(Edit.transaction(Edit.delete(LogicalSwitch.class, "meanwhile"))));
          Thread.sleep(20);
        }
        compacted.get(1, TimeUnit.SECONDS);
        bytesAfter = bytesOfLog(made);
      } while (bytesAfter > 2L * FILE_BYTES);
      committed(store.commit(RaftStoreTest.put("after compacting")));
      committed(store.commit(CommitLoop.transaction("last")));
      state = store.snapshot();
    }
  }

  private static StoreSettings settings(Path folder) {
    return PatientSettings.alone(folder).withSegmentBytes(FILE_BYTES);
  }

  /** About 2.5 MB, which overwrite the rows of the transaction before. */
  static Transaction large(int number) {
    var rows = new ArrayList<Operation>();
    for (int i = 0; i < 10; i++) {
      var row = LogicalSwitch.newBuilder().setName("large" + i);
      for (int j = 0; j < 1000; j++) {
        row.putExternalIds("key" + j, (number + " ").repeat(80));
      }
      rows.add(Edit.put(row.build()));
    }
    return Edit.transaction(rows).toBuilder().setRequestId("large" + number).build();
  }

  private static long bytesOfLog(Path folder) throws IOException {
    long sum = 0;
    for (var file : files(folder, ".log")) {
      sum += Files.size(file);
    }
    return sum;
  }

  static List<Path> files(Path folder, String suffix) throws IOException {
    try (var files = Files.list(folder.resolve(StoreFolder.RAFT))) {
      return files.filter(f -> f.toString().endsWith(suffix)).sorted().toList();
    }
  }

  private Path copy() throws IOException {
    try (var all = Files.walk(made)) {
      for (var file : all.toList()) {
        var to = folder.resolve(made.relativize(file).toString());
        if (!Files.isDirectory(file)) {
          Files.createDirectories(to.getParent());
          Files.copy(file, to);
        }
      }
    }
    return folder;
  }

  private static void assertSame(Snapshot expected, Snapshot actual) {
    assertEquals(expected.revision(), actual.revision());
    assertEquals(expected.rows(LogicalSwitch.class), actual.rows(LogicalSwitch.class));
  }

  private StoreOpenException refused() {
    var refused =
        assertThrows(StoreOpenException.class, () -> RaftStore.open(settings(folder)).close());
    assertEquals(Reason.DAMAGED, refused.reason(), refused.getMessage());
    return refused;
  }

  @Test
  void compactionLimitsTheLogWithoutLosingCommits() throws Exception {
    assertTrue(bytesBefore >= 5L * FILE_BYTES, bytesBefore + " bytes before");
    assertTrue(bytesAfter <= 2L * FILE_BYTES, bytesAfter + " bytes after");
    try (var store = RaftStore.open(settings(copy()))) {
      assertSame(state, store.snapshot());
      var again = committed(store.commit(large(3)));
      assertEquals(5, again.receipt().getRevision(), "the request was forgotten");
      assertEquals(state.revision(), store.snapshot().revision());
      committed(store.commit(RaftStoreTest.put("next")));
      assertEquals(state.revision() + 1, store.snapshot().revision());
    }
  }

  @Test
  void unfinishedWriteIsRemoved() throws Exception {
    var log = last(files(copy(), ".log"));
    long end = LogSegment.read(log).orElseThrow().end().position();
    try (var file = new RandomAccessFile(log.toFile(), "rw")) {
      file.seek(end);
      file.writeInt(5000);
      file.writeInt(0x12345678);
      file.write(new byte[] {1, 2, 3, 4, 5});
    }
    assertStaysUsable();
  }

  @Test
  void unfinishedWriteWithMissingPagesIsRemoved() throws Exception {
    var log = last(files(copy(), ".log"));
    long end = LogSegment.read(log).orElseThrow().end().position();
    try (var file = new RandomAccessFile(log.toFile(), "rw")) {
      file.seek(end + 8192);
      file.write(
          "a later page of an entry whose first page is not there"
              .getBytes(StandardCharsets.UTF_8));
    }
    assertStaysUsable();
  }

  /**
   * Opens the store twice, because leftovers behind the end of the log could do harm only the
   * second time.
   */
  private void assertStaysUsable() throws Exception {
    try (var store = RaftStore.open(settings(folder))) {
      assertSame(state, store.snapshot());
      committed(store.commit(RaftStoreTest.put("on the clean end")));
    }
    try (var store = RaftStore.open(settings(folder))) {
      assertEquals(state.revision() + 1, store.snapshot().revision());
    }
  }

  @Test
  void logFileThatIsTooShortIsRefused() throws Exception {
    var log = last(files(copy(), ".log"));
    try (var file = new RandomAccessFile(log.toFile(), "rw")) {
      file.setLength(LogSegment.read(log).orElseThrow().end().position() + 3);
    }
    var message = refused().getMessage();
    assertTrue(message.contains(log + " has only") && message.contains("heddle recover"), message);
  }

  /** The rest looks like an unfinished write, and no checkpoint knows better. */
  @Test
  void logThatLostItsLastEntryIsRefusedAndKept() throws Exception {
    var log = LogSegment.read(last(files(copy(), ".log"))).orElseThrow();
    log.clearFrom(log.end().position() - 20);
    Files.delete(log.path().resolveSibling(Checkpoint.FILE));
    var before = Files.readAllBytes(log.path());
    assertTrue(refused().getMessage().contains("but it had entry"));
    assertArrayEquals(before, Files.readAllBytes(log.path()));
  }

  @ParameterizedTest
  @ValueSource(strings = {".meta", ".conf"})
  void missingTermOrMembersAreRefused(String suffix) throws Exception {
    Files.delete(last(files(copy(), suffix)));
    refused();
  }

  @Test
  void damageInTheMiddleIsRefused() throws Exception {
    var log = last(files(copy(), ".log"));
    long end = LogSegment.read(log).orElseThrow().end().position();
    flip(log, 64 + (end - 64) / 2);
    assertTrue(refused().getMessage().contains(log.getFileName().toString()));
  }

  @Test
  void missingLogFileIsRefused() throws Exception {
    for (var log : files(copy(), ".log")) {
      Files.delete(log);
    }
    refused();
  }

  @Test
  void missingSnapshotIsRefused() throws Exception {
    for (var snapshot : files(copy(), ".snapshot")) {
      Files.delete(snapshot);
    }
    refused();
  }

  /** Covers an older checkpoint and a missing one. */
  @Test
  void snapshotReplacesAnOlderCheckpoint() throws Exception {
    var raft = copy().resolve(StoreFolder.RAFT);
    new Checkpoint(
            1, Snapshot.empty(), LastCommits.none(0), PartialTransactions.NONE, AuditLog.EMPTY)
        .write(raft);
    try (var store = RaftStore.open(settings(folder))) {
      assertSame(state, store.snapshot());
    }
    Files.delete(raft.resolve(Checkpoint.FILE));
    assertStaysUsable();
  }

  @Test
  void damagedSnapshotIsRefused() throws Exception {
    for (var snapshot : files(copy(), ".snapshot")) {
      flip(snapshot, Files.size(snapshot) / 2);
    }
    refused();
  }

  @Test
  void truncatedSnapshotIsRefused() throws Exception {
    for (var snapshot : files(copy(), ".snapshot")) {
      try (var file = new RandomAccessFile(snapshot.toFile(), "rw")) {
        file.setLength(file.length() / 3);
      }
    }
    refused();
  }

  @Test
  void emptyLogFileIsReplaced() throws Exception {
    var log = last(files(copy(), ".log"));
    Files.write(log.resolveSibling("heddle-999.log"), new byte[100]);
    assertStaysUsable();
  }

  @Test
  void leftoverLockOfRaftIsIgnored() throws Exception {
    copy();
    Files.write(folder.resolve(StoreFolder.RAFT).resolve(".heddle.lock"), new byte[0]);
    assertStaysUsable();
  }

  private static Path last(List<Path> files) {
    return files.get(files.size() - 1);
  }

  private static void flip(Path path, long position) throws IOException {
    try (var file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(position);
      int old = file.read();
      file.seek(position);
      file.write(old ^ 0x55);
    }
  }
}
