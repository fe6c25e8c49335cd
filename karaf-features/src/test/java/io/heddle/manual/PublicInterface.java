package io.heddle.manual;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The Protobuf definitions, with one line for each property. An extension only adds lines. */
final class PublicInterface {
  /** Stored data, which has a format version instead. */
  private static final Set<String> INTERNAL = Set.of("effect.proto", "snapshot.proto");

  private final SortedSet<String> lines = new TreeSet<>();

  private PublicInterface() {}

  static SortedSet<String> read() throws IOException, ReflectiveOperationException {
    var found = new PublicInterface();
    for (var module : Sources.MODULES) {
      found.protos(module.resolve("src/main/proto/heddle/v1"));
    }
    return found.lines;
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
    return Pattern.compile(name + " = \"(.*)\"")
        .matcher(Files.readString(proto))
        .results()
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

  private void add(Object... words) {
    lines.add(Stream.of(words).map(Object::toString).collect(Collectors.joining(" ")));
  }
}
