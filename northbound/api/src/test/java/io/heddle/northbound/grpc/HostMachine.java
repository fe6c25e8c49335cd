package io.heddle.northbound.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Needs;
import io.heddle.model.SourceTree;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.Map;

/** A root shell on a host with files of its own. {@code host/machine.sh} has its functions. */
final class HostMachine implements AutoCloseable {
  static final Path SCRIPTS = SourceTree.path("northbound/api/src/test/resources/host");

  private static final String END = "the command has ended with ";

  record Result(int status, String output) {}

  private final Process shell;
  private final Writer in;
  private final BufferedReader out;

  HostMachine(Map<String, String> environment) throws IOException {
    Needs.namespaces();
    Needs.openVswitch();
    Needs.programs("curl", "openssl", "systemctl", "setpriv", "nft");
    var builder =
        new ProcessBuilder("unshare", "--mount", "--pid", "--kill-child", "--mount-proc", "sh");
    builder.environment().putAll(environment);
    builder.environment().put("here", SCRIPTS.toAbsolutePath().toString());
    shell = builder.redirectErrorStream(true).start();
    in = shell.outputWriter(UTF_8);
    out = shell.inputReader(UTF_8);
    in.write("cd /; . \"$here/machine.sh\"; boot || exit\n");
    succeeds("true");
  }

  static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  Result run(String command) throws IOException {
    in.write("(eval %s) </dev/null; printf '\\n%%s\\n' \"%s$?\"\n".formatted(quoted(command), END));
    in.flush();
    var output = new StringBuilder();
    while (true) {
      var line = out.readLine();
      assertNotNull(line, output::toString);
      if (line.startsWith(END)) {
        return new Result(
            Integer.parseInt(line.substring(END.length())), output.toString().strip());
      }
      output.append(line).append('\n');
    }
  }

  String succeeds(String command) throws IOException {
    var result = run(command);
    assertEquals(0, result.status(), command + "\n" + result.output());
    return result.output();
  }

  void prints(String command, String expected) throws IOException {
    var output = succeeds(command);
    assertTrue(output.contains(expected), command + "\n" + output);
  }

  String fails(String command, String expected) throws IOException {
    var result = run(command);
    assertNotEquals(0, result.status(), command + "\n" + result.output());
    assertTrue(result.output().contains(expected), command + "\n" + result.output());
    return result.output();
  }

  /** Leaves the machine as that release's join has left it. */
  void joinAsOf(String release, String command) throws IOException {
    var arguments =
        command
            .substring(command.indexOf(" && "))
            .replaceFirst("echo ('[^']*') \\| (.*) --token-file -", "$2 $1");
    succeeds(
        "s=$(released %1$s)%2$s && released %1$s >$folder/heddle-join"
            .formatted(release, arguments));
  }

  /** The end of the shell also ends all processes of the machine. */
  @Override
  public void close() throws IOException {
    in.close();
    shell.onExit().join();
    out.close();
  }
}
