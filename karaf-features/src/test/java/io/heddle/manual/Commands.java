package io.heddle.manual;

import io.heddle.northbound.client.Heddlectl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The commands that users can type. */
final class Commands {
  private static final Path BIN = Path.of("../distribution/src/main/assembly/bin");
  private static final Pattern USAGE = Pattern.compile("(?ms)^(Usage: .*?)^END$");

  private Commands() {}

  /** Returns heddlectl itself, and then each command before its subcommands. */
  static List<CommandSpec> heddlectl() {
    var line = new CommandLine(Heddlectl.class);
    Heddlectl.commands().values().forEach(line::addSubcommand);
    return withSubcommands(line).toList();
  }

  /** Returns the help of the distribution's shell scripts, by their names. */
  static Map<String, String> scripts() throws IOException {
    var helps = new TreeMap<String, String>();
    try (var files = Files.list(BIN)) {
      for (var file : files.toList()) {
        var usage = USAGE.matcher(Files.readString(file));
        if (usage.find()) {
          helps.put(file.getFileName().toString(), usage.group(1));
        }
      }
    }
    return helps;
  }

  private static Stream<CommandSpec> withSubcommands(CommandLine line) {
    return Stream.concat(
        Stream.of(line.getCommandSpec()),
        line.getSubcommands().values().stream()
            .distinct()
            .sorted(Comparator.comparing(CommandLine::getCommandName))
            .flatMap(Commands::withSubcommands));
  }
}
