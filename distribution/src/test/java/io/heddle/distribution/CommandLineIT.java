package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * All commands have the version of the distribution. {@code heddlectl} starts with its class
 * archive, and works without it.
 */
class CommandLineIT {
  private static final List<String> FILES = List.of("heddlectl.jar", "heddlectl.jsa", "release");

  @TempDir Path folder;

  @Test
  void classesComeFromTheArchiveInAnyFolder() throws Exception {
    var command = copy();
    assertTrue(source(command).contains("shared objects file"));
    leaveOutTheArchive();
    assertTrue(source(command).contains("heddlectl.jar"));
  }

  /** The jar has only the needed part of the library that writes certificates. */
  @Test
  void certificatesAreCreatedWithAndWithoutTheArchive() throws Exception {
    var command = copy();
    assertCreatesCertificate(command, "hv1");
    leaveOutTheArchive();
    assertCreatesCertificate(command, "hv2");
  }

  private void assertCreatesCertificate(Path command, String name) throws Exception {
    var pki = folder.resolve("pki");
    var line = List.of(command.toString(), "certificates", pki.toString(), "--chassis", name);
    var process = new ProcessBuilder(line).redirectErrorStream(true).start();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    assertTrue(Files.exists(pki.resolve(name + ".pem")), output);
  }

  /** Copies heddlectl and its files to the test's folder. */
  private Path copy() throws IOException {
    var lib = Files.createDirectories(folder.resolve("lib/heddlectl"));
    var command = Files.createDirectory(folder.resolve("bin")).resolve("heddlectl");
    Files.copy(Instance.HOME.resolve("bin/heddlectl"), command, StandardCopyOption.COPY_ATTRIBUTES);
    Files.copy(Instance.HOME.resolve("lib/java.sh"), folder.resolve("lib/java.sh"));
    Files.copy(Instance.HOME.resolve("lib/data.sh"), folder.resolve("lib/data.sh"));
    for (var file : FILES) {
      Files.copy(
          Instance.HOME.resolve("lib/heddlectl").resolve(file),
          lib.resolve(file),
          StandardCopyOption.COPY_ATTRIBUTES);
    }
    return command;
  }

  private void leaveOutTheArchive() throws IOException {
    Files.writeString(folder.resolve("lib/heddlectl/release"), "another Java");
  }

  /** Clients of ssh send the name of their locale, which the machine may not have. */
  @Test
  void namesBeyondAsciiNeedNoLocale() throws Exception {
    var command = Instance.HOME.resolve("bin/heddlectl").toString();
    var line = "exec \"$0\" apply \"$(printf 'b\\303\\274ro')\"";
    for (var locale : List.of("C", "xx_XX.UTF-8")) {
      var builder = new ProcessBuilder("sh", "-c", line, command).redirectErrorStream(true);
      builder.environment().put("LC_ALL", locale);
      var process = builder.start();
      var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(2, process.waitFor(), output);
      assertTrue(output.endsWith("heddlectl: cannot read büro: there is no such file\n"), output);
    }
  }

  @Test
  void commandsPrintTheVersion() throws Exception {
    var version = Files.readString(Instance.HOME.resolve("version")).strip();
    assertTrue(version.matches("[0-9.]+ \\(commit [0-9a-f]{12}.*\\)"), version);
    assertEquals("heddle " + version, version("heddle"));
    assertEquals("heddle-console " + version, version("heddle-console"));
    assertEquals("heddlectl " + version.replaceAll(" .*", ""), version("heddlectl"));
  }

  private static String version(String command) throws Exception {
    var path = Instance.HOME.resolve("bin").resolve(command).toString();
    var process = new ProcessBuilder(path, "--version").start();
    process.getOutputStream().close();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
  }

  /** The file from which Java loaded the command's main class. */
  private static String source(Path command) throws Exception {
    var builder = new ProcessBuilder(command.toString(), "--version").redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("JAVA_TOOL_OPTIONS", "-Xlog:class+load");
    var process = builder.start();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output
        .lines()
        .filter(line -> line.contains(" io.heddle.northbound.client.Heddlectl source: "))
        .findFirst()
        .orElseThrow(() -> new AssertionError(output));
  }
}
