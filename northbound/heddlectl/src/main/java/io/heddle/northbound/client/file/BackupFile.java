package io.heddle.northbound.client.file;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.northbound.authority.ClusterFolder;
import io.heddle.northbound.failure.CommandFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * The content of a backup file. Without keys, the file is a {@link SnapshotFile}. With keys, it is
 * a ZIP archive of that and the files of the folder {@code cluster}. Both can be encrypted.
 *
 * @param keys the authority's files and the member's settings, by name; or none
 */
public record BackupFile(ByteString rows, Map<String, String> keys) {
  private static final ByteString ZIP = ByteString.copyFromUtf8("PK\3\4");
  private static final String ROWS = "rows.backup";
  private static final String FOLDER = ClusterFolder.NAME + "/";

  /**
   * @throws CommandFailure if the file cannot be read or decrypted
   */
  public static BackupFile read(Path file, Optional<String> passphrase) {
    try {
      var bytes =
          BackupEncryption.open(
              UnsafeByteOperations.unsafeWrap(CommandFiles.read(file)), passphrase);
      return bytes.startsWith(ZIP) ? unpack(bytes) : new BackupFile(bytes, Map.of());
    } catch (IOException e) {
      throw CommandFailure.invalid(file + " cannot be read: " + e.getMessage());
    }
  }

  public static boolean isEncrypted(Path file) {
    return BackupEncryption.isSealed(UnsafeByteOperations.unsafeWrap(CommandFiles.read(file)));
  }

  public static ByteString encode(Snapshot rows) throws IOException {
    var bytes = ByteString.newOutput();
    SnapshotFile.write(rows, bytes);
    return bytes.toByteString();
  }

  /** Writes a file that only its owner can read, and returns its size in bytes. */
  public int write(Path file, Optional<String> passphrase) throws IOException {
    var plain = keys.isEmpty() ? rows : pack();
    var bytes = passphrase.isPresent() ? BackupEncryption.seal(plain, passphrase.get()) : plain;
    CommandFiles.write(file, bytes::writeTo);
    return bytes.size();
  }

  private ByteString pack() throws IOException {
    var bytes = ByteString.newOutput();
    try (var zip = new ZipOutputStream(bytes)) {
      for (var name : ClusterFolder.BACKED_UP) {
        zip.putNextEntry(new ZipEntry(FOLDER + name));
        zip.write(keys.get(name).getBytes(StandardCharsets.UTF_8));
      }
      zip.putNextEntry(new ZipEntry(ROWS));
      rows.writeTo(zip);
    }
    return bytes.toByteString();
  }

  private static BackupFile unpack(ByteString archive) throws IOException {
    try (var zip = new ZipInputStream(archive.newInput())) {
      var keys = new TreeMap<String, String>();
      for (var name : ClusterFolder.BACKED_UP) {
        keys.put(name, next(zip, FOLDER + name).toStringUtf8());
      }
      return new BackupFile(next(zip, ROWS), keys);
    }
  }

  private static ByteString next(ZipInputStream zip, String name) throws IOException {
    var entry = zip.getNextEntry();
    if (entry == null || !entry.getName().equals(name)) {
      throw new IOException("it is no backup of Heddle, or lacks " + name);
    }
    var content = zip.readNBytes(Math.toIntExact(ModelLimits.BACKUP_BYTES));
    if (zip.read() >= 0) {
      throw new IOException("it exceeds the limit of " + ModelLimits.BACKUP_BYTES + " bytes");
    }
    return UnsafeByteOperations.unsafeWrap(content);
  }
}
