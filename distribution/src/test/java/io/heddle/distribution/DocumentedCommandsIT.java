package io.heddle.distribution;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each command and option of heddlectl and of the console that the manual prints works in the
 * distribution. The test runs {@code commands/session.txt}, and then the manual's own examples.
 * Rows and files that these name may be missing, but each command and option must succeed at least
 * once. Everything runs on a machine of the lab, which has no route to the addresses in the
 * examples.
 */
class DocumentedCommandsIT {
  private static final Path FILES = Path.of("src/test/resources/commands").toAbsolutePath();

  private static final List<Path> SOURCES =
      List.of(
          Path.of("../northbound/heddlectl/src/main/java/io/heddle/northbound/client"),
          Path.of("../karaf-features/src/main/java/io/heddle/console"));

  private static final Pattern CRASH =
      Pattern.compile(
          "\\w(Exception|Error)\\b|\tat |Command not found|Error executing command \\w");

  /** Ends a line of the session that must fail, with a part of its message. */
  private static final String FAILS = " # fails with: ";

  private static final int USAGE = 2;

  @TempDir static Path folder;

  private static LabHosts lab;
  private static Shell shell;

  private final Set<String> worked = new HashSet<>();

  @BeforeAll
  static void start() throws Exception {
    lab = LabHosts.up(6640);
    lab.call("machine", "ctl");
    var bash = lab.command("exec", "ctl", "bash");
    bash.environment().put("PATH", Instance.HOME.resolve("bin") + ":" + System.getenv("PATH"));
    bash.environment().put("HEDDLE_JAVA_OPTS", QuickStart.JAVA_OPTIONS);
    shell = new Shell(bash, folder.resolve("transcript"));
    shell.succeed("cd '%s' && cp '%s'/* . && . ./functions.sh".formatted(folder, FILES));
  }

  @AfterAll
  static void stop() throws Exception {
    if (shell != null) {
      shell.close();
    }
    if (lab != null) {
      lab.close();
    }
  }

  @TestFactory
  Stream<DynamicTest> commands() throws IOException {
    var session =
        Files.readAllLines(FILES.resolve("session.txt")).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .toList();
    var shapes = new HashSet<List<String>>();
    var examples =
        printed()
            .filter(PrintedCommand::isExample)
            .filter(example -> shapes.add(example.shape()))
            .toList();
    var tests = new ArrayList<DynamicTest>();
    for (var line : session) {
      if (line.equals("examples")) {
        examples.forEach(
            example ->
                tests.add(DynamicTest.dynamicTest("example " + example, () -> run(example))));
      } else {
        tests.add(DynamicTest.dynamicTest(line, () -> run(line)));
      }
    }
    tests.add(DynamicTest.dynamicTest("all have worked", this::assertAllHaveWorked));
    return tests.stream();
  }

  @Test
  void commandsAreFoundInEachFormOfPage() {
    var page =
        """
        Run `heddlectl migrate
        host HOST [--back]` or `heddle:plan --prune`, not heddlectl show. `--force` helps.

            sudo bin/heddlectl --ca ca.pem list Nat \\
              --json | jq --raw-output .

        ```console
        $ heddle-console "heddle:trace vm1 'eth 0a:01 > 0a:02' --ct rpl"  # or --verbose
        see heddlectl problems
        ```
        """;
    assertEquals(
        "[heddle:plan, heddle:plan --prune, heddle:trace, heddle:trace --ct, heddlectl --ca,"
            + " heddlectl list, heddlectl list --json, heddlectl migrate host, heddlectl migrate host --back]",
        PrintedCommand.in(page).flatMap(PrintedCommand::uses).sorted().toList().toString());
    assertEquals(List.of("--force"), PrintedCommand.loneOptions(page).toList());
  }

  private void run(String line) throws Exception {
    if (line.startsWith("lab ")) {
      var address = lab.call("address", "ctl").strip();
      lab.call(line.replace("CONTROLLER", address).substring("lab ".length()).split(" +"));
      return;
    }
    var answer = answer(line);
    var parts = line.split(FAILS, 2);
    if (parts.length == 1) {
      assertEquals(0, answer.status(), line + "\n" + answer.output());
    } else {
      assertTrue(answer.status() != 0 && answer.output().contains(parts[1]), line + "\n" + answer);
    }
    PrintedCommand.of(line).ifPresent(command -> command.uses().forEach(worked::add));
  }

  private void run(PrintedCommand example) throws Exception {
    var answer = answer(example.forShell());
    if (answer.status() == 0) {
      example.uses().forEach(worked::add);
    }
    boolean circumstances =
        Stream.of("no such file", "exists already", "Missing required param")
            .anyMatch(answer.output()::contains);
    assertTrue(answer.status() != USAGE || circumstances, example + "\n" + answer.output());
  }

  private static Instance.Answer answer(String line) throws Exception {
    boolean endless =
        line.matches(
                "(heddlectl (watch|top|observe|capture|log|web)|heddle-console \"?log:tail)\\b.*")
            && !line.matches(".*--(once|start|stop|revisions|seconds).*");
    var answer = shell.run(endless ? "until_output " + line : line);
    assertFalse(CRASH.matcher(answer.output()).find(), line + "\n" + answer.output());
    return answer;
  }

  private void assertAllHaveWorked() throws IOException {
    var missing = new TreeSet<>(printed().flatMap(PrintedCommand::uses).toList());
    assertTrue(missing.size() > 80, "too few commands were found: " + missing);
    missing.removeIf(
        use ->
            worked.contains(use) || worked.stream().anyMatch(step -> step.startsWith(use + " ")));
    var sources = String.join("", texts(SOURCES, ".java"));
    var options = worked.stream().map(use -> use.replaceAll(".* ", "")).collect(toSet());
    pages().stream()
        .flatMap(PrintedCommand::loneOptions)
        .filter(option -> sources.contains('"' + option + '"') && !options.contains(option))
        .forEach(missing::add);
    assertEquals(
        Set.of(), missing, "the manual prints these; add them to " + FILES.resolve("session.txt"));
  }

  private static Stream<PrintedCommand> printed() throws IOException {
    return pages().stream().flatMap(PrintedCommand::in);
  }

  private static List<String> pages() throws IOException {
    return texts(List.of(Path.of("../README.md"), Path.of("../docs")), ".md");
  }

  private static List<String> texts(List<Path> tops, String suffix) throws IOException {
    var texts = new ArrayList<String>();
    for (var top : tops) {
      try (var files = Files.walk(top)) {
        for (var file : files.filter(path -> path.toString().endsWith(suffix)).sorted().toList()) {
          texts.add(Files.readString(file));
        }
      }
    }
    return texts;
  }
}
