package io.heddle.northbound.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.northbound.grpc.TestServer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Errors on the command line, as new users make them. */
class MistypedCommandsTest {
  @TempDir private Path folder;
  private final TestServer served = new TestServer();

  MistypedCommandsTest() throws Exception {}

  @AfterEach
  void close() {
    served.close();
  }

  private String run(int expected, String... words) {
    var out = new StringWriter();
    var server = "--server=127.0.0.1:" + served.server.port();
    var all = Stream.concat(Stream.of(words), Stream.of(server)).toArray(String[]::new);
    int code = Heddlectl.run(new PrintWriter(out), new PrintWriter(out), all);
    assertEquals(expected, code, out::toString);
    assertFalse(out.toString().matches("(?s).*(Exception|java\\.).*"), out::toString);
    return out.toString();
  }

  private String firstLine(int expected, String... words) {
    return run(expected, words).lines().findFirst().orElse("");
  }

  @Test
  void similarNamesAreSuggested() {
    served.commit(TestServer.aSwitch("blue"));
    assertTrue(run(2, "lits").contains("Did you mean: heddlectl list?"));
    assertTrue(run(2, "netwrok", "list").contains("Did you mean: heddlectl network?"));
    assertTrue(run(2, "Status").contains("Did you mean: heddlectl status?"));
    assertTrue(run(2, "frobnicate").contains("The commands are show, apply, "));
    assertEquals(
        "heddlectl: KIND: no kind of row is called LogicalSwich; similar names: LogicalSwitch",
        firstLine(2, "list", "LogicalSwich"));
    assertTrue(firstLine(2, "watch", "LogicalSwich").endsWith("similar names: LogicalSwitch"));
    assertEquals(
        "heddlectl: there is no LogicalSwitch bleu; similar names: blue",
        firstLine(4, "get", "LogicalSwitch", "bleu"));
    assertTrue(firstLine(1, "delete", "LogicalSwitch", "bleu").endsWith("; similar names: blue"));
    assertTrue(firstLine(4, "show", "bleu").endsWith("; similar names: blue."));
    assertTrue(firstLine(1, "list", "LogicalSwitch", "-w", "nmae=a").endsWith("names: name"));
  }

  @Test
  void errorStaysOnTheScreen() {
    for (var words :
        List.of(
            "list",
            "get LogicalSwitch",
            "list Nothing",
            "apply a b",
            "log --lines many",
            "token x y")) {
      var shown = run(2, words.split(" ", -1));
      assertTrue(shown.lines().count() < 10, shown);
    }
    assertEquals(
        "heddlectl: --lines: 'many' is not a whole number", firstLine(2, "log", "--lines", "many"));
  }

  @Test
  void optionsMayStandBeforeTheCommand() {
    served.commit(TestServer.aSwitch("blue"), TestServer.aSwitch("list"));
    var expected = run(0, "list", "LogicalSwitch", "--json", "--where", "name=list");
    assertTrue(expected.contains("\"name\": \"list\""), expected);
    assertEquals(expected, run(0, "--json", "--where", "name=list", "list", "LogicalSwitch"));
    assertTrue(run(0, "--help", "list").startsWith("Usage: heddlectl list "));
    assertEquals(run(0, "--version"), run(0, "list", "--version"));
  }

  @Test
  void namesWithAnAtSignAreNotFiles() throws Exception {
    var name = "@" + Files.writeString(folder.resolve("blue"), "other words");
    served.commit(TestServer.aSwitch(name), TestServer.aSwitch("@" + folder));
    assertTrue(run(0, "get", "LogicalSwitch", name).contains(name));
    assertTrue(run(0, "get", "LogicalSwitch", "@" + folder).contains("@" + folder));
  }

  @Test
  void timesOfAnyLengthAreAccepted() {
    run(0, "wait", "latest", "--for", "committed", "--timeout", "99999999999999999");
    run(0, "status", "--until-ready", "99999999999999999");
    for (var wrong : List.of("-1", "1s", "")) {
      var line = firstLine(2, "wait", "latest", "--timeout=" + wrong);
      assertTrue(line.endsWith("is not a number of seconds, such as 60"), line);
    }
  }

  @Test
  void unusableFilesAreReported() throws Exception {
    var absent = folder.resolve("absent");
    var within = absent.resolve("x").toString();
    assertEquals(
        "heddlectl: " + absent + " cannot be read: there is no such file",
        firstLine(2, "restore", absent.toString()));
    assertTrue(firstLine(2, "restore", folder.toString()).endsWith("Is a directory"));
    assertEquals(
        "heddlectl: " + within + " cannot be written: there is no such folder",
        firstLine(2, "backup", within));
    assertTrue(firstLine(2, "status", "--token-file", within).endsWith("there is no such file"));
    var file = Files.writeString(folder.resolve("file"), "").resolve("x").toString();
    assertTrue(firstLine(2, "certificates", file, "--client", "a").endsWith("Not a directory"));
    assertEquals("heddlectl: the name of the file is empty", firstLine(2, "apply", ""));
  }

  /** The unfinished file would stay beside the folder. */
  @Test
  void backupIntoAFolderWritesNothing() throws Exception {
    var target = Files.createDirectory(folder.resolve("backups"));
    var line = firstLine(2, "backup", target.toString());
    assertEquals("heddlectl: " + target + " is a folder; name a file in it", line);
    try (var files = Files.list(folder)) {
      assertEquals(List.of(target), files.toList());
    }
  }

  @Test
  void tablesHaveOneLineForEachRow() throws Exception {
    var rows = "{kind: LogicalSwitch, name: blue, external_ids: {note: \"a\\r\\nb\"}}";
    run(0, "apply", Files.writeString(folder.resolve("rows.yaml"), rows).toString());
    var table = run(0, "list", "LogicalSwitch");
    assertEquals(2, table.lines().count(), table);
    assertTrue(table.contains("note=a b  "), table);
  }
}
