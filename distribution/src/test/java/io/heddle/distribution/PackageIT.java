package io.heddle.distribution;

import static io.heddle.distribution.DebianPackage.SCRIPTS;
import static io.heddle.distribution.DebianPackage.install;
import static io.heddle.distribution.DebianPackage.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.distribution.Instance.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Debian package, installed into an empty root directory. */
class PackageIT {
  /** What {@code it/setup} has unpacked, because installing it would change the machine. */
  private static final Path PACKAGES = Path.of("..", ".run", "packages").toAbsolutePath();

  /** What {@code systemd-analyze security} may find, in tenths. Java needs some of it. */
  private static final int EXPOSURE = 15;

  @TempDir static Path folder;
  private static Path built;
  private static Path machine;

  @BeforeAll
  static void build() throws Exception {
    built = DebianPackage.get().file();
    machine = DebianPackage.get().installed();
  }

  @Test
  @Tag("long")
  void demoRunsFromTheInstalledPackage() throws Exception {
    var environment = new HashMap<>(environment(Ports.free()));
    environment.put("HEDDLE_COMMANDS", "/usr/bin");
    environment.put("DEMO_FOLDER", folder.resolve("demo").toString());
    environment.put("LAB_PREFIX", "p" + ThreadLocalRandom.current().nextInt(1 << 24));
    var output = installed(environment, SCRIPTS.resolveSibling("demo/demo"), "--once");
    assertTrue(output.contains("PASS: 10 of 10 packets"), output);
  }

  @Test
  void aptFindsAllThatThePackageNeeds() throws Exception {
    var plan = run(Map.of(), "apt-get", "install", "--simulate", built);
    assertTrue(plan.contains("Inst heddle "), plan);
  }

  @Test
  void theBillOfMaterialsListsExactlyTheJarsOfThePackage() throws Exception {
    var home = machine.resolve("usr/share/heddle");
    assertEquals(Libraries.found(home), Libraries.listed(home));
    assertEquals(Libraries.found(home).size(), Libraries.found(machine).size());
  }

  /** With the sample settings for one controller. */
  @Test
  void systemdRunsTheService() throws Exception {
    var unit = "/lib/systemd/system/heddle.service";
    installed(Map.of(), "systemd-analyze", "verify", "--recursive-errors=no", unit);
    installed(
        Map.of(), "systemd-analyze", "security", "--offline=yes", "--threshold=" + EXPOSURE, unit);
    var script = Files.readString(Path.of("src/test/resources/service"));
    installed(Map.of(), SCRIPTS.resolve("booted"), "bash", "-c", script);
  }

  @Test
  void everyCommandHasItsManPageAndCompletions() throws Exception {
    var script = Path.of("src/test/resources/completion").toAbsolutePath();
    installed(Map.of(), script, PACKAGES);
  }

  static Map<String, String> environment(Ports ports) {
    return Map.of(
        "HEDDLE_OPENFLOW_PORT",
        "" + ports.openflow(),
        "HEDDLE_OVSDB_PORT",
        "" + ports.ovsdb(),
        "HEDDLE_GRPC_PORT",
        "" + ports.grpc(),
        "HEDDLE_SERVER",
        "127.0.0.1:" + ports.grpc(),
        "HEDDLE_NORTHBOUND_PORT",
        "" + ports.northbound(),
        "HEDDLE_SOUTHBOUND_PORT",
        "" + ports.southbound(),
        "HEDDLE_SSH_PORT",
        "" + ports.ssh(),
        "HEDDLE_WEB_PORT",
        "0",
        "HEDDLE_METRICS_PORT",
        "0");
  }

  @Test
  void upgradesAndRemovalKeepConfigurationAndData() throws Exception {
    var root = Files.createDirectory(folder.resolve("root"));
    install(root, built);
    var version = Files.readString(root.resolve("usr/share/heddle/version"));
    assertTrue(version.matches("[0-9.]+ \\(commit [0-9a-f]{12}.*\\)\n"), version);
    assertTrue(Files.readString(root.resolve("etc/passwd")).contains("heddle:x:"));
    assertEquals(List.of(), Pages.deadLinks(root.resolve("usr/share/doc/heddle")));
    var enabled = root.resolve("etc/systemd/system/multi-user.target.wants/heddle.service");
    assertTrue(Files.isSymbolicLink(enabled), "starts at each boot");
    var settings = root.resolve("etc/heddle/io.heddle.cfg");
    var changed = Files.readString(settings) + "# mine\n";
    Files.writeString(settings, changed);
    var variables = Files.writeString(root.resolve("etc/default/heddle"), "HEDDLE_HEAP=3g\n");
    var store = Files.createDirectories(root.resolve("var/lib/heddle/store"));

    install(root, nextVersion());
    assertEquals(
        "9.0 (commit unknown)\n", Files.readString(root.resolve("usr/share/heddle/version")));
    assertEquals(changed, Files.readString(settings));
    assertEquals("HEDDLE_HEAP=3g\n", Files.readString(variables));
    assertTrue(Files.exists(store));

    install(root, "--remove");
    assertFalse(Files.exists(root.resolve("usr/share/heddle")));
    assertEquals(changed, Files.readString(settings));
    assertTrue(Files.exists(store));

    var moved = Files.createDirectories(root.resolve("var/backups/heddle"));
    var backup = Files.createFile(moved.resolve("heddle-20260101T020000Z-r7.backup"));
    Files.createSymbolicLink(root.resolve("var/lib/heddle/backups"), moved);
    Files.createFile(root.resolve("var/lib/heddle/by-hand.backup"));
    install(root, "--purge");
    assertTrue(Files.exists(backup) && Files.exists(moved.resolve("by-hand.backup")));
    assertFalse(Files.exists(root.resolve("var/lib/heddle")));
    assertFalse(Files.exists(root.resolve("etc/heddle")));
  }

  /** The same package as version 9.0, with another default configuration. */
  private static Path nextVersion() throws Exception {
    var content = folder.resolve("next");
    run(Map.of(), "dpkg-deb", "--raw-extract", built, content);
    var control = content.resolve("DEBIAN/control");
    Files.writeString(
        control, Files.readString(control).replaceAll("(?m)^Version: .*", "Version: 9.0"));
    Files.writeString(content.resolve("usr/share/heddle/version"), "9.0 (commit unknown)\n");
    Files.writeString(content.resolve("etc/heddle/io.heddle.cfg"), "# theirs\n");
    var next = folder.resolve("next.deb");
    run(Map.of(), "dpkg-deb", "--build", "-Znone", content, next);
    return next;
  }

  /** Runs a command that sees the package as if it were installed on this machine. */
  private static String installed(Map<String, String> environment, Object... command)
      throws IOException, InterruptedException {
    var words = Stream.concat(Stream.of(SCRIPTS.resolve("installed"), machine), Stream.of(command));
    return run(environment, words.toArray());
  }
}
