package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.heddle.distribution.Instance.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The distribution as its users run it. */
class DistributionIT {
  private static final Duration STOP = Duration.ofSeconds(120);
  private static final Duration REFUSAL = Duration.ofSeconds(120);

  private static final String ROWS =
      """
      [ { "kind": "LogicalSwitch", "name": "web" },
        { "kind": "LogicalSwitchPort", "name": "vm1", "logical_switch": "web",
          "addresses": [ "0a:00:00:00:00:01 10.0.0.1" ] } ]
      """;

  @TempDir Path folder;

  @Test
  void startsAndStopsWithoutChangingTheDistribution() throws Exception {
    var before = files();
    var data = folder.resolve("data");
    try (var heddle = Instance.launch(data, Ports.free());
        var neighbour = Instance.launch(folder.resolve("neighbour"), Ports.free())) {
      heddle.awaitLine("Heddle is ready");
      neighbour.awaitLine("Heddle is ready");
      assertEquals(ServingStatus.SERVING, heddle.awaitHealth(ServingStatus.SERVING));
      assertConsole(heddle);
      try (var terminal = Terminal.open(heddle)) {
        terminal.line("heddle:status");
        // Closes the window while commands are running, which is worth no message.
        terminal.type("log:display\r".repeat(20));
      }
      assertKeysArePrivate(data);
      assertSeparate(heddle, neighbour);
      assertOthersAreRefused(heddle, data);
      heddle.terminate();
      assertEquals(0, heddle.awaitEnd(STOP), heddle.output());
      assertEquals(2, heddle.output().lines().count(), heddle.output());
      var log = Files.readString(data.resolve("log/heddle.log"));
      assertFalse(log.contains("Heddle does not work"), log);
      var late = heddle.console("heddle:status");
      assertNotEquals(0, late.status());
      assertTrue(late.output().contains("has ended"), late.output());
    }
    assertEquals(before, files());
  }

  /** Otherwise a bundle that is resolved while it is being configured sometimes does not start. */
  @Test
  void theFeaturesServiceStartsAfterAllOthers() throws IOException {
    var bundles = new Properties();
    try (var startup = Files.newBufferedReader(Instance.HOME.resolve("etc/startup.properties"))) {
      bundles.load(startup);
    }
    var levels = new TreeMap<Integer, TreeSet<String>>();
    bundles.forEach(
        (bundle, level) ->
            levels
                .computeIfAbsent(Integer.valueOf(level.toString()), l -> new TreeSet<>())
                .add(Path.of(bundle.toString()).getFileName().toString().replaceAll("-.*", "")));
    assertEquals(Set.of("org.apache.karaf.features.core"), levels.lastEntry().getValue());
  }

  @Test
  void hasTheLicenceAndTheDocumentation() throws IOException {
    assertTrue(Files.readString(Instance.HOME.resolve("LICENSE")).contains("Apache License"));
    assertTrue(Files.readString(Instance.HOME.resolve("NOTICE")).contains("Heddle"));
    assertTrue(Files.exists(Instance.HOME.resolve("docs/installation.md")));
    assertEquals(List.of(), Pages.deadLinks(Instance.HOME));
  }

  private static void assertConsole(Instance heddle) throws Exception {
    var status = heddle.console("heddle:status", "--json");
    assertEquals(0, status.status(), status.output());
    assertTrue(status.output().contains("\"ready\":true"), status.output());

    var unknown = heddle.console("heddle:show", "nothing");
    assertNotEquals(0, unknown.status());
    assertEquals("There is no logical switch nothing.", unknown.output().strip());

    var other =
        heddle.run(
            List.of(
                "ssh",
                "-F",
                "/dev/null",
                "-o",
                "BatchMode=yes",
                "-o",
                "IdentitiesOnly=yes",
                "-o",
                "StrictHostKeyChecking=no",
                "-o",
                "UserKnownHostsFile=/dev/null",
                "-p",
                "" + heddle.ports().ssh(),
                "karaf@127.0.0.1",
                "heddle:status"));
    assertNotEquals(0, other.status());
    assertTrue(other.output().contains("Permission denied (publickey)"), other.output());
  }

