package io.heddle.manual;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The protos, commands, settings and metrics that users rely on, with one line for each property.
 * An extension only adds lines.
 */
final class PublicInterface {
  /** Marks an argument that users must give. Such a line may go, but must not be added. */
  private static final String REQUIRES = " requires ";

  /** Stored data, which has a format version instead. */
  private static final Set<String> INTERNAL = Set.of("effect.proto", "snapshot.proto");

  private final SortedSet<String> lines = new TreeSet<>();

  private PublicInterface() {}

  static SortedSet<String> read() throws IOException, ReflectiveOperationException {
    var found = new PublicInterface();
    for (var module : Sources.MODULES) {
      found.protos(module.resolve("src/main/proto/heddle/v1"));
    }
    Commands.heddlectl().forEach(found::command);
    Commands.console().forEach(found::command);
    Commands.scripts().forEach(found::script);
    found.settings();
    found.metrics();
    return found.lines;
  }

  /** Returns the differences that break users of the release. */
  static List<String> breaks(Set<String> released, Set<String> present) {
    var lost =
        released.stream().filter(line -> !line.contains(REQUIRES) && !present.contains(line));
    var demanded =
        present.stream()
            .filter(line -> line.contains(REQUIRES) && !released.contains(line))
            .filter(line -> released.contains(line.substring(0, line.indexOf(REQUIRES))));
    return Stream.concat(lost.map("lost: "::concat), demanded.map("new: "::concat))
        .sorted()
        .toList();
  }

  private void protos(Path folder) throws IOException, ReflectiveOperationException {
    if (!Files.isDirectory(folder)) {
      return;
    }
    try (var files = Files.list(folder)) {
      for (var file : files.filter(f -> !INTERNAL.contains(f.getFileName().toString())).toList()) {
        var name = option("java_package", file) + "." + option("java_outer_classname", file);
        proto((FileDescriptor) Class.forName(name).getMethod("getDescriptor").invoke(null));
      }
    }
  }

  private static String option(String name, Path proto) throws IOException {
    return matches(name + " = \"(.*)\"", Files.readString(proto)).stream()
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(proto + " lacks the option " + name))
        .group(1);
  }

  private void proto(FileDescriptor file) {
    file.getMessageTypes().forEach(this::message);
    file.getEnumTypes().forEach(this::enumeration);
    for (var service : file.getServices()) {
      for (var method : service.getMethods()) {
        add(
            "rpc",
            method.getFullName(),
            (method.isClientStreaming() ? "stream " : "") + method.getInputType().getName(),
            "returns",
            (method.isServerStreaming() ? "stream " : "") + method.getOutputType().getName());
      }
    }
  }

  private void message(Descriptor message) {
    add("message", message.getFullName(), "in", message.getFile().getName());
    for (var field : message.getFields()) {
      var oneof = field.getRealContainingOneof();
      var count = field.isRepeated() ? "repeated" : field.hasPresence() ? "optional" : "single";
      add(
          "field",
          field.getFullName(),
          field.getNumber(),
          oneof == null ? count : "oneof " + oneof.getName(),
          type(field),
          field.getJsonName());
    }
    message.getNestedTypes().forEach(this::message);
    message.getEnumTypes().forEach(this::enumeration);
  }

  private static String type(FieldDescriptor field) {
    return switch (field.getType()) {
      case MESSAGE -> field.getMessageType().getFullName();
      case ENUM -> field.getEnumType().getFullName();
      default -> field.getType().name().toLowerCase(Locale.ROOT);
    };
  }

  private void enumeration(EnumDescriptor type) {
    type.getValues().forEach(value -> add("enum", value.getFullName(), value.getNumber()));
  }

  private void command(CommandSpec spec) {
    var command = "command " + spec.qualifiedName();
    add(command);
    Stream.of(spec.aliases()).forEach(alias -> add(command, "alias", alias));
    spec.usageMessage().exitCodeList().keySet().forEach(code -> add(command, "exits with", code));
    for (var option : spec.options()) {
      if (!option.inherited()) {
        for (var name : option.names()) {
          if (option.arity().min() == 0) {
            add(command, name);
          }
          if (option.arity().max() > 0) {
            add(command, name, "VALUE");
          }
        }
        argument(command, option.longestName(), option);
      }
    }
    for (var positional : spec.positionalParameters()) {
      var name = "argument " + (positional.index().min() + 1);
      add(command, name);
      argument(command, name, positional);
    }
  }

  private void argument(String command, String name, ArgSpec argument) {
    if (argument.required() && argument.group() == null) {
      add(command + REQUIRES + name);
    }
    if (argument.isMultiValue()) {
      add(command, name, "repeated");
    }
    if (argument.typeInfo().isEnum()) {
      for (var value : argument.typeInfo().getEnumConstantNames()) {
        add(command, name, "accepts", value.toLowerCase(Locale.ROOT));
      }
    }
  }

  private void script(String name, String help) {
    matches(
            "(?m)(?<=(?:^Usage: |^  or:  )" + name + " )[a-z]+|(?<=^  )(--[a-z-]+|HEDDLE_\\w+)",
            help)
        .forEach(word -> add("script", name, word.group()));
  }

  /** Each line has the variable and the default. ReferenceTest compares the file with the code. */
  private void settings() throws IOException {
    var file = Files.readString(Path.of("../distribution/src/main/assembly/etc/io.heddle.cfg"));
    matches("(?m)^[a-z].*", file).forEach(setting -> add("setting", setting.group()));
  }

  /** MetricsTest compares the page with the metrics of a controller. */
  private void metrics() throws IOException {
    var page = Files.readString(Path.of("../docs/metrics.md"));
    for (var metric : matches("(?m)^\\| `(heddle_\\w+)` \\|([^|]*)\\|", page)) {
      add("metric", metric.group(1));
      matches("\\w+", metric.group(2))
          .forEach(label -> add("metric", metric.group(1), "label", label.group()));
    }
  }

  private static List<MatchResult> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().toList();
  }

  private void add(Object... words) {
    lines.add(Stream.of(words).map(Object::toString).collect(Collectors.joining(" ")));
  }
}
