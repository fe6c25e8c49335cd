package io.heddle.northbound.client.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.northbound.client.Heddlectl;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** The parts of the console that need no member. {@code ConsoleIT} runs it in Karaf. */
class ConsoleCommandsTest {
  /** The commands and options in the manual of 0.5.0. Karaf itself has heddle:log-level. */
  private static final String RELEASED =
      """
      apply --confirm-within --keep-observed --owner --prune
      audit --after --before --json --limit --since --until --who
      backup --stale-ok
      bgp --json --limit
      certificates --address --chassis --client --controller --days
      chassis --json
      cluster --json
      cluster-remove
      confirm
      counters --json --port-group --rule --switch
      declare --absent --keep-observed --owner --plan --prune --take-over
      delete
      diff --json
      history --before --json --limit
      observe --address --json --limit --pod --port --rule --switch --verdict
      plan --json --keep-observed --out --owner --prune
      problems --json
      resources
      restore --plan
      rollback --confirm-within --dry-run --keep-observed
      show --json
      status --json
      token
      trace --ct --json
      verify --json
      """;

  @TempDir Path folder;

  @Test
  void theCatalogHasAllCommandsOfHeddlectlButTwo() throws Exception {
    ConsoleCatalog.main(folder.toString());
    var catalog = Files.readString(folder.resolve("commands"));
    var missing = new TreeSet<>(Heddlectl.commands().keySet());
    missing.removeIf(name -> catalog.matches("(?s)(.*\n)?  heddle:" + name + "\\s.*"));
    assertEquals(List.of("help", "web"), List.copyOf(missing));

    var files = Files.readAllLines(folder.resolve("files"));
    assertTrue(files.containsAll(List.of("heddle:backup", "heddle:trace --svg")), files::toString);
    assertFalse(files.contains("heddle:trace"));
  }

  @Test
  void releasedCommandsKeepTheirOptions() {
    for (var line : RELEASED.lines().toList()) {
      var words = List.of(line.split(" "));
      var help = new StringWriter();
      var out = new PrintWriter(help);
      var command = List.of("heddle:" + words.getFirst(), "--help");
      assertEquals(0, ConsoleCommands.run(folder, "", folder, true, command, out, out), line);
      words.stream().skip(1).forEach(option -> assertTrue(help.toString().contains(option), line));
    }
  }

  /** The console would otherwise look for such a file in the controller's directory. */
  @Test
  void eachPathHasTheLabelOfAFile() {
    var unlabelled =
        Heddlectl.commands().values().stream()
            .flatMap(command -> arguments(new CommandLine(command).getCommandSpec()))
            .filter(one -> List.of(one.auxiliaryTypes()).contains(Path.class))
            .filter(one -> !FileArguments.isFile(one));
    assertEquals(List.of(), unlabelled.toList());
  }

  private static Stream<ArgSpec> arguments(CommandSpec command) {
    return Stream.concat(
        command.args().stream(),
        command.subcommands().values().stream().flatMap(step -> arguments(step.getCommandSpec())));
  }

  @Test
  void completesSubcommandsOptionsValuesAndFiles() throws Exception {
    Files.createDirectory(folder.resolve("nets"));
    Files.createFile(folder.resolve("nets/red.yaml"));
    assertEquals(List.of("add"), complete("heddle:network", "a"));
    assertEquals(List.of("--prune"), complete("heddle:apply", "a.yaml", "--pr"));
    assertEquals(List.of("installed"), complete("heddle:apply", "--wait", "i"));
    assertEquals(List.of("nets/"), complete("heddle:apply", "--owner", "red", "n"));
    assertEquals(List.of("nets/red.yaml"), complete("heddle:plan", "--prune", "nets/"));
    assertTrue(complete("heddle:list", "Logical").contains("LogicalRouter"));
  }

  private List<String> complete(String... words) {
    return ConsoleCommands.complete(folder, "", folder, List.of(words));
  }

  @Test
  void onlyFoldersThatSystemdReplacedArePrivate() throws Exception {
    var host = "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n2 1 0:2 / /tmp rw - tmpfs tmpfs rw\n";
    assertEquals(Optional.empty(), PrivateFolders.parse(host).containing(Path.of("/tmp/a")));

    var service =
        PrivateFolders.parse(
            host
                + """
                3 2 0:2 /systemd-private-1a-heddle.service-x/tmp /tmp rw - tmpfs tmpfs rw
                4 1 0:3 /systemd/inaccessible/dir /root ro - tmpfs tmpfs rw
                5 4 8:1 /srv /root/shared rw - ext4 /dev/sda1 rw
                """);
    for (var path : List.of("/tmp/new/a", "/root/a", "/dev/shm/a", "/etc/../tmp/a")) {
      assertTrue(service.containing(Path.of(path)).isPresent(), path);
    }
    for (var path : List.of("/var/lib/heddle/a", "/root/shared/a", "/tmpfiles")) {
      assertEquals(Optional.empty(), service.containing(Path.of(path)), path);
    }
  }
}
