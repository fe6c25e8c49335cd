package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SentFramesTest {
  private static final int FILE_HEADER = 24;
  private static final int PACKET = 60;

  @TempDir Path folder;

  /** A switch writes a long packet in several steps. */
  @Test
  void waitsForTheRestOfAPacket() throws Exception {
    var record = ByteBuffer.allocate(16 + PACKET).order(ByteOrder.nativeOrder());
    record.putInt(8, PACKET).putInt(12, PACKET);
    var file = Files.write(folder.resolve("sent.pcap"), new byte[FILE_HEADER]);
    var frames = new SentFrames(file);
    assertEquals(0, frames.fresh().size());

    for (int written : new int[] {7, 30}) {
      append(file, Arrays.copyOf(record.array(), written));
      var fresh = CompletableFuture.supplyAsync(frames::fresh);
      Thread.sleep(100);
      append(file, Arrays.copyOfRange(record.array(), written, record.capacity()));
      assertEquals(1, fresh.get().size());
    }
    assertEquals(0, frames.fresh().size());
  }

  private static void append(Path file, byte[] bytes) throws Exception {
    Files.write(file, bytes, StandardOpenOption.APPEND);
  }
}
