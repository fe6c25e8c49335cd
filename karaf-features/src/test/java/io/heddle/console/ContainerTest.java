package io.heddle.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.northbound.client.console.ConsoleCommands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Properties;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * The Containerfile and {@code it/packaging/image}, which builds an image with it, fit each other
 * and the distribution. {@code make image} takes minutes, so no other test runs it.
 */
class ContainerTest {
  private static final Path TOP = Path.of("..");
  private static final Path ASSEMBLY = TOP.resolve("distribution/src/main/assembly");

  /** The lines of the Containerfile by their first word, such as "USER". */
  private static Map<String, List<String>> file;

  private static String script;

  @BeforeAll
  static void read() throws Exception {
    var text = Files.readString(TOP.resolve("distribution/src/container/Containerfile"));
    file =
        text.replaceAll("(?m)^#.*\n", "")
            .replaceAll("\\\\\n *", "")
            .lines()
            .map(line -> line.split(" ", 2))
            .collect(
                Collectors.groupingBy(
                    words -> words[0], Collectors.mapping(words -> words[1], Collectors.toList())));
    script = Files.readString(TOP.resolve("it/packaging/image"));
  }

  private static String only(String instruction) {
    assertEquals(1, file.getOrDefault(instruction, List.of()).size(), instruction);
    return file.get(instruction).get(0);
  }

  /** The first groups of all matches. */
  private static NavigableSet<String> found(String pattern, String text) {
    return Pattern.compile(pattern, Pattern.MULTILINE)
        .matcher(text)
        .results()
        .map(match -> match.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void theImageRunsCommandsOfTheDistribution() {
    var copied = only("COPY").split(" ", -1);
    assertTrue(script.contains("\"$work/context/" + copied[0] + "\""), "the folder to copy");
    var commands = found("(" + copied[1] + "/[\\w/-]+)", only("ENTRYPOINT") + only("HEALTHCHECK"));
    assertEquals(2, commands.size(), commands::toString);
    for (var command : commands) {
      var path = ASSEMBLY.resolve(command.substring(copied[1].length() + 1));
      assertTrue(Files.isExecutable(path), path::toString);
    }
  }

  @Test
  void theHealthCheckIsACommandOfTheConsole() {
    var check = only("HEALTHCHECK");
    assertTrue(ConsoleCommands.names().contains(check.replaceFirst(".* ", "")), check);
  }

  @Test
  void theUserOwnsTheVolumeWithTheData() {
    var user = only("USER");
    var folder = only("VOLUME");
    assertTrue((only("ENV") + " ").contains("HEDDLE_DATA=" + folder + " "), only("ENV"));
    var setup = file.get("RUN").get(0);
    assertTrue(setup.contains(" --no-create-home " + user + " "), setup);
    assertTrue(
        setup.contains("install --directory --owner=" + user + " --mode=0700 " + folder), setup);
  }

  @Test
  void hostsReachTheExposedPorts() throws Exception {
    var settings = new Properties();
    try (var in = Files.newBufferedReader(ASSEMBLY.resolve("etc/io.heddle.cfg"))) {
      settings.load(in);
    }
    var ports =
        List.of("openflow.port", "ovsdb.port", "ipfix.port").stream()
            .map(name -> found(":-(\\d+)}", settings.getProperty(name)).first())
            .collect(Collectors.joining(" "));
    assertEquals(ports + "/udp", only("EXPOSE"));
  }

  @Test
  void theScriptFindsItsFilesAndPrograms() throws Exception {
    var files = found("\\$top/([\\w./-]+)", script);
    assertTrue(files.contains("it/packaging/check-image"), files::toString);
    files.remove("distribution/target"); // Builds create it.
    files.forEach(name -> assertTrue(Files.exists(TOP.resolve(name)), name));
    var arguments = found("--build-arg (\\w+)=", script);
    assertEquals(found("^(\\w+)=", only("ARG")), arguments);
    var setup = Files.readString(TOP.resolve("it/setup"));
    var installed = found("(?s)\\[image]='(.*?)'", setup).first();
    var builders = "\\b(buildah|mmdebstrap)\\b";
    assertEquals(found(builders, script), found(builders, installed));
  }

  /** Without a registry, the image has Java and SSH from Debian, as the Debian package does. */
  @Test
  void theImageHasAllThatThePackageDependsOn() throws Exception {
    var control = Files.readString(TOP.resolve("distribution/src/debian/control"));
    var needed = found("^ (?!\\$)([a-z][^,\\n]*),?$", dependencies(control));
    assertTrue(needed.size() > 1, needed::toString);
    var included = found("([\\w.+-]+)", found("--include=(\\S+)", script).first());
    needed.removeIf(
        alternatives -> !Collections.disjoint(found("([\\w.+-]+)", alternatives), included));
    assertEquals(new TreeSet<>(), needed, "not in the image");
  }

  private static String dependencies(String control) {
    return found("(?s)\nPackage: heddle\n.*?\nDepends: (.*?)\n\\w", control).first();
  }
}
