package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The Debian package of the distribution. Building it is slow, so all test classes share it.
 *
 * @param installed an otherwise empty root directory with the package; tests do not change it
 */
record DebianPackage(Path file, Path installed) {
  static final Path SCRIPTS = Path.of("..", "it", "packaging").toAbsolutePath().normalize();

  private static final Path FOLDER = Path.of("target", "tested-package").toAbsolutePath();

  private static Optional<DebianPackage> built = Optional.empty();

  /** Builds and installs the package on the first call. */
  static synchronized DebianPackage get() throws IOException, InterruptedException {
    if (built.isEmpty()) {
      run(Map.of(), "rm", "-rf", FOLDER);
      var root = Files.createDirectories(FOLDER.resolve("root"));
      var file = Path.of(run(Map.of(), SCRIPTS.resolve("package"), Instance.HOME, FOLDER).strip());
      install(root, file);
      built = Optional.of(new DebianPackage(file, root));
    }
    return built.orElseThrow();
  }

  /** Calls dpkg for a root directory, with a package, "--remove" or "--purge". */
  static void install(Path root, Object what) throws IOException, InterruptedException {
    run(Map.of(), SCRIPTS.resolve("install-into"), root, what);
  }

  /** Runs a command that must succeed, and returns its output. */
  static String run(Map<String, String> environment, Object... words)
      throws IOException, InterruptedException {
    List<String> line = Stream.of(words).map(Object::toString).toList();
    var builder = new ProcessBuilder(line).redirectErrorStream(true);
    builder.environment().putAll(environment);
    var process = builder.start();
    process.getOutputStream().close();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), () -> line + ": " + output);
    return output;
  }
}
