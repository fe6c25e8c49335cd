package io.heddle.manual;

import io.heddle.northbound.client.Heddlectl;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Option;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The commands that users can type. Those of the console are converted to picocli's model. */
final class Commands {
  private static final Path BIN = Path.of("../distribution/src/main/assembly/bin");
  private static final Pattern USAGE = Pattern.compile("(?ms)^(Usage: .*?)^END$");

  private Commands() {}

  /** Returns heddlectl itself, and then each command before its subcommands. */
  static List<CommandSpec> heddlectl() throws ReflectiveOperationException {
    var commands = Heddlectl.class.getDeclaredField("COMMANDS");
    commands.setAccessible(true);
    var line = new CommandLine(Heddlectl.class);
    ((Map<?, ?>) commands.get(null)).values().forEach(line::addSubcommand);
    return withSubcommands(line).toList();
  }

  static List<CommandSpec> console() throws IOException, ClassNotFoundException {
    return Sources.classes("io\\.heddle\\.console\\.\\w+").stream()
        .filter(type -> type.isAnnotationPresent(Command.class))
        .map(Commands::ofConsole)
        .sorted(Comparator.comparing(CommandSpec::name))
        .toList();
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

  private static CommandSpec ofConsole(Class<?> type) {
    var command = type.getAnnotation(Command.class);
    var spec = CommandSpec.create().name(command.scope() + ":" + command.name());
    spec.usageMessage().description(command.description());
    Stream.<Class<?>>iterate(type, parent -> parent != null, Class::getSuperclass)
        .flatMap(parent -> Stream.of(parent.getDeclaredFields()))
        .sorted(Comparator.comparing(Field::getName))
        .forEach(field -> add(field, spec));
    return spec;
  }

  private static void add(Field field, CommandSpec spec) {
    var option = field.getAnnotation(Option.class);
    if (option != null) {
      spec.addOption(
          OptionSpec.builder(option.name(), option.aliases())
              .type(field.getType())
              .paramLabel(field.getType().isPrimitive() ? "NUMBER" : "TEXT")
              .required(option.required())
              .description(option.description())
              .build());
    }
    var argument = field.getAnnotation(Argument.class);
    // "options" only lets a command accept its options after the other arguments.
    if (argument != null && !argument.name().equals("options")) {
      spec.addPositional(
          PositionalParamSpec.builder()
              .type(field.getType())
              .index(argument.index() + (argument.multiValued() ? "..*" : ""))
              .arity((argument.required() ? "1.." : "0..") + (argument.multiValued() ? "*" : "1"))
              .required(argument.required())
              .paramLabel(argument.name().toUpperCase(Locale.ROOT))
              .description(argument.description())
              .build());
    }
  }
}
