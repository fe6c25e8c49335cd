package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.distribution.Instance.Answer;
import io.heddle.distribution.Instance.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The distribution with each build of Java 25 that this machine has. */
@Tag("long")
class JavaVersionsIT {
  private static final Path INSTALLED = Path.of("/usr/lib/jvm");
  private static final Pattern SUPPORTED = Pattern.compile("JAVA_VERSION=\"25\\b");

  @TempDir Path data;

  static Set<Path> javas() throws IOException {
    var homes = new TreeSet<>(Set.of(Path.of(System.getProperty("java.home")).toRealPath()));
    if (Files.isDirectory(INSTALLED)) {
      try (var folders = Files.newDirectoryStream(INSTALLED)) {
        for (var home : folders) {
          var release = home.resolve("release");
          if (Files.exists(release) && SUPPORTED.matcher(Files.readString(release)).find()) {
            homes.add(home.toRealPath());
          }
        }
      }
    }
    return homes;
  }

  @ParameterizedTest
  @MethodSource("javas")
  void allCommandsWorkWithoutWarnings(Path java) throws Exception {
    var variables = Map.of("HEDDLE_JAVA_HOME", "" + java);
    try (var heddle = Instance.launchAsShipped(data, Ports.free(), variables)) {
      heddle.awaitLine("Heddle is ready");
      var heddlectl = Instance.HOME.resolve("bin/heddlectl").toString();
      var server = "127.0.0.1:" + heddle.ports().grpc();
      var status =
          heddle.run(List.of("env", "JAVA_HOME=" + java, heddlectl, "--server", server, "status"));
      assertEquals(0, status.status(), status.output());
      assertTrue(status.output().startsWith("ready "), status.output());
      assertFalse(status.output().contains("WARNING"), status.output());

      var user = heddle.console("jaas:whoami");
      assertTrue(user.output().endsWith("\nheddle\n"), user.output());
      try (var terminal = Terminal.open(heddle)) {
        // Each command of a pipe has a thread of its own.
        var roles = terminal.line("jaas:whoami --roles | grep system");
        assertTrue(roles.contains("systembundles"), roles);
      }
      assertRolesRestrictCommands(heddle);

      heddle.terminate();
      assertEquals(0, heddle.awaitEnd(Instance.PATIENCE), heddle.output());
      assertEquals(2, heddle.output().lines().count(), heddle.output());
    }
  }

  private void assertRolesRestrictCommands(Instance heddle) throws Exception {
    assertEquals(new Answer(0, "done\n"), heddle.console("shell:exec", "echo", "done"));
    var keys = data.resolve("console/keys.properties");
    Files.writeString(keys, Files.readString(keys).replace(",admin,", ","));
    var refused = heddle.console("shell:exec", "echo", "done");
    assertNotEquals(0, refused.status(), refused.output());
    assertFalse(refused.output().contains("done"), refused.output());
    assertNotEquals(0, heddle.console("heddle:network", "add", "red", "10.0.0.0/24").status());
    assertEquals("There are no switches.", heddle.heddlectl("show").output().strip());
  }
}
