package io.heddle.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FreePort;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Invalid settings and failed starts, each with a one-line reason. */
class LauncherTest {
  @TempDir Path folder;

  private LauncherSettings settings(Map<String, String> environment, String... lines)
      throws Exception {
    var file = Files.writeString(folder.resolve("io.heddle.cfg"), String.join("\n", lines));
    return LauncherSettings.read(file, environment);
  }

  @Test
  void environmentOverridesADefault() throws Exception {
    var lines = new String[] {"data = ${env:HEDDLE_DATA:-${user.home}/data}"};
    assertEquals("/srv/x", settings(Map.of("HEDDLE_DATA", "/srv/x"), lines).text("data"));
    var home = System.getProperty("user.home") + "/data";
    assertEquals(home, settings(Map.of(), lines).text("data"));
    assertEquals(home, settings(Map.of("HEDDLE_DATA", ""), lines).text("data"));
  }

  @Test
  void valuesAreNotExpandedTwice() throws Exception {
    var settings =
        settings(Map.of("A", "$1 \\ x", "B", "${env:B}"), "a = ${env:A}", "b = ${env:B}");
    assertEquals("$1 \\ x", settings.text("a"));
    assertEquals("${env:B}", settings.text("b"));
  }

  @Test
  void invalidPortsAreRefused() throws Exception {
    for (var wrong : new String[] {"70000", "-1", "http", "", "0", "6653 x"}) {
      var settings = settings(Map.of(), "grpc.port = " + wrong);
      var refusal = assertThrows(StartFailure.class, () -> settings.port("grpc.port"), wrong);
      assertTrue(refusal.getMessage().contains("grpc.port"), refusal.getMessage());
    }
    assertEquals(65535, settings(Map.of(), "grpc.port = 65535 ").port("grpc.port"));
    assertThrows(StartFailure.class, () -> settings(Map.of()).port("grpc.port"));
  }

  /** The container reads every value except "true" as "false". */
  @Test
  void otherWordsForTrueAreRefused() throws Exception {
    var line = "grpc.tls = ${env:HEDDLE_GRPC_TLS:-false}";
    for (var wrong : new String[] {"yes", "on", "1", "ture"}) {
      var settings = settings(Map.of("HEDDLE_GRPC_TLS", wrong), line);
      var refusal = assertThrows(StartFailure.class, settings::checkTls, wrong);
      assertTrue(refusal.getMessage().endsWith("neither true nor false: \"" + wrong + "\""));
    }
    for (var right : new String[] {"true", "TRUE", "false", "no", "off", "0", ""}) {
      settings(Map.of("HEDDLE_GRPC_TLS", right), line).checkTls();
    }
  }

  /** If Heddle ignored the variable, users would believe that it takes effect. */
  @Test
  void variableThatAnOlderFileLacksIsRefused() throws Exception {
    var variable = Map.of("HEDDLE_SOUTHBOUND_TLS", "true");
    var line = "southbound.tls = ${env:HEDDLE_SOUTHBOUND_TLS:-false}";
    var message = assertThrows(StartFailure.class, () -> settings(variable)).getMessage();
    assertTrue(message.endsWith("add the line \"" + line + "\""), message);
    assertEquals("true", settings(variable, line).text("southbound.tls"));
  }

