package io.heddle.northbound.raft;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.StoreReader;
import io.heddle.northbound.raft.log.LogSegment;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.Checkpoint;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of a real store give all its rows, or an error that names the cause. */
class StoppedStoreTest {
  @TempDir Path data;

  /** Leaves the files as after a crash, without a last checkpoint. */
  private Snapshot write(boolean compacted) throws Exception {
    var rows = writeAndStop(compacted);
    Files.delete(data.resolve("raft").resolve(Checkpoint.FILE));
    return rows;
  }

  private Snapshot writeAndStop(boolean compacted) throws Exception {
    try (var store =
        RaftStore.open(
            PatientSettings.alone(data).withSegmentBytes(StoreSettings.SMALLEST_SEGMENT_BYTES))) {
      for (int i = 0; i < 20; i++) {
        store
            .commit(Edit.transaction(Edit.put(LogicalSwitch.newBuilder().setName("s" + i).build())))
            .join();
        if (compacted && i == 10) {
          // Only a log with several files gets a snapshot.
          var filler = Transaction.newBuilder().setRequestId("x".repeat(100_000)).build();
          while (!Files.exists(data.resolve("raft/heddle-2.log"))) {
            store.commit(filler).join();
          }
          store.commit(filler).join();
          store.compact().join();
        }
      }
      assertRefused("in use");
      assertThrows(IOException.class, () -> new StoppedStore().salvage(data));
      return store.snapshot();
    }
  }

  private void assertRefused(String why) {
    var message = assertThrows(IOException.class, () -> StoppedStore.read(data)).getMessage();
    assertTrue(message.contains(why), message);
  }

  private Map<Path, Integer> files() throws IOException {
    var hashes = new TreeMap<Path, Integer>();
    try (var files = Files.walk(data)) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }

  private Path file(String ending) throws IOException {
    return files().keySet().stream()
        .filter(file -> file.toString().endsWith(ending))
        .findFirst()
        .orElseThrow();
  }

  private static void overwrite(Path file, long position) throws IOException {
    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(new byte[] {0, 0, 0, 99, 1, 2, 3, 4, 5}), position);
    }
  }

  @Test
  void anUnfinishedWriteIsIgnoredAndStays() throws Exception {
    var rows = write(false);
    overwrite(file(".log"), LogSegment.read(file(".log")).orElseThrow().end().position());
    var before = files();
    assertEquals(rows.allRows(), StoppedStore.read(data).allRows());
    assertEquals(before, files());
  }

  @Test
  void theLogContinuesTheSnapshot() throws Exception {
    assertEquals(write(true).allRows(), StoppedStore.read(data).allRows());
    overwrite(file(".snapshot"), 700);
    assertRefused("damaged");
  }

  @Test
  void aDamagedOrShortenedLogIsRefused() throws Exception {
    write(false);
    overwrite(file(".log"), 1000);
    assertRefused("damaged");
    try (var channel = FileChannel.open(file(".log"), StandardOpenOption.WRITE)) {
      channel.truncate(900);
    }
    assertRefused("damaged");
  }

  /** Asserts the switches from s0 on, and returns the report. */
  private String assertSalvaged(int switches) throws IOException {
    var before = files();
    var found = new StoppedStore().salvage(data);
    assertEquals(
        IntStream.range(0, switches).mapToObj(i -> "s" + i).collect(toSet()),
        found.rows().values(LogicalSwitch.class).map(LogicalSwitch::getName).collect(toSet()));
    assertEquals(before, files());
    return String.join(" ", found.report());
  }

  /** The position of the log entry that adds a switch. */
  private long entryOf(String name) throws IOException {
    var log = ByteBuffer.wrap(Files.readAllBytes(file(".log")));
    int at = 64;
    while (!new String(log.array(), at + 8, log.getInt(at), StandardCharsets.ISO_8859_1)
        .contains("\n" + (char) name.length() + name)) {
      at += 8 + log.getInt(at);
    }
    return at;
  }

  private static void flip(Path file, long position) throws IOException {
    var bytes = Files.readAllBytes(file);
    bytes[(int) position] = (byte) (bytes[(int) position] ^ 0x55);
    Files.write(file, bytes);
  }

  @Test
  void aSalvageEndsBeforeTheFirstGap() throws Exception {
    write(false);
    assertEquals("", assertSalvaged(20));
    long cut = entryOf("s17");
    long damaged = entryOf("s12");
    flip(file(".log"), 0);
    Files.delete(file(".meta"));
    assertSalvaged(20);
    try (var channel = FileChannel.open(file(".log"), StandardOpenOption.WRITE)) {
      channel.truncate(cut + 20);
    }
    assertSalvaged(17);
    flip(file(".log"), damaged + 30);
    var report = assertSalvaged(12);
    assertTrue(report.matches(".* are left out.*after revision 13 may be missing."), report);
    flip(file(".log"), 64 + 10);
    assertThrows(StoreReader.LostException.class, () -> new StoppedStore().salvage(data));
  }

  /** The damage is in the length of an entry, in its checksum, and in its content. */
  @Test
  void aCheckpointBridgesDamagedEntries() throws Exception {
    writeAndStop(false);
    var checkpoint = data.resolve("raft").resolve(Checkpoint.FILE);
    var older = Files.readAllBytes(checkpoint);
    try (var store =
        RaftStore.open(
            PatientSettings.alone(data).withSegmentBytes(StoreSettings.SMALLEST_SEGMENT_BYTES))) {
      store.commit(RaftStoreTest.put("s20")).join();
    }
    Files.write(checkpoint, older);
    for (long position : new long[] {entryOf("s3") + 2, entryOf("s5") + 5, entryOf("s7") + 30}) {
      flip(file(".log"), position);
    }
    assertRefused("damaged");
    assertSalvaged(21);
    flip(checkpoint, older.length - 1);
    assertSalvaged(20);
    Files.delete(file(".log"));
    assertSalvaged(20);
  }

  @Test
  void aSalvageContinuesTheSnapshot() throws Exception {
    write(true);
    Files.delete(file(".conf"));
    flip(file(".snapshot"), 70);
    assertRefused("damaged");
    assertSalvaged(20);
  }
}
