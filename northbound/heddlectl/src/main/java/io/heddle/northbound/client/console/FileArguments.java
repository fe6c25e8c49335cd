package io.heddle.northbound.client.console;

import io.heddle.northbound.ovsdb.client.DatabaseAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The options and arguments that name files. Their labels in the help identify them. */
final class FileArguments {
  private static final Set<String> FILES = Set.of("FILE", "DIRECTORY");

  /** Files, or addresses of servers. */
  private static final Set<String> DATABASES = Set.of("NORTHBOUND", "SOUTHBOUND", "SOURCE");

  private FileArguments() {}

  static boolean isFile(ArgSpec argument) {
    return FILES.contains(argument.paramLabel()) || DATABASES.contains(argument.paramLabel());
  }

  /**
   * Makes relative paths begin at the user's directory instead of the controller's.
   *
   * @throws ParameterException if a path means another file for this process than for the user
   */
  static void resolve(ParseResult parsed, Path directory, PrivateFolders hidden) {
    for (var command = parsed; command != null; command = command.subcommand()) {
      var line = command.commandSpec().commandLine();
      if (command.isUsageHelpRequested() || command.isVersionHelpRequested()) {
        return;
      }
      // Default values are paths too.
      for (var argument : command.commandSpec().args()) {
        if (isFile(argument) && argument.getValue() != null) {
          UnaryOperator<String> place =
              name -> isPath(name, argument) ? checked(directory, name, hidden) : name;
          try {
            argument.setValue(map(argument.getValue(), place));
          } catch (IllegalArgumentException e) {
            throw new ParameterException(line, e.getMessage(), e);
          }
        }
      }
    }
  }

  private static boolean isPath(String name, ArgSpec argument) {
    return !name.isEmpty()
        && !name.equals("-")
        && !(DATABASES.contains(argument.paramLabel()) && DatabaseAddress.isMeant(name));
  }

  private static String checked(Path directory, String name, PrivateFolders hidden) {
    var path = directory.resolve(name);
    var folder = hidden.containing(path);
    if (folder.isPresent()) {
      throw new IllegalArgumentException(
          "%s: the service has its own %s. To use your files there, run this command from your shell, as \"heddle-console COMMAND ARGUMENT...\" without quotes"
              .formatted(path, folder.get()));
    }
    return path.toString();
  }

  private static Object map(Object value, UnaryOperator<String> place) {
    return switch (value) {
      case String name -> place.apply(name);
      case Path path -> Path.of(place.apply(path.toString()));
      case Optional<?> optional -> optional.map(present -> map(present, place));
      case List<?> list -> list.stream().map(element -> map(element, place)).toList();
      default -> throw new IllegalStateException("a file cannot be a " + value.getClass());
    };
  }
}