  private static void assertKeysArePrivate(Path data) throws IOException {
    try (var keys = Files.list(data.resolve("console"))) {
      for (var key : keys.toList()) {
        assertEquals(
            "rw-------",
            PosixFilePermissions.toString(Files.getPosixFilePermissions(key)),
            "" + key);
      }
    }
  }

  /** While an instance runs, no other can use its data folder or its ports. */
  private void assertOthersAreRefused(Instance heddle, Path data) throws Exception {
    assertRefusal(data, Ports.free(), "is in use by process ");
    var fresh = Ports.free();
    var taken =
        new Ports(
            fresh.openflow(),
            fresh.ovsdb(),
            heddle.ports().grpc(),
            fresh.northbound(),
            fresh.southbound(),
            fresh.ssh());
    assertRefusal(
        folder.resolve("other"), taken, "gRPC cannot listen on 127.0.0.1 port " + taken.grpc());
    var shared =
        new Ports(
            fresh.openflow(),
            fresh.openflow(),
            fresh.grpc(),
            fresh.northbound(),
            fresh.southbound(),
            fresh.ssh());
    assertRefusal(
        folder.resolve("other"), shared, "OVSDB cannot listen on 127.0.0.1 port " + shared.ovsdb());
  }

  @Test
  void refusesDataOfOthers() throws Exception {
    var older = Files.createDirectory(folder.resolve("older"));
    Files.writeString(older.resolve("version"), "heddle-data 0\n");
    var strange = Files.createDirectory(folder.resolve("strange"));
    Files.writeString(strange.resolve("thesis.txt"), "irreplaceable");
    assertAll(
        () -> assertRefusal(older, Ports.free(), "has the format "),
        () -> assertRefusal(strange, Ports.free(), "it contains thesis.txt"));
    assertEquals("irreplaceable", Files.readString(strange.resolve("thesis.txt")));
  }

  /**
   * Errors that the launcher cannot check in advance end the start too, with the message of the
   * failed part.
   */
  @Test
  void exitsIfAComponentFails() throws Exception {
    var data = Files.createDirectory(folder.resolve("data"));
    Files.writeString(data.resolve("version"), "heddle-data 1\n");
    Files.writeString(data.resolve("store"), "where there should be a folder");
    try (var failed = Instance.launch(data, Ports.free())) {
      assertNotEquals(0, failed.awaitEnd(Instance.PATIENCE));
      var lines = failed.output().lines().toList();
      assertEquals(2, lines.size(), failed.output());
      assertTrue(lines.get(1).startsWith("Heddle does not start: The data folder "), lines.get(1));
    }
  }

  /** Asserts that the start soon ends with an error status and a message of one line. */
  private static void assertRefusal(Path data, Ports ports, String why) throws Exception {
    try (var refused = Instance.launch(data, ports)) {
      assertNotEquals(0, refused.awaitEnd(REFUSAL));
      assertEquals(1, refused.output().lines().count(), refused.output());
      assertTrue(refused.output().startsWith("Heddle does not start: "), refused.output());
      assertTrue(refused.output().contains(why), refused.output());
    }
  }

  /** Two instances that run from one distribution have rows of their own. */
  private void assertSeparate(Instance one, Instance two) throws Exception {
    var rows = Files.writeString(folder.resolve("rows.json"), ROWS);
    var applied = one.heddlectl("apply", rows.toString());
    assertEquals(0, applied.status(), applied.output());
    assertTrue(one.console("heddle:show").output().contains("vm1"));
    assertFalse(two.console("heddle:show").output().contains("vm1"));
  }

  /** Size and modification time of each file of the distribution. */
  private static Map<String, String> files() throws IOException {
    var files = new TreeMap<String, String>();
    try (var tree = Files.walk(Instance.HOME)) {
      for (var file : tree.toList()) {
        files.put(
            file.toString(),
            Files.isDirectory(file)
                ? ""
                : Files.size(file) + " " + Files.getLastModifiedTime(file));
      }
    }
    return files;
  }
}
