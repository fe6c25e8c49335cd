package io.heddle.northbound.raft.state;

import io.atomix.primitive.service.BackupInput;
import io.heddle.model.state.SnapshotFile;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * The replica's part of a Raft snapshot, which follows the library's sessions: index (8 bytes),
 * length (8), CRC-32C (8) and the {@linkplain Checkpoint#writeState state}. It is streamed in both
 * directions, because it may have hundreds of megabytes.
 */
public final class SavedState {
  private static final int HEADER = 3 * Long.BYTES;
  private static final int BUFFER = 64 << 10;

  private SavedState() {}

  /** Writes at the position of the file, and moves that to the end. */
  public static void write(Checkpoint state, FileChannel file) throws IOException {
    long start = file.position();
    file.position(start + HEADER);
    var raw = Channels.newOutputStream(file);
    var crc = new CRC32C();
    var out =
        new DataOutputStream(new BufferedOutputStream(new CheckedOutputStream(raw, crc), BUFFER));
    state.writeState(out);
    out.flush();
    long end = file.position();
    file.position(start);
    var header = ByteBuffer.allocate(HEADER).putLong(state.index());
    raw.write(header.putLong(end - start - HEADER).putLong(crc.getValue()).array());
    file.position(end);
  }

  /**
   * Verifies the checksum, so that no damaged length is ever parsed.
   *
   * @throws IOException if the state is incomplete or damaged
   */
  static Replica.Saved read(BackupInput input) throws IOException {
    long index = input.readLong();
    long length = input.readLong();
    long expected = input.readLong();
    var name = "the snapshot of log entry " + index;
    if (length < 0 || length > input.remaining()) {
      throw new IOException(name + " has " + input.remaining() + " of its " + length + " bytes");
    }
    var crc = new CRC32C();
    new CheckedInputStream(new Bytes(input, (int) length), crc)
        .transferTo(OutputStream.nullOutputStream());
    if (crc.getValue() != expected) {
      throw new IOException(name + " has a wrong checksum");
    }
    // The library has no other way back.
    input.skip((int) -length);
    return new Replica.Saved(
        index, new BufferedInputStream(new Bytes(input, (int) length), BUFFER));
  }

  /**
   * Searches the bytes of a snapshot's file. The library's data around the state may be damaged.
   */
  static Optional<Replica.Saved> find(byte[] file) {
    var bytes = ByteBuffer.wrap(file);
    for (int at = HEADER; at + Integer.BYTES <= file.length; at++) {
      long length = bytes.getLong(at - 2 * Long.BYTES);
      if (bytes.getInt(at) == SnapshotFile.MAGIC && length > 0 && length <= file.length - at) {
        var crc = new CRC32C();
        crc.update(file, at, (int) length);
        if (crc.getValue() == bytes.getLong(at - Long.BYTES)) {
          var state = new ByteArrayInputStream(file, at, (int) length);
          return Optional.of(new Replica.Saved(bytes.getLong(at - HEADER), state));
        }
      }
    }
    return Optional.empty();
  }

  /** The next bytes of the library's input. */
  private static final class Bytes extends InputStream {
    private final BackupInput input;
    private int left;

    Bytes(BackupInput input, int length) {
      this.input = input;
      this.left = length;
    }

    @Override
    public int read() {
      var one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) {
      if (left == 0) {
        return length == 0 ? 0 : -1;
      }
      int count = Math.min(length, left);
      input.read(into, offset, count);
      left -= count;
      return count;
    }

    @Override
    public int available() {
      return left;
    }
  }
}
