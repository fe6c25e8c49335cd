package io.heddle.northbound.raft.log;

import io.heddle.northbound.raft.settings.StoreSettings;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The entries that the log must hold, in a file beside it. They show that a log has become shorter,
 * and let a start finish a removal of entries that a crash has interrupted.
 *
 * <p>The file is flushed only around such a removal. Otherwise its numbers only grow, and follow
 * the flushes of the log, so the older content that a power failure leaves is true as well. It fits
 * into one sector: the numbers in this order (8 bytes each), the flag (1) and a CRC-32C (4).
 *
 * @param first the first entry; files that begin earlier are obsolete
 * @param termBefore the term of the last entry before the log was emptied for a snapshot, or 0
 * @param last an entry that was flushed
 * @param committed an entry that is committed
 * @param cutting whether the entries after {@code last} are being removed
 */
@RecordBuilder
record LogBounds(long first, long termBefore, long last, long committed, boolean cutting)
    implements LogBoundsBuilder.With {
  static final String FILE = StoreSettings.GROUP + ".bounds";

  private static final int CONTENT_BYTES = 4 * Long.BYTES + 1;

  /** Empty if the file is unreadable, or absent as in the folders of releases up to 0.3.0. */
  static Optional<LogBounds> read(Path folder) throws IOException {
    var file = folder.resolve(FILE);
    var bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    if (bytes.length < CONTENT_BYTES) {
      return Optional.empty();
    }
    var in = ByteBuffer.wrap(bytes);
    return Optional.of(
            new LogBounds(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.get() == 1))
        .filter(bounds -> Arrays.equals(bytes, bounds.encode()));
  }

  byte[] encode() {
    var out = ByteBuffer.allocate(CONTENT_BYTES + Integer.BYTES);
    out.putLong(first).putLong(termBefore).putLong(last).putLong(committed);
    out.put((byte) (cutting ? 1 : 0));
    var crc = new CRC32C();
    crc.update(out.array(), 0, CONTENT_BYTES);
    return out.putInt((int) crc.getValue()).array();
  }
}
