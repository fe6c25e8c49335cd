package io.heddle.northbound.raft.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotStore;
import io.atomix.utils.time.WallClockTimestamp;
import io.heddle.model.Depth;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.Checkpoint;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotsTest {
  private static final int ENTRIES = Depth.choose(2, 30);

  /** Numbers in a snapshot received from another member; an own one has {@link #OWN}. */
  private static final int RECEIVED = 5_000;

  private static final int OWN = 6_000;

  @TempDir Path folder;

  private final List<Long> compacted = new ArrayList<>();
  private Optional<Checkpoint> state = Optional.empty();

  private Snapshots snapshots(boolean received) {
    return snapshots(() -> received, Runnable::run);
  }

  private Snapshots snapshots(BooleanSupplier received, Executor writing) {
    return snapshots(OpenLog.storage(StoreSettings.alone(folder), folder), received, writing);
  }

  private Snapshots snapshots(RaftStorage storage, BooleanSupplier received, Executor writing) {
    var server =
        new Snapshots.Server() {
          @Override
          public boolean receives() {
            return received.getAsBoolean();
          }

          @Override
          public Optional<Checkpoint> takeState() {
            return state;
          }

          @Override
          public Executor stateThread() {
            return Runnable::run;
          }

          @Override
          public void compact(long index) {
            compacted.add(index);
          }
        };
    return new Snapshots(storage, server, writing);
  }

  private static Snapshot written(Snapshots snapshots, long index) {
    var snapshot = snapshots.newTemporarySnapshot(index, new WallClockTimestamp());
    try (var writer = snapshot.openWriter()) {
      writer.writeLong(index);
    }
    return snapshot;
  }

  /** Makes writing that snapshot fail for lack of space. */
  private Path fullDisk(String draft) throws Exception {
    var file = folder.resolve(draft + ".draft");
    return Files.createSymbolicLink(file, Path.of("/dev/full"));
  }

  /** The library completes the failed snapshot, and then receives the next. */
  @Test
  void failedSnapshotIsDiscardedAndTheNextIsKept() throws Exception {
    var snapshots = snapshots(false);
    var full = fullDisk("own");
    var lost = written(snapshots, 5).persist();
    lost.complete();
    assertEquals(0, lost.index());
    assertEquals(List.of(), compacted);
    assertNull(snapshots.getCurrentSnapshot());
    assertFalse(Files.exists(full, LinkOption.NOFOLLOW_LINKS), "there is no room for the rest");

    var kept = written(snapshots, 6).persist();
    assertEquals(6, kept.index());
    kept.complete();
    assertEquals(6, snapshots.getCurrentSnapshot().index());
    try (var reader = snapshots.getCurrentSnapshot().openReader()) {
      assertEquals(6, reader.readLong());
    }
    assertEquals(6, snapshots(false).getCurrentSnapshot().index());
  }

  /** A joining member waits for this result. */
  @Test
  void snapshotWithoutMemoryIsGivenUp() {
    var exhausted = new AtomicBoolean();
    var directory =
        new File(folder.toString()) {
          @Override
          public Path toPath() {
            if (exhausted.get()) {
              throw new OutOfMemoryError("simulated");
            }
            return folder;
          }
        };
    var storage = RaftStorage.builder().withDirectory(directory).build();
    var snapshots = snapshots(storage, () -> false, Runnable::run);
    var lost = written(snapshots, 5);
    exhausted.set(true);
    assertEquals(Optional.empty(), Snapshots.write(lost).getNow(null));
    assertEquals(List.of(), List.of(folder.toFile().list()));

    exhausted.set(false);
    assertEquals(6, Snapshots.write(written(snapshots, 6)).join().orElseThrow().index());
  }

  /** Both snapshots use the same file name. */
  @Test
  void snapshotsOfTheSameEntryDoNotDamageEachOther() throws Exception {
    var own = snapshots(false);
    var taken = written(own, 5).persist();
    written(own, 5).persist().complete();
    taken.complete();
    var again = written(own, 5).persist();
    assertEquals(5, snapshots(false).getCurrentSnapshot().index());
    again.complete();
    for (var snapshots : List.of(own, snapshots(false))) {
      try (var reader = snapshots.getCurrentSnapshot().openReader()) {
        assertEquals(5, reader.readLong());
      }
    }
  }

  /**
   * A received snapshot must not overwrite a complete one of the same entry: readers and a restart
   * could not use it until it is complete again.
   */
  @Test
  void completeSnapshotIsNotOverwritten() throws Exception {
    var anothers = new AtomicBoolean();
    var snapshots = snapshots(anothers::get, Runnable::run);
    var own = written(snapshots, 5).persist();
    anothers.set(true);
    var received = written(snapshots, 5);
    own.complete();
    var kept = received.persist();
    for (var found : List.of(snapshots, snapshots(false))) {
      try (var reader = found.getCurrentSnapshot().openReader()) {
        assertEquals(5, reader.readLong());
      }
    }
    kept.complete();
    assertEquals(5, snapshots(false).getCurrentSnapshot().index());
  }

  /** A member writes its own snapshot while it receives one of the same entry. */
  @Test
  void concurrentSnapshotsOfOneEntryLeaveACompleteOne() throws Exception {
    var raft = Thread.currentThread();
    var snapshots = snapshots(() -> Thread.currentThread() == raft, Runnable::run);
    for (long entry = 1; entry <= ENTRIES; entry++) {
      var received = filled(snapshots, entry, 1);
      long index = entry;
      var own = CompletableFuture.runAsync(() -> filled(snapshots, index, 2).persist().complete());
      received.persist().complete();
      own.join();
      try (var reader = snapshots.getCurrentSnapshot().openReader()) {
        long first = reader.readLong();
        assertEquals(first == 1 ? RECEIVED : OWN, 1 + reader.remaining() / Long.BYTES);
        while (reader.hasRemaining()) {
          assertEquals(first, reader.readLong());
        }
      }
    }
  }

  private static Snapshot filled(Snapshots snapshots, long entry, long with) {
    var snapshot = snapshots.newTemporarySnapshot(entry, new WallClockTimestamp());
    try (var writer = snapshot.openWriter()) {
      for (int i = 0; i < (with == 1 ? RECEIVED : OWN); i++) {
        writer.writeLong(with);
      }
    }
    return snapshot;
  }

  /** The library completes a snapshot after ten seconds, and then compacts up to its index. */
  @Test
  void logIsKeptUntilASlowSnapshotIsWritten() {
    var writes = new ArrayDeque<Runnable>();
    var snapshots = snapshots(() -> false, writes::add);
    var slow = written(snapshots, 5).persist();
    slow.complete();
    assertEquals(0, slow.index());
    assertNull(snapshots.getCurrentSnapshot());
    assertEquals(List.of(), compacted);

    writes.remove().run();
    assertEquals(List.of(5L), compacted);
    assertEquals(5, snapshots(false).getCurrentSnapshot().index());
  }

  /** Waiting snapshots keep old states in memory, but a joining member waits for its own. */
  @Test
  void newerSnapshotReplacesWaitingOnesExceptThatForAJoin() {
    var writes = new ArrayDeque<Runnable>();
    var snapshots = snapshots(() -> false, writes::add);
    var forJoin = Snapshots.write(written(snapshots, 4));
    written(snapshots, 5).persist().complete();
    written(snapshots, 6).persist().complete();
    writes.forEach(Runnable::run);
    assertEquals(4, forJoin.join().orElseThrow().index());
    assertEquals(List.of(6L), compacted);
  }

  @Test
  void closedServerPublishesNoSnapshot() {
    var writes = new ArrayDeque<Runnable>();
    var snapshots = snapshots(() -> false, writes::add);
    written(snapshots, 5).persist().complete();
    snapshots.close();
    writes.remove().run();
    assertEquals(List.of(), List.of(folder.toFile().list()));
    assertEquals(List.of(), compacted);
  }

  @Test
  void receivedPiecesGoToDiskAndARestartDeletesThem() throws Exception {
    var received = snapshots(true).newTemporarySnapshot(5, new WallClockTimestamp());
    for (int pieces = 1; pieces < 4; pieces++) {
      try (var writer = received.openWriter()) {
        writer.write(new byte[32 << 10]);
      }
      assertEquals(pieces * 32L, Files.size(folder.resolve("received.draft")) >> 10);
    }
    assertNull(snapshots(true).getCurrentSnapshot());
    assertEquals(List.of(), List.of(folder.toFile().list()));
  }

  /** Released versions let the library write these bytes, and read them with it. */
  @Test
  void fileEqualsThatOfTheLibrary(@TempDir Path other) throws Exception {
    var time = new WallClockTimestamp(77);
    // A checkpoint has the same state, between its index and its checksum.
    Checkpoint.NOTHING.write(other);
    var checkpoint = Files.readAllBytes(other.resolve(Checkpoint.FILE));
    var rows = Arrays.copyOfRange(checkpoint, Long.BYTES, checkpoint.length - Long.BYTES);
    var crc = new CRC32C();
    crc.update(rows);
    var library =
        new SnapshotStore(OpenLog.storage(StoreSettings.alone(other), other))
            .newTemporarySnapshot(5, time);
    try (var writer = library.openWriter()) {
      writer.writeInt(4 * Long.BYTES + rows.length).writeLong(42);
      writer.writeLong(0).writeLong(rows.length).writeLong(crc.getValue());
      writer.write(rows);
    }
    library.persist().complete();

    state = Optional.of(Checkpoint.NOTHING);
    var own = snapshots(false).newTemporarySnapshot(5, time);
    try (var writer = own.openWriter()) {
      writer.writeInt(Long.BYTES).writeLong(42);
    }
    own.persist().complete();
    // Both are padded with zeros, to different sizes.
    assertArrayEquals(
        Arrays.copyOf(Files.readAllBytes(other.resolve("heddle-5.snapshot")), 4096),
        Arrays.copyOf(Files.readAllBytes(folder.resolve("heddle-5.snapshot")), 4096));
  }

  @Test
  void failedWriteOfAReceivedSnapshotIsAnError() throws Exception {
    var snapshots = snapshots(true);
    var full = fullDisk("received");
    assertThrows(RuntimeException.class, () -> written(snapshots, 5).persist());
    assertFalse(Files.exists(full, LinkOption.NOFOLLOW_LINKS), "it would keep the disk full");
  }
}
