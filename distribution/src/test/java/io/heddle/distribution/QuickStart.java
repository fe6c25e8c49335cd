package io.heddle.distribution;

import io.heddle.distribution.Instance.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;

/**
 * Saves processor time at the many starts of Heddle in these tests. {@link JavaVersionsIT} and
 * {@link PackageIT} start it as users do, without these savings.
 */
final class QuickStart {
  /** The instances are too short-lived to benefit from further optimisation. */
  static final String JAVA_OPTIONS =
      "-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

  private static Optional<Path> first = Optional.empty();

  private QuickStart() {}

  /**
   * Gives a data folder the console's keys from an earlier start. With {@link #JAVA_OPTIONS}, new
   * RSA keys take twice as long as the rest of a start. Folders that have keys, or that are not
   * Heddle's, stay as they are.
   */
  static void addKeys(Path data) throws Exception {
    if (isEmpty(data)) {
      createPrivate(data);
      Files.copy(first().resolve("version"), data.resolve("version"));
    }
    var console = data.resolve("console");
    if (Files.exists(data.resolve("version")) && !Files.exists(console)) {
      createPrivate(console);
      try (var keys = Files.list(first().resolve("console"))) {
        for (var key : keys.toList()) {
          Files.copy(key, console.resolve(key.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
        }
      }
    }
  }

  private static synchronized Path first() throws Exception {
    if (first.isEmpty()) {
      var data = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "keys");
      try (var heddle = Instance.launchAsShipped(data, Ports.free(), Map.of())) {
        heddle.awaitLine("Heddle starts");
      }
      first = Optional.of(data);
    }
    return first.orElseThrow();
  }

  private static boolean isEmpty(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return true;
    }
    try (var files = Files.list(folder)) {
      return files.findAny().isEmpty();
    }
  }

  private static void createPrivate(Path folder) throws IOException {
    Files.createDirectories(folder);
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
  }
}
