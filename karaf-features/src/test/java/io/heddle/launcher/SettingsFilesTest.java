package io.heddle.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.felix.utils.properties.TypedProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Settings and variables as editors, container tools and other systems write them. */
class SettingsFilesTest {
  private static final Path ASSEMBLY = Path.of("../distribution/src/main/assembly");

  private static final String TEXT =
      """
      # Büro
      data = /srv/büro
      tls.key = /srv/a b/key\\u00e9.pem
      grpc.port = 50052
      grpc.tls = true
      """;

  private static final Map<String, String> VALUES =
      Map.of(
          "data", "/srv/büro",
          "tls.key", "/srv/a b/keyé.pem",
          "grpc.port", "50052",
          "grpc.tls", "true");

  @TempDir Path folder;

  private LauncherSettings read(byte[] file, Map<String, String> environment) throws Exception {
    return LauncherSettings.read(
        Files.write(folder.resolve(LauncherSettings.FILE), file), environment);
  }

  private LauncherSettings read(String text, String encoding) throws Exception {
    return read(text.getBytes(Charset.forName(encoding)), Map.of());
  }

  /** The launcher and the container must read the same values. */
  private static void check(Map<String, String> expected, LauncherSettings settings)
      throws Exception {
    // The container decodes its files in this way.
    var container = new TypedProperties((name, key, value) -> "");
    var in = new ByteArrayInputStream(settings.forContainer());
    container.load(new InputStreamReader(in, StandardCharsets.ISO_8859_1));
    for (var setting : new TreeMap<>(expected).entrySet()) {
      assertEquals(setting.getValue(), settings.text(setting.getKey()));
      assertEquals(setting.getValue(), container.get(setting.getKey()), "in the container");
    }
  }

  @Test
  void formsOfAFile() throws Exception {
    check(VALUES, read(TEXT, "UTF-8"));
    check(VALUES, read("\uFEFF" + TEXT.substring(7), "UTF-8"));
    check(VALUES, read(TEXT.replace("\n", "\r\n"), "UTF-8"));
    check(VALUES, read(TEXT.strip(), "UTF-8"));
    check(VALUES, read(TEXT.replace(" = ", "\t=\t").replace("\n", " \t\n"), "UTF-8"));
    check(VALUES, read(TEXT.replace(" = ", ": "), "UTF-8"));
    check(VALUES, read(TEXT.replaceAll("= (.*)", "= \"$1\""), "UTF-8"));
    check(VALUES, read(TEXT.replaceAll("= (.*)", "='$1' "), "UTF-8"));
    check(VALUES, read(TEXT.replace(" = ", " =\u00a0"), "UTF-8"));
    check(VALUES, read(TEXT.replace("\n", "\r"), "UTF-8"));
    for (var encoding : List.of("UTF-16", "x-UTF-16LE-BOM")) {
      check(VALUES, read(TEXT, encoding));
    }
  }

  /** Otherwise the comment would be a part of the value, such as the name of the data folder. */
  @Test
  void aCommentBehindAValueIsNamed() throws Exception {
    var settings = read("data = /srv/x # new\nssh.port = \"/srv/x # 2\"", "UTF-8");
    var message = assertThrows(StartFailure.class, () -> settings.text("data")).getMessage();
    assertTrue(message.contains("\"/srv/x # new\"; put the comment in a line of its own"), message);
    assertEquals("/srv/x # 2", settings.text("ssh.port"));
  }

  @Test
  void anUnknownEncodingIsNamed() {
    var message = assertThrows(StartFailure.class, () -> read(TEXT, "ISO-8859-1")).getMessage();
    assertTrue(
        message.endsWith(
            ".cfg cannot be read: line 1 is not in UTF-8; save it as plain text in UTF-8"),
        message);
  }

  @Test
  void aMissingFileIsNamed() {
    var file = folder.resolve("none");
    assertEquals(
        "there is no configuration " + file + " (see HEDDLE_ETC)",
        assertThrows(StartFailure.class, () -> LauncherSettings.read(file, Map.of())).getMessage());
  }

  /** Docker keeps quotation marks in the files that it reads, and carriage returns. */
  @Test
  void formsOfVariables() throws Exception {
    var file = Files.readAllBytes(ASSEMBLY.resolve("etc/io.heddle.cfg"));
    for (var form : List.of("%s", "\"%s\"", "'%s'", " %s ", "%s\r", "\"%s\"\r")) {
      var settings =
          read(
              file,
              Map.of(
                  "HEDDLE_DATA", form.formatted("/srv/{büro}\\x"),
                  "HEDDLE_GRPC_PORT", form.formatted("50052"),
                  "HEDDLE_GRPC_TLS", form.formatted("true")));
      settings.checkTls();
      assertEquals(50052, settings.port("grpc.port"));
      check(Map.of("data", "/srv/{büro}\\x", "grpc.port", "50052", "grpc.tls", "true"), settings);
    }
  }

