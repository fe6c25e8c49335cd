package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.distribution.Instance.Ports;
import io.heddle.model.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the demo with its real hosts, and the browser tests of karaf-features/web against its page.
 */
class WebPageIT {
  private static final Path TOP = Path.of("..").toAbsolutePath().normalize();

  @TempDir Path folder;

  @Test
  @Timeout(900)
  void theBrowserShowsWhyOneVmDoesNotReachAnother() throws Exception {
    var environment = new HashMap<>(PackageIT.environment(Ports.free()));
    int port = FreePort.next();
    environment.put("HEDDLE_WEB_PORT", "" + port);
    environment.put("HEDDLE_IPFIX_PORT", "0");
    environment.put("HEDDLE_COMMANDS", "" + Instance.HOME.toAbsolutePath().resolve("bin"));
    environment.put("DEMO_FOLDER", "" + folder.resolve("demo"));
    environment.put("LAB_PREFIX", "w" + ThreadLocalRandom.current().nextInt(1 << 24));
    environment.put("LAB_OWNER", "" + ProcessHandle.current().pid());
    environment.put("HEDDLE_JAVA_OPTS", QuickStart.JAVA_OPTIONS);
    var demo = start("demo.log", TOP, environment, "it/demo/demo");
    try {
      while (!log("demo.log").contains("Open http://127.0.0.1:" + port + "/")) {
        assertFalse(demo.waitFor(200, TimeUnit.MILLISECONDS), log("demo.log"));
      }
      var tests = start("tests.log", TOP.resolve("karaf-features/web"), environment, "npm", "test");
      int status = tests.waitFor();
      System.out.print(log("tests.log"));
      assertEquals(0, status, log("tests.log"));
    } finally {
      demo.destroy();
      demo.waitFor();
    }
  }

  private Process start(String log, Path in, Map<String, String> environment, String... words)
      throws IOException {
    var builder = new ProcessBuilder(words).directory(in.toFile());
    builder.environment().putAll(environment);
    return builder.redirectErrorStream(true).redirectOutput(folder.resolve(log).toFile()).start();
  }

  private String log(String name) throws IOException {
    return Files.readString(folder.resolve(name));
  }
}
