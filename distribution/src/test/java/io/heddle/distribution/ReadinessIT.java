package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.heddle.distribution.Instance.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Health and status stay correct while parts of the distribution fail and recover, and rows survive
 * whenever it is killed.
 */
class ReadinessIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** Size in bytes of the file system with the store, whose log files are sparse. */
  private static final int DISK = 2 << 20;

  @TempDir Path folder;

  private Path data;
  private Path store;

  @BeforeEach
  void mount() throws Exception {
    data = Files.createDirectory(folder.resolve("data"));
    Files.writeString(data.resolve("version"), "heddle-data 1\n");
    store = Files.createDirectory(data.resolve("store"));
    run("mount", "-t", "tmpfs", "-o", "size=" + DISK, "heddle-test", store.toString());
  }

  @AfterEach
  void unmount() throws Exception {
    run("umount", "--lazy", store.toString());
  }

  private static void run(String... words) throws IOException, InterruptedException {
    assertEquals(0, new ProcessBuilder(words).inheritIO().start().waitFor(), List.of(words) + "");
  }

  @Test
  void healthAndStatusFollowEveryPart() throws Exception {
    var ports = Ports.free();
    try (var heddle = Instance.start(data, ports)) {
      assertServes(heddle);
      assertEquals(0, heddle.heddlectl("apply", rows("first", 1)).status());
      whenABundleStops(heddle);
      whenTheDiskIsFull(heddle);
      heddle.kill();
    }
    Files.delete(store.resolve("filler"));
    killWhileItStarts(ports);
    try (var heddle = Instance.start(data, ports)) {
      assertServes(heddle);
      assertTrue(heddle.console("heddle:show", "first0").output().contains("first0"));
      whenTheConsoleStops(heddle);
    }
  }

  /** Its own files are incomplete at that time. */
  private void killWhileItStarts(Ports ports) throws Exception {
    try (var heddle = Instance.launch(data, ports)) {
      heddle.awaitLine("Heddle starts");
      Thread.sleep(1_500);
      heddle.kill();
    }
  }

  private static void whenABundleStops(Instance heddle) throws Exception {
    assertEquals(0, heddle.console("bundle:stop", "io.heddle.southbound-ovsdb").status());
    assertDoesNotServe(
        heddle,
        "bundle io.heddle.southbound-ovsdb is not active",
        "OVSDB does not listen on port " + heddle.ports().ovsdb());
    assertEquals(0, heddle.console("bundle:start", "io.heddle.southbound-ovsdb").status());
    assertServes(heddle);
  }

  /** Heddle reports the failure until the disk has room. */
  private void whenTheDiskIsFull(Instance heddle) throws Exception {
    try (var filler = Files.newOutputStream(store.resolve("filler"))) {
      byte[] page = new byte[4096];
      while (true) {
        filler.write(page);
      }
    } catch (IOException e) {
      // The disk is full.
    }
    assertNotEquals(0, heddle.heddlectl("apply", rows("lost", 500)).status());
    // The commit that hits the full disk may only report a timeout; the next one reports the cause.
    assertDoesNotServe(heddle, "the store accepts no commits: ", "a write to the log failed");
  }

  private static void whenTheConsoleStops(Instance heddle) throws Exception {
    // The command ends its own SSH session, so its exit status means nothing.
    heddle.console("bundle:stop", "org.apache.karaf.shell.ssh");
    awaitReasons(
        heddle,
        "bundle org.apache.karaf.shell.ssh is not active",
        "the console (ssh) does not listen on port " + heddle.ports().ssh());
  }

  private static void assertServes(Instance heddle) throws Exception {
    assertEquals(ServingStatus.SERVING, heddle.awaitHealth(ServingStatus.SERVING));
    var status = heddle.console("heddle:status");
    assertEquals(0, status.status(), status.output());
    assertTrue(status.output().startsWith("ready     yes"), status.output());
  }

  private static void assertDoesNotServe(Instance heddle, String... reasons) throws Exception {
    awaitReasons(heddle, reasons);
    for (var status :
        List.of(
            heddle.console("heddle:status"),
            heddle.console("heddle:status", "--json"),
            heddle.heddlectl("status"))) {
      assertNotEquals(0, status.status(), status.output());
      assertNames(status.output(), reasons);
    }
  }

  /**
   * Heddle checks its parts once a second. The first check that fails may see a bundle in the
   * middle of its stop, with its port still open.
   */
  private static void awaitReasons(Instance heddle, String... reasons) throws Exception {
    assertEquals(ServingStatus.NOT_SERVING, heddle.awaitHealth(ServingStatus.NOT_SERVING));
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    var status = heddle.heddlectl("status").output();
    while (!Stream.of(reasons).allMatch(status::contains) && System.nanoTime() < deadline) {
      Thread.sleep(200);
      status = heddle.heddlectl("status").output();
    }
    assertNames(status, reasons);
  }

  private static void assertNames(String text, String... reasons) {
    for (var reason : reasons) {
      assertTrue(text.contains(reason), text);
    }
  }

  /** Writes a file with this number of switches. */
  private String rows(String name, int count) throws IOException {
    var rows =
        IntStream.range(0, count)
            .mapToObj(i -> "{ \"kind\": \"LogicalSwitch\", \"name\": \"" + name + i + "\" }")
            .collect(Collectors.joining(",\n", "[", "]"));
    return Files.writeString(folder.resolve(name + ".json"), rows).toString();
  }
}
