package io.heddle.northbound.client.console;

import io.grpc.StatusRuntimeException;
import io.heddle.model.schema.Kind;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.rowfile.KindNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Completes a word from the definition of its command: subcommands, options, their listed values,
 * files, and the names of rows.
 *
 * @param directory the start of relative paths
 */
record Completion(OwnMember member, Path directory) {
  /** Kinds of row, by the label of an argument, the name of an option, or a command with a NAME. */
  private static final Map<String, String> KINDS =
      Map.of(
          "SWITCH", "LogicalSwitch",
          "NETWORK", "LogicalSwitch",
          "--switch", "LogicalSwitch",
          "heddle:network", "LogicalSwitch",
          "heddle:trace FROM", "LogicalSwitchPort",
          "heddle:trace TO", "LogicalSwitchPort",
          "heddle:port", "LogicalSwitchPort",
          "--port-group", "PortGroup",
          "ROUTER", "LogicalRouter",
          "HOST", "Chassis");

  /**
   * @param before the complete words, beginning with the command
   */
  List<String> of(CommandLine root, List<String> before, String word) {
    var command = root.getCommandSpec();
    var positional = new ArrayList<String>();
    Optional<ArgSpec> option = Optional.empty();
    for (var earlier : before) {
      if (option.isPresent()) {
        option = Optional.empty();
      } else if (earlier.startsWith("-") && earlier.length() > 1) {
        option =
            Optional.<ArgSpec>ofNullable(command.optionsMap().get(earlier))
                .filter(found -> found.arity().min() > 0);
      } else if (positional.isEmpty() && command.subcommands().containsKey(earlier)) {
        command = command.subcommands().get(earlier).getCommandSpec();
      } else {
        positional.add(earlier);
      }
    }
    Stream<String> all;
    if (option.isPresent()) {
      all = values(option.get(), positional, word);
    } else if (word.startsWith("-")) {
      all = command.options().stream().filter(one -> !one.hidden()).map(OptionSpec::longestName);
    } else {
      all = arguments(command, positional, word);
    }
    return all.filter(candidate -> candidate.startsWith(word)).distinct().sorted().toList();
  }

  private Stream<String> arguments(CommandSpec command, List<String> positional, String word) {
    return Stream.concat(
        positional.isEmpty() ? command.subcommands().keySet().stream() : Stream.empty(),
        command.positionalParameters().stream()
            .filter(argument -> argument.index().contains(positional.size()))
            .flatMap(argument -> values(argument, positional, word)));
  }

  private Stream<String> values(ArgSpec argument, List<String> positional, String word) {
    if (argument.completionCandidates() != null) {
      return StreamSupport.stream(argument.completionCandidates().spliterator(), false);
    }
    return FileArguments.isFile(argument)
        ? files(word)
        : kind(argument, positional).stream().flatMap(kind -> names(kind, argument));
  }

  private static Optional<String> kind(ArgSpec argument, List<String> positional) {
    var command = argument.command();
    var label = argument.paramLabel();
    var keys = new ArrayList<>(List.of(command.name() + " " + label, label));
    if (argument instanceof OptionSpec option) {
      keys.add(option.longestName());
    } else if (label.equals("NAME") && !positional.isEmpty()) {
      var typed = KindNames.named(positional.getFirst()).map(Kind::name);
      if (typed.isPresent()) {
        return typed;
      }
    }
    if (label.equals("NAME") && argument.isPositional() && !command.name().equals("add")) {
      keys.add(command.parent().name());
    }
    return keys.stream().filter(KINDS::containsKey).map(KINDS::get).findFirst();
  }

  private Stream<String> names(String kind, ArgSpec argument) {
    try (var client = member.connect(argument.command().commandLine())) {
      return client.northbound().listStale(kind).stream()
          .map(RowText::name)
          .filter(name -> RowText.safe(name).equals(name));
    } catch (StatusRuntimeException unavailable) {
      return Stream.empty();
    }
  }

  /** The names of folders end with a slash. */
  private Stream<String> files(String word) {
    var folder = word.substring(0, word.lastIndexOf('/') + 1);
    try (var files = Files.list(directory.resolve(folder))) {
      return files
          .map(file -> folder + file.getFileName() + (Files.isDirectory(file) ? "/" : ""))
          .toList()
          .stream();
    } catch (IOException | InvalidPathException unreadable) {
      return Stream.empty();
    }
  }
}
