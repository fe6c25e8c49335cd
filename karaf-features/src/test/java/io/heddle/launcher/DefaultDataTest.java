package io.heddle.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.SourceTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The data directory that the distribution's scripts give to Java. */
class DefaultDataTest {
  private static final Path ASSEMBLY = SourceTree.path("distribution/src/main/assembly");

  /** Prints what the controller and heddlectl would read. */
  private static final String JAVA =
      """
      #!/bin/sh
      for argument; do
        case $argument in
          -Dheddle.data=*) echo "${argument#*=}" ;;
          io.heddle.launcher.Launcher) echo "${HEDDLE_DATA:-data of the release}" ;;
        esac
      done
      """;

  @TempDir private Path folder;
  private Path release;

  @BeforeEach
  void unpack() throws IOException {
    release = folder.toRealPath().resolve("release");
    try (var files = Files.walk(ASSEMBLY)) {
      for (var file : files.toList()) {
        Files.copy(file, release.resolve(ASSEMBLY.relativize(file)));
      }
    }
    var java = Files.createDirectories(folder.resolve("jdk/bin")).resolve("java");
    assertTrue(Files.writeString(java, JAVA).toFile().setExecutable(true));
    Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
  }

  private void expect(Path data, Map<String, String> variables) throws Exception {
    for (var command : List.of("heddle", "heddlectl")) {
      var builder =
          new ProcessBuilder("sh", release + "/bin/" + command, "run")
              .redirectError(ProcessBuilder.Redirect.INHERIT);
      builder.environment().keySet().retainAll(List.of("PATH"));
      builder.environment().put("HOME", folder + "/a user");
      builder.environment().put("HEDDLE_JAVA_HOME", folder + "/jdk");
      builder.environment().putAll(variables);
      var process = builder.start();
      var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(0, process.waitFor(), command);
      assertEquals(data + "\n", output, command);
    }
  }

  @Test
  void liesOutsideTheRelease() throws Exception {
    expect(folder.resolve("a user/.local/state/heddle"), Map.of());
    expect(folder.resolve("state/heddle"), Map.of("XDG_STATE_HOME", folder + "/state"));
  }

  @Test
  void anExistingStoreIsFound() throws Exception {
    Files.createDirectories(release.resolve("data/store"));
    expect(release.resolve("data"), Map.of());
    expect(folder.resolve("own"), Map.of("HEDDLE_DATA", folder + "/own"));
  }
}