  @Test
  void portInUseIsReported() throws Exception {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var text = new StringBuilder();
      for (var use : PortCheck.USES) {

        text.append(use.prefix()).append(".address = 127.0.0.1\n");
        text.append(use.prefix()).append(".port = ");
        text.append(use.prefix().equals("ovsdb") ? taken.getLocalPort() : FreePort.next());
        text.append("\n");
      }
      var settings = settings(Map.of(), text.toString());
      var message = assertThrows(StartFailure.class, () -> PortCheck.check(settings)).getMessage();
      assertTrue(
          message.startsWith("OVSDB cannot listen on 127.0.0.1 port " + taken.getLocalPort()),
          message);
      assertTrue(message.contains("HEDDLE_OVSDB_PORT"), message);
    }
  }

  @Test
  void dataFolderIsLocked() throws Exception {
    var data = folder.resolve("a/b");
    try (var taken = DataFolder.take(data)) {
      var own = ProcessHandle.current().pid();
      assertEquals(own + "\n", Files.readString(data.resolve("lock")));
      // Within one process, Java reports a locked file with this exception. The distribution's test
      // covers two processes.
      // does.
      assertThrows(
          java.nio.channels.OverlappingFileLockException.class, () -> DataFolder.take(data));
      assertEquals(data, taken.path());
    }
    try (var again = DataFolder.take(data)) {
      assertEquals(DataFolder.VERSION, Files.readString(again.path().resolve("version")).strip());
    }
  }

  @Test
  void onlyTheContainersFilesAreRecreated() throws Exception {
    try (var data = DataFolder.take(folder.resolve("data"))) {
      Files.createDirectories(data.run().resolve("cache/bundle1"));
      var stale = Files.writeString(data.run().resolve("cache/bundle1/half"), "");
      var kept = Files.createDirectories(data.path().resolve("store")).resolve("log");
      Files.writeString(kept, "rows");
      var outside = Files.writeString(folder.resolve("outside"), "not ours");
      Files.createSymbolicLink(data.run().resolve("link"), outside);
      data.renew();
      assertFalse(Files.exists(stale));
      assertEquals("rows", Files.readString(kept));
      assertEquals("not ours", Files.readString(outside));
    }
  }

  @Test
  void theBundleForKubernetesIsInstalledOnlyIfItIsEnabled() throws Exception {
    var etc = Files.createDirectory(folder.resolve("etc"));
    var bundles =
        "a.jar=30\nreference\\:file\\:io/heddle/northbound-kubernetes/1/k.jar=80\nz.jar=80";
    Files.writeString(etc.resolve("startup.properties"), bundles);
    Files.writeString(etc.resolve("config.properties"), "");
    Files.writeString(etc.resolve("org.apache.karaf.command.acl.heddle.cfg"), "");
    try (var data = DataFolder.take(folder.resolve("data"))) {
      var copy = data.configuration(etc, etc, settings(Map.of())).resolve("startup.properties");
      assertEquals("a.jar=30\n\nz.jar=80", Files.readString(copy));
      data.configuration(etc, etc, settings(Map.of(), "kubernetes.enabled = True"));
      assertEquals(bundles, Files.readString(copy));
      var yes = settings(Map.of(), "kubernetes.enabled = yes");
      assertThrows(StartFailure.class, () -> data.configuration(etc, etc, yes));
    }
  }

  @Test
  void configurationIsCopiedAndWritable() throws Exception {
    var etc = Files.createDirectories(folder.resolve("etc/scripts")).getParent();
    var original = Files.writeString(etc.resolve("a.cfg"), "level = INFO");
    Files.writeString(etc.resolve("scripts/b.script"), "// b");
    var settings = settings(Map.of(), "grpc.tls = true ");
    var link = Files.createSymbolicLink(folder.resolve("link"), etc);
    assertTrue(original.toFile().setReadOnly());
    Files.writeString(etc.resolve("startup.properties"), "older.jar = 30");
    var shipped = Files.createDirectory(folder.resolve("shipped"));
    Files.writeString(shipped.resolve("startup.properties"), "newer.jar = 30");
    Files.writeString(shipped.resolve("config.properties"), "");
    Files.writeString(shipped.resolve("org.apache.karaf.command.acl.heddle.cfg"), "");
    try (var data = DataFolder.take(folder.resolve("data"))) {
      var copy = data.configuration(link, shipped, settings);
      assertEquals("newer.jar = 30", Files.readString(copy.resolve("startup.properties")));
      assertTrue(Files.readString(copy.resolve("scripts/heddle.script")).contains("Terminals"));
      assertEquals("// b", Files.readString(copy.resolve("scripts/b.script")));
      assertTrue(Files.readString(copy.resolve("io.heddle.cfg")).contains("\ngrpc.tls=true\n"));
      assertTrue(
          PosixFilePermissions.toString(Files.getPosixFilePermissions(copy.resolve("a.cfg")))
              .startsWith("rw"));
      Files.writeString(copy.resolve("a.cfg"), "level = DEBUG");
      assertEquals("level = INFO", Files.readString(original));
    }
  }

  @Test
  void dataOfAnotherFormatOrProgramIsRefused() throws Exception {
    var other = Files.createDirectory(folder.resolve("other"));
    Files.writeString(other.resolve("version"), "heddle-data 99\n");
    var message = assertThrows(StartFailure.class, () -> DataFolder.take(other)).getMessage();
    assertTrue(message.contains("\"heddle-data 99\""), message);

    var theirs = Files.createDirectory(folder.resolve("theirs"));
    Files.writeString(theirs.resolve("letter"), "dear");
    assertThrows(StartFailure.class, () -> DataFolder.take(theirs));
    assertFalse(Files.exists(theirs.resolve("lock")));

    var file = Files.writeString(folder.resolve("file"), "");
    assertEquals(
        "the data folder %1$s cannot be used: %1$s is a file, not a folder".formatted(file),
        assertThrows(StartFailure.class, () -> DataFolder.take(file)).getMessage());
  }

  @Test
  void keysAreCreatedOnce() throws Exception {
    var console = folder.resolve("console");
    ConsoleKeys.ensure(console);
    var key = Files.readString(console.resolve("key"));
    Files.writeString(console.resolve("keys.properties"), "someone=AAAA,ssh\n");
    ConsoleKeys.ensure(console);
    assertEquals(key, Files.readString(console.resolve("key")));
    assertEquals("someone=AAAA,ssh\n", Files.readString(console.resolve("keys.properties")));
  }

  @Test
  void rowsAndLogsOfAnOlderVersionAreClosedToOtherUsers() throws Exception {
    var open = PosixFilePermissions.fromString("rwxr-xr-x");
    try (var data = DataFolder.take(Files.setPosixFilePermissions(folder, open))) {
      for (var name : List.of("store", "log")) {
        Files.setPosixFilePermissions(Files.createDirectory(folder.resolve(name)), open);
      }
      data.renew();
      for (var name : List.of("store", "log", "run")) {
        var mode = Files.getPosixFilePermissions(folder.resolve(name));
        assertEquals("rwx------", PosixFilePermissions.toString(mode), name);
      }
    }
  }
}
