package io.heddle.northbound.access;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Writes files with rows, which may contain passwords. Only the owner can read such a file, from
 * its creation on and whatever the umask. An old file is replaced only by a complete one, and
 * passes on neither its mode nor its open readers.
 */
public final class PrivateFile {
  /** Matches the names of files that are not complete yet. */
  public static final String UNFINISHED = ".heddle*.new";

  /** Names in these folders are streams, such as /dev/stdout, and must not be replaced. */
  private static final Set<Path> STREAMS =
      Set.of(Path.of("/dev"), Path.of("/dev/fd"), Path.of("/proc/self/fd"));

  /** Produces the bytes of a file. */
  public interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  private PrivateFile() {}

  public static void write(Path file, String text) throws IOException {
    write(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
  }

  public static void write(Path file, Content content) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException("it is a folder; name a file in it");
    }
    var folder = file.toAbsolutePath().getParent();
    if (STREAMS.contains(folder)) {
      try (var out =
          new BufferedOutputStream(Files.newOutputStream(file, StandardOpenOption.WRITE))) {
        content.writeTo(out);
      }
      return;
    }
    var mode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    var next = Files.createTempFile(folder, ".heddle", ".new", mode);
    try {
      try (var channel = FileChannel.open(next, StandardOpenOption.WRITE)) {
        var out = new BufferedOutputStream(Channels.newOutputStream(channel));
        content.writeTo(out);
        out.flush();
        channel.force(true);
      }
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      flush(folder);
    } finally {
      Files.deleteIfExists(next);
    }
  }

  /**
   * A rename outlasts a power cut only after this. A folder that is only writable stays as it is.
   */
  private static void flush(Path folder) throws IOException {
    if (Files.isReadable(folder)) {
      try (var channel = FileChannel.open(folder, StandardOpenOption.READ)) {
        channel.force(true);
      }
    }
  }
}
