package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.storage.snapshot.SnapshotDescriptor;
import io.heddle.northbound.raft.state.Checkpoint;
import io.heddle.northbound.raft.state.SavedState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The file of a snapshot while it is written, under a temporary name. It has the library's format:
 * a descriptor, the length of the content (4 bytes), and the content. That is the length of the
 * only service (4), its sessions and a {@link SavedState}.
 */
final class SnapshotDraft {
  private static final int CONTENT = SnapshotDescriptor.BYTES + Integer.BYTES;

  /** The library reads a shorter file by extending it, which erases its content. */
  private static final int SMALLEST = 256;

  private final Path file;
  private final long index;
  private final long timestamp;

  /** The end of the content. */
  private long end = CONTENT;

  SnapshotDraft(Path file, long index, long timestamp) {
    this.file = file;
    this.index = index;
    this.timestamp = timestamp;
  }

  Path file() {
    return file;
  }

  void append(byte[] content) throws IOException {
    try (var channel = open()) {
      write(channel, end, content);
      end += content.length;
    }
  }

  /** Completes the service, which must be the whole content so far. */
  void append(Checkpoint state) throws IOException {
    try (var channel = open()) {
      SavedState.write(state, channel.position(end));
      end = channel.position();
      int service = length() - Integer.BYTES;
      write(channel, CONTENT, ByteBuffer.allocate(Integer.BYTES).putInt(service).array());
    }
  }

  /** Writes the descriptor of a snapshot that is not yet complete, and flushes the file. */
  void finish() throws IOException {
    try (var channel = open()) {
      var header = ByteBuffer.allocate(CONTENT).putLong(index).putLong(timestamp);
      header.putInt(SnapshotDescriptor.VERSION).putInt(SnapshotDescriptor.BYTES, length());
      write(channel, 0, header.array());
      write(channel, end, new byte[(int) Math.max(0, SMALLEST - end)]);
      channel.force(true);
    }
  }

  private int length() throws IOException {
    if (end > Integer.MAX_VALUE) {
      throw new IOException("the snapshot has " + end + " bytes, but its format allows 2 GB");
    }
    return (int) end - CONTENT;
  }

  /** The first write creates the file, or empties that of an abandoned draft. */
  private FileChannel open() throws IOException {
    if (end == CONTENT) {
      Files.newOutputStream(file).close();
    }
    return FileChannel.open(file, StandardOpenOption.WRITE);
  }

  private static void write(FileChannel channel, long position, byte[] bytes) throws IOException {
    Channels.newOutputStream(channel.position(position)).write(bytes);
  }
}
