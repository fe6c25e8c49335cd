package io.heddle.model.replay;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.TextFormat;
import io.heddle.v1.SchemaProto;
import io.heddle.v1.Widening;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The format versions that added kinds, fields and values to rows.proto. Those of releases are in
 * additions.txt; the format under development has options in the proto.
 */
final class Additions {
  private static final String PACKAGE = "heddle.v1.";
  private static final Map<String, Integer> SINCE = new HashMap<>();
  private static final Map<String, List<Widening>> WIDENINGS = new HashMap<>();

  static {
    try (var file = Additions.class.getResourceAsStream("additions.txt")) {
      var lines = new String(file.readAllBytes(), StandardCharsets.UTF_8).lines();
      for (var line : lines.filter(line -> !line.startsWith("#")).toList()) {
        var words = line.split(" ", 3);
        int version = Integer.parseInt(words[0]);
        if (words.length == 2) {
          SINCE.put(PACKAGE + words[1], version);
        } else {
          var widening = Widening.newBuilder().setSince(version);
          TextFormat.merge(words[2], widening);
          WIDENINGS
              .computeIfAbsent(PACKAGE + words[1], field -> new ArrayList<>())
              .add(widening.build());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Additions() {}

  static int since(Descriptor kind) {
    return SINCE.getOrDefault(
        kind.getFullName(), kind.getOptions().getExtension(SchemaProto.kind).getSince());
  }

  static int since(FieldDescriptor field) {
    return SINCE.getOrDefault(
        field.getFullName(), field.getOptions().getExtension(SchemaProto.column).getSince());
  }

  /** Returns the oldest first. */
  static Stream<Widening> widenings(FieldDescriptor field) {
    return Stream.concat(
        WIDENINGS.getOrDefault(field.getFullName(), List.of()).stream(),
        field.getOptions().getExtension(SchemaProto.column).getWidenedList().stream());
  }
}