  @Test
  void mistypedNamesAreReported() throws Exception {
    var settings =
        read(
            "grpc.prot = 1\ngrpc.port = ${env:HEDDLE_MINE:-2}\n".getBytes(StandardCharsets.UTF_8),
            Map.of(
                "HEDDLE_MINE", "3",
                "HEDDLE_GRPC_PROT", "4",
                "HEDDLE_HEAP", "2g",
                "HEDDLE_SERVICE_HOST", "10.0.0.1",
                "HEDDLE_PORT", "tcp://10.0.0.1:50051",
                "HEDDLE_PORT_50051_TCP_ADDR", "10.0.0.1",
                "HOME", "/root"));
    assertEquals(
        List.of(
            "the setting grpc.prot is unknown and has no effect",
            "the variable HEDDLE_GRPC_PROT is unknown and has no effect"),
        settings.unknown());
  }

  @Test
  void namesThatDifferOnlyInCaseDoNotReachTheContainer() throws Exception {
    var capitals = "Southbound.Port = 7642\n".getBytes(StandardCharsets.UTF_8);
    var failure = assertThrows(StartFailure.class, () -> read(capitals, Map.of()));
    assertTrue(
        failure.getMessage().matches("Southbound.Port in .* write southbound.port"),
        failure::getMessage);
    var unknown = read("mine = 1\nMine = 2\n".getBytes(StandardCharsets.UTF_8), Map.of());
    assertFalse(new String(unknown.forContainer(), StandardCharsets.UTF_8).contains("ine="));
  }

  @Test
  void kubernetesIsAlwaysStrict() throws Exception {
    var kept =
        "kubernetes.strict = ${env:HEDDLE_KUBERNETES_STRICT:-}".getBytes(StandardCharsets.UTF_8);
    for (var file : List.of(kept, new byte[0])) {
      read(file, Map.of());
      read(file, Map.of("HEDDLE_KUBERNETES_STRICT", "true"));
      var failure =
          assertThrows(
              StartFailure.class, () -> read(file, Map.of("HEDDLE_KUBERNETES_STRICT", "false")));
      assertTrue(failure.getMessage().endsWith("remove the setting"), failure::getMessage);
    }
    assertThrows(StartFailure.class, () -> read("kubernetes.strict = False", "UTF-8"));
  }

  @Test
  void allNamesAreKnown() throws Exception {
    var file = new Properties();
    try (var in = Files.newBufferedReader(ASSEMBLY.resolve("etc/io.heddle.cfg"))) {
      file.load(in);
    }
    assertEquals(file.stringPropertyNames(), UnknownSettings.SETTINGS);
    for (var variable : UnknownSettings.VARIABLES) {
      assertTrue(
          variable.equals("HEDDLE_JVM_FLAGS")
              || Files.readString(Path.of("../docs/configuration.md")).contains(variable),
          variable);
    }
  }

  /** Starts bin/heddle with a Java that prints its options. */
  @Test
  void variablesOfTheCommandMayHaveQuotationMarks() throws Exception {
    var java = Files.createDirectories(folder.resolve("java/bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"$@\" \"$HEDDLE_LOG_LEVEL\" \"$LC_ALL\"\n");
    assertTrue(java.toFile().setExecutable(true));
    Files.writeString(folder.resolve("java/release"), "JAVA_VERSION=\"25.0.1\"\n");
    var command = new ProcessBuilder("sh", ASSEMBLY.resolve("bin/heddle").toString(), "run");
    command.redirectErrorStream(true);
    command.environment().keySet().removeIf(name -> name.startsWith("LC_") || name.equals("LANG"));
    command.environment().put("HEDDLE_JAVA_HOME", "\"" + folder.resolve("java") + "\"\r");
    command.environment().put("HEDDLE_HEAP", "'2g'");
    command.environment().put("HEDDLE_JAVA_OPTS", "-Da=\"b\" -Dc=\"d\"");
    command.environment().put("HEDDLE_LOG_LEVEL", "DEBUG\r");
    var process = command.start();
    var lines =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
            .lines()
            .toList();
    assertEquals(0, process.waitFor(), lines::toString);
    for (var expected : List.of("-Xmx2g", "-Da=\"b\"", "-Dc=\"d\"", "DEBUG", "C.UTF-8")) {
      assertTrue(lines.contains(expected), () -> expected + " in " + lines);
    }
  }
}
