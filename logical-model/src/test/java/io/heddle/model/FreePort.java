package io.heddle.model;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Free TCP ports for servers that start later or more than once. They are outside the range that
 * Linux uses for outgoing connections. From that range another test could get the port in the
 * meantime, or a client that tries to reach the stopped server could connect to itself.
 */
public final class FreePort {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int FROM = 10_000;
  private static final int TO = 32_000;
  private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();

  /** Each process locks the bytes of its ports, so that tests of several modules share none. */
  private static final FileChannel TAKEN = open();

  /** The kernel's sockets, one per line. */
  private static final List<Path> SOCKETS =
      List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));

  private FreePort() {}

  /** Returns a port that was not returned before. */
  public static int next() {
    while (true) {
      int port = RANDOM.nextInt(FROM, TO);
      if (!inUse(port) && GIVEN.add(port) && take(port)) {
        return port;
      }
    }
  }

  private static FileChannel open() {
    try {
      // One user cannot lock the file of another.
      var name = "heddle-test-ports-" + System.getProperty("user.name");
      var file = Path.of(System.getProperty("java.io.tmpdir"), name);
      return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The lock lasts until the process ends. */
  private static boolean take(int port) {
    try {
      return TAKEN.tryLock(port, 1, false) != null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Opens no socket to find out, because programs that other tests start at this moment would
   * inherit it, and keep the port in use for a while.
   */
  private static boolean inUse(int port) {
    var end = ":%04X".formatted(port);
    return SOCKETS.stream()
        .filter(Files::exists)
        .flatMap(FreePort::lines)
        .anyMatch(line -> localAddress(line).endsWith(end));
  }

  private static String localAddress(String line) {
    return line.strip().split(" +", 3)[1];
  }

  private static Stream<String> lines(Path file) {
    try {
      return Files.readAllLines(file).stream().skip(1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns such a port of the loopback address. */
  public static InetSocketAddress loopback() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), next());
  }
}
