package io.heddle.northbound.client.console;

import io.heddle.northbound.client.Heddlectl;
import io.heddle.northbound.client.text.ErrorMessages;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;

/**
 * Runs the commands of {@code heddlectl} as {@code heddle:NAME}, on the member of this machine.
 *
 * <p>Karaf loads this class from heddlectl's jar, and calls {@link #run} and {@link #complete} by
 * reflection, so these have only Java's own types. {@code heddle-console} runs {@link #main} for a
 * command with files, which are then those of its user.
 */
public final class ConsoleCommands {
  public static final String SCOPE = "heddle:";

  /** The console has Karaf's help, and a member serves the web page without a relay. */
  private static final Set<String> LEFT_OUT = Set.of("help", "web");

  /** The user of the key that {@code heddle-console} logs in with. */
  private static final String USER = "heddle";

  /** This reference keeps the logger and its level. */
  private static final Logger GRPC = Logger.getLogger("io.grpc");

  private ConsoleCommands() {}

  /** Returns the names of all commands, with their scope. */
  public static List<String> names() {
    return Heddlectl.commands().keySet().stream()
        .filter(name -> !LEFT_OUT.contains(name))
        .map(name -> SCOPE + name)
        .sorted()
        .toList();
  }

  public static void main(String... words) {
    // The command prints failures itself.
    GRPC.setLevel(Level.OFF);
    var out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    var err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    var data = Path.of(System.getProperty("heddle.data"));
    int status = run(data, USER, Path.of(""), false, List.of(words), out, err);
    System.exit(status);
  }

  /**
   * Runs a command, and returns its exit code. An interrupt ends it.
   *
   * @param data the member's data folder
   * @param directory the start of relative paths
   * @param terminal whether the output goes to a terminal
   * @param words begin with a name such as "heddle:show"
   */
  public static int run(
      Path data,
      String user,
      Path directory,
      boolean terminal,
      List<String> words,
      PrintWriter out,
      PrintWriter err) {
    var translated = ConsoleForms.translate(words, terminal);
    var line = commandLine(new OwnMember(data, user, terminal), translated.getFirst());
    line.setExecutionStrategy(
        parsed -> {
          FileArguments.resolve(parsed, directory, PrivateFolders.ofProcess());
          return new CommandLine.RunLast().execute(parsed);
        });
    int status = Heddlectl.execute(line, translated, out, err);
    // Karaf knows only success and failure, and a failure ends a script.
    return status == ErrorMessages.CHANGES ? 0 : status;
  }

  /**
   * Returns the possible values of the last word, which may be empty or incomplete.
   *
   * @param words as for {@link #run}, and at least two
   */
  public static List<String> complete(Path data, String user, Path directory, List<String> words) {
    var before = ConsoleForms.translate(words.subList(0, words.size() - 1), true);
    var member = new OwnMember(data, user, true);
    return new Completion(member, directory)
        .of(commandLine(member, before.getFirst()), before, words.getLast());
  }

  /** Reads the options of only one command, because all of them would take a third of a second. */
  static CommandLine commandLine(OwnMember member, String name) {
    var root = new CommandLine(member);
    if (names().contains(name)) {
      var command = new CommandLine(Heddlectl.commands().get(name.substring(SCOPE.length())));
      command.getCommandSpec().name(name);
      root.addSubcommand(command);
    }
    return root;
  }
}
