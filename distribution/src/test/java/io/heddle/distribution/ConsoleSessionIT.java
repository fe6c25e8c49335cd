package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.distribution.Instance.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How Karaf runs the commands of heddlectl: their words, files, interrupts and origin. */
class ConsoleSessionIT {
  private static final Pattern LISTED =
      Pattern.compile("(?m)(?:^Commands:\\R|\\G)(?:  (\\w+)| {3}) .*\\R");

  @TempDir static Path folder;

  private static Instance heddle;

  /** The data folder's path is too long for the address of a Unix socket. */
  @BeforeAll
  static void start() throws Exception {
    heddle = Instance.start(folder.resolve("data".repeat(30)), Ports.free(), "127.0.0.1");
    var maps = Path.of("/proc", Files.readString(heddle.data().resolve("lock")).strip(), "fd");
    assertFalse(sh("ls -l " + maps).contains("heddlectl.jar"), "the start has loaded commands");
    done("heddle:status");
    assertTrue(sh("ls -l " + maps).contains("heddlectl.jar"));
  }

  @AfterAll
  static void stop() {
    if (heddle != null) {
      heddle.close();
    }
  }

  @Test
  void karafHasEachCommandOfHeddlectl() throws Exception {
    var names =
        LISTED
            .matcher(heddle.heddlectl("help").output())
            .results()
            .map(entry -> entry.group(1))
            .filter(name -> name != null && !List.of("help", "web").contains(name))
            .toList();
    assertTrue(names.size() >= 48, names::toString);
    var helps =
        done(String.join("; ", names.stream().map(name -> "heddle:" + name + " --help").toList()));
    for (var name : names) {
      assertTrue(helps.contains("Usage: heddle-console heddle:" + name + " "), name);
    }
  }

  @Test
  void wordsArriveAsTyped() throws Exception {
    var names = List.of("1.10", "007", "true", "null", "1e3");
    for (var name : names) {
      done("heddle:network", "add", name, "10.1.%d.0/24".formatted(names.indexOf(name)));
      assertTrue(done("heddle:show", name).contains("\n" + name + " "), name);
    }
  }

  @Test
  void aFailureNamesItsCause() throws Exception {
    var missing = heddle.console("heddle:get", "LogicalSwitch", "nothing");
    assertEquals(1, missing.status());
    assertTrue(
        missing.output().startsWith("heddle-console: there is no LogicalSwitch"), missing.output());
  }

  @Test
  void commitsHaveTheOriginOfTheConsole() throws Exception {
    var file = Files.writeString(folder.resolve("red.yaml"), "{kind: LogicalSwitch, name: red}");
    for (var command : List.of("heddle:apply " + file, "heddle:delete LogicalSwitch red")) {
      done(command.split(" "));
      var last = done("heddle:audit", "--limit", "1");
      assertTrue(last.matches("(?s).* console heddle +console .*LogicalSwitch.*"), last);
    }
  }

  @Test
  void relativePathsBeginInTheUsersDirectory() throws Exception {
    var own = Files.createDirectory(folder.resolve("my files"));
    Files.writeString(own.resolve("blue.yaml"), "{kind: LogicalSwitch, name: blue}");
    var console = "cd '" + own + "' && " + Instance.HOME.resolve("bin/heddle-console");
    sh(console + " heddle:backup single");
    sh(console + " 'heddle:plan blue.yaml --out saved; heddle:apply saved; heddle:report'");
    sh(console + " 'cat blue.yaml | heddle:apply -'");
    assertEquals("blue.yaml\nheddle-report.zip\nsaved\nsingle\n", sh("ls '" + own + "'"));
    assertTrue(done("heddle:show | grep blue").contains("blue"));
  }

  @Test
  void aWatchEndsWithCtrlCAndWithItsSession() throws Exception {
    try (var terminal = Terminal.open(heddle)) {
      done("heddle:network", "add", "first", "10.2.0.0/24");
      terminal.type("heddle:watch LogicalSwitch\r").await("= LogicalSwitch first");
      done("heddle:network", "add", "second", "10.3.0.0/24");
      terminal.await("+ LogicalSwitch second");
      terminal.type("\u0003");
      awaitNoCommand();
      assertTrue(terminal.type("heddle:status\r").await("revision  ").contains("ready     yes"));
      terminal.type("heddle:watch LogicalSwitch\r").await("= LogicalSwitch second");
    }
    awaitNoCommand();

    var single =
        new ProcessBuilder(Instance.HOME.resolve("bin/heddle-console").toString(), "heddle:watch");
    single.environment().put("HEDDLE_DATA", heddle.data().toString());
    var process = single.start();
    assertNotEquals(-1, process.getInputStream().read());
    process.descendants().forEach(ProcessHandle::destroy);
    process.destroy();
    awaitNoCommand();
  }

  private static void awaitNoCommand() throws Exception {
    long deadline = System.nanoTime() + Instance.PATIENCE.toNanos();
    while (heddle.threads().anyMatch(name -> name.startsWith("console-command"))) {
      assertTrue(System.nanoTime() < deadline, "the command still runs");
      Thread.sleep(100);
    }
  }

  private static String done(String... command) throws Exception {
    var answer = heddle.console(command);
    assertEquals(0, answer.status(), answer.output());
    return answer.output();
  }

  private static String sh(String line) throws Exception {
    var answer = heddle.run(List.of("sh", "-c", line));
    assertEquals(0, answer.status(), answer.output());
    return answer.output();
  }
}
