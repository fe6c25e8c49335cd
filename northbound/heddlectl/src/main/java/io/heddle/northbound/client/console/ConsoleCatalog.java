package io.heddle.northbound.client.console;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Describes the console's commands in two files of the distribution, so that neither Karaf nor
 * {@code heddle-console} loads a command before it runs.
 *
 * <ul>
 *   <li>{@code commands} has two lines for each command: its synopsis and its purpose.
 *   <li>{@code files} has the commands whose arguments name files, and lines "COMMAND OPTION" for
 *       the options that do.
 * </ul>
 */
final class ConsoleCatalog {
  private ConsoleCatalog() {}

  /** The only argument is the folder for the files. */
  public static void main(String... arguments) throws IOException {
    var commands = new ArrayList<String>();
    var files = new ArrayList<String>();
    for (var name : ConsoleCommands.names()) {
      var member = new OwnMember(Path.of(""), "", false);
      var command =
          ConsoleCommands.commandLine(member, name).getSubcommands().get(name).getCommandSpec();
      commands.addAll(entry(synopsis(command), purpose(command)));
      if (name.equals("heddle:cluster")) {
        commands.addAll(
            entry(
                ConsoleForms.CLUSTER_REMOVE + " MEMBER", "Removes a member that will not return"));
      }
      arguments(command)
          .filter(FileArguments::isFile)
          .map(file -> file instanceof OptionSpec option ? name + " " + option.longestName() : name)
          .distinct()
          .forEach(files::add);
    }
    Files.write(Path.of(arguments[0], "commands"), commands);
    Files.write(Path.of(arguments[0], "files"), files);
  }

  private static List<String> entry(String synopsis, String purpose) {
    return List.of("  " + synopsis, " ".repeat(22) + purpose);
  }

  private static String synopsis(CommandSpec command) {
    var words = new ArrayList<>(List.of(command.name()));
    command.options().stream()
        .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
        .sorted(Comparator.comparing(OptionSpec::longestName))
        .map(o -> shown(o.longestName() + (o.arity().max() > 0 ? "=" + o.paramLabel() : ""), o))
        .forEach(words::add);
    command.positionalParameters().forEach(one -> words.add(shown(one.paramLabel(), one)));
    if (!command.subcommands().isEmpty()) {
      words.add(String.join("|", command.subcommands().keySet()));
    }
    return String.join(" ", words);
  }

  private static String shown(String text, ArgSpec argument) {
    return (argument.required() ? text : "[" + text + "]") + (argument.isMultiValue() ? "..." : "");
  }

  /** The first sentence of the description. */
  private static String purpose(CommandSpec command) {
    return command.usageMessage().description()[0].replaceFirst("(?s)\\.(\\s.*|$)", "");
  }

  private static Stream<ArgSpec> arguments(CommandSpec command) {
    return Stream.concat(
        command.args().stream(),
        command.subcommands().values().stream().flatMap(step -> arguments(step.getCommandSpec())));
  }
}
