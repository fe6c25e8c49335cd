package io.heddle.northbound.access;

import java.io.Closeable;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The Unix socket at which a member serves its API to the console. It is in a folder that only the
 * member's user can enter.
 */
public final class ConsoleSocket implements Closeable {
  /** The header with the user's login name, in UTF-8. */
  public static final String USER_HEADER = "console-user-bin";

  /** Linux has 108 bytes for the path of a socket; see unix(7). */
  private static final int PATH_BYTES = 100;

  private final Optional<FileChannel> folder;
  private final UnixDomainSocketAddress address;

  /** Returns the socket's file in a data folder. */
  public static Path in(Path data) {
    return data.resolve("run").resolve("console-api");
  }

  /** Finds an address for the file, which is valid until {@link #close}. */
  public ConsoleSocket(Path file) throws IOException {
    if (file.toString().getBytes(StandardCharsets.UTF_8).length <= PATH_BYTES) {
      folder = Optional.empty();
      address = UnixDomainSocketAddress.of(file);
    } else {
      var parent = file.getParent().toRealPath();
      folder = Optional.of(FileChannel.open(parent));
      address = UnixDomainSocketAddress.of(descriptor(parent).resolve(file.getFileName()));
    }
  }

  public UnixDomainSocketAddress address() {
    return address;
  }

  @Override
  public void close() throws IOException {
    if (folder.isPresent()) {
      folder.get().close();
    }
  }

  private static Path descriptor(Path opened) throws IOException {
    try (var links = Files.list(Path.of("/proc/self/fd"))) {
      return links
          .filter(link -> leadsTo(link, opened))
          .findFirst()
          .orElseThrow(
              () -> new IOException("the path of " + opened + " is too long for a socket"));
    }
  }

  private static boolean leadsTo(Path link, Path target) {
    try {
      return Files.readSymbolicLink(link).equals(target);
    } catch (IOException closedMeanwhile) {
      return false;
    }
  }
}
