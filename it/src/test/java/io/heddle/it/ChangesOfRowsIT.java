package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Command;
import io.heddle.it.lab.Vm;
import io.heddle.northbound.client.Heddlectl;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plans, guards and rollbacks work for rows and for ovn-nbctl, as changes-of-rows.md shows. A YAML
 * block is the file that its first line names. In a console block, each command is followed by an
 * excerpt of its output, with "…" for any text. Revisions, times and numbers of flows may differ.
 */
@Timeout(300)
class ChangesOfRowsIT extends LabTest {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```(yaml|console)\\n(.*?)^```");
  private static final Pattern COMMAND =
      Pattern.compile("(?ms)^(\\w*)\\$ ([^\\n]*)\\n(.*?)(?=^\\w*\\$ |\\z)");
  private static final Pattern VARYING =
      Pattern.compile("(?m)(?<=revision )\\d+|^\\d+(?= +2)|\\S+T\\S+Z|\\d+(?= added| removed)");

  @TempDir Path folder;
  private final Map<String, Vm> vms = new HashMap<>();

  /** The revision in the last output of {@code history}, which the reader types next. */
  private String listed = "";

  @Test
  void planGuardAndRollback() throws IOException {
    var example = Files.readString(Path.of("src/test/resources/changes-of-rows.md"));
    var checks = new ArrayList<Executable>();
    for (var block : BLOCK.matcher(example).results().toList()) {
      var text = block.group(2);
      if (block.group(1).equals("yaml")) {
        Files.writeString(folder.resolve(text.substring(2, text.indexOf('\n'))), text);
        continue;
      }
      for (var command : COMMAND.matcher(text).results().toList()) {
        var output = run(command.group(1), command.group(2));
        checks.add(() -> assertExcerpt(command.group(3), output, command.group(2)));
      }
      if (vms.isEmpty()) {
        startVms();
      }
    }
    assertEquals(10, checks.size());
    assertAll(checks);
  }

  private void startVms() {
    vms.put("web1", lab.vm("web1", hv1, "web1", mac(1), "10.0.1.10/24", "--gateway", "10.0.1.1"));
    vms.put("db1", lab.vm("db1", hv2, "db1", mac(2), "10.0.2.10/24", "--gateway", "10.0.2.1"));
    vms.put("guest1", lab.vm("guest1", hv1, "guest1", mac(3), "10.0.1.20/24"));
    northbound.awaitUp("web1", "db1", "guest1");
    vms.get("web1").assertReaches("10.0.2.10");
  }

  private String run(String machine, String line) {
    if (!machine.isEmpty()) {
      return vms.get(machine).tryRun(line.split(" ", -1));
    }
    if (line.startsWith("heddlectl ")) {
      return heddlectl(line.replaceFirst("(?<=rollback )\\d+", listed));
    }
    var database = Map.of("OVN_NB_DB", "tcp:127.0.0.1:" + controller.ports().northbound());
    var words = List.of("sh", "-c", "cd '" + folder + "' && " + line);
    return Command.runToAnyEnd(words, database, Duration.ofSeconds(60)).output();
  }

  private String heddlectl(String line) {
    var words =
        Stream.of((line + " --server 127.0.0.1:" + controller.ports().grpc()).split(" ", -1))
            .skip(1)
            .map(word -> word.endsWith(".yaml") ? folder.resolve(word).toString() : word);
    var output = new StringWriter();
    var writer = new PrintWriter(output, true);
    Heddlectl.run(writer, writer, words.toArray(String[]::new));
    if (line.contains(" history")) {
      listed = output.toString().replaceFirst("(?s).*?\\n(\\d+).*", "$1");
    }
    return output.toString();
  }

  private static void assertExcerpt(String printed, String output, String command) {
    var pattern =
        Stream.of(masked(printed).split("…", -1))
            .map(Pattern::quote)
            .collect(Collectors.joining(".*"));
    boolean fits =
        printed.isEmpty()
            ? output.isBlank()
            : Pattern.compile(pattern).matcher(masked(output)).find();
    assertTrue(fits, () -> command + " printed:\n" + output);
  }

  private static String masked(String text) {
    return VARYING.matcher(text).replaceAll("N").replaceAll("\\s+", " ").strip();
  }
}
