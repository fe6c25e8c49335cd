package io.heddle.it.packets;

import io.heddle.framework.packet.Packet;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The packets sent by one port, read from a capture file (pcap) while it grows. */
public final class SentFrames {
  private static final int FILE_HEADER = 24;
  private static final int RECORD_HEADER = 16;
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final Path file;
  private long read = FILE_HEADER;

  public SentFrames(Path file) {
    this.file = file;
  }

  /** Reads the same file from its beginning. */
  SentFrames again() {
    return new SentFrames(file);
  }

  /** The frames written since the last call. */
  public List<Packet> fresh() {
    if (!Files.exists(file)) {
      return List.of();
    }
    try (var capture = new RandomAccessFile(file.toFile(), "r")) {
      var packets = new ArrayList<Packet>();
      while (capture.length() > read) {
        // The file is written on this machine, in its native byte order.
        int length =
            ByteBuffer.wrap(next(capture, RECORD_HEADER)).order(ByteOrder.nativeOrder()).getInt(8);
        packets.add(Packet.of(next(capture, length)));
      }
      return packets;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits for the rest if the switch has written only a part so far. */
  private byte[] next(RandomAccessFile capture, int length) throws IOException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (capture.length() < read + length) {
      if (System.nanoTime() > deadline) {
        throw new EOFException(file + " ends in the middle of a packet");
      }
      Thread.onSpinWait();
    }
    capture.seek(read);
    var bytes = new byte[length];
    capture.readFully(bytes);
    read += length;
    return bytes;
  }
}
