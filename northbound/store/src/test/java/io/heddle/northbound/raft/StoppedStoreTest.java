package io.heddle.northbound.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.log.LogSegment;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.Checkpoint;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of a real store give all its rows, or an error that names the cause. */
class StoppedStoreTest {
  @TempDir Path data;

  /** Leaves the files as after a crash, without a last checkpoint. */
  private Snapshot write(boolean compacted) throws Exception {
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
      return store.snapshot();
    } finally {
      Files.delete(data.resolve("raft").resolve(Checkpoint.FILE));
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
}
