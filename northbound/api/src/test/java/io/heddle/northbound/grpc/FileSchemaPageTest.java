package io.heddle.northbound.grpc;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableMap;
import com.google.gson.Gson;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.heddle.model.SourceTree;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;
import io.heddle.northbound.view.RowJson;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.SchemaProto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the JSON schema of files from the protos. {@code -Dpages.rewrite=true} writes it. */
class FileSchemaPageTest {
  private static final Path FILE = SourceTree.path("docs/file.schema.json");
  private static final List<String> SCALAR = List.of("string", "number", "boolean");

  /** Texts that a file may write as lists. */
  private static final Set<String> LISTS =
      Set.of(
          "RuleResource.target",
          "RuleResource.ports",
          "RuleResource.from",
          "RuleResource.to",
          "GuardResource.ports",
          "RecordsEntry.value");

  private final Map<String, Object> definitions = new TreeMap<>();
  private final Map<String, String> comments = new HashMap<>();

  @Test
  void theFileIsUpToDate() throws IOException {
    comments.putAll(ProtoComments.read());
    var entries = ImmutableMap.of("type", "array", "items", reference("Entry"));
    var properties = new LinkedHashMap<String, Object>();
    for (var name : List.of("owner", "prune")) {
      properties.put(name, field(ResourceChange.getDescriptor().findFieldByName(name)));
    }
    properties.put("resources", entries);
    properties.put("absent", entries);
    Resource.getDescriptor().getRealOneofs().getFirst().getFields().stream()
        .filter(kind -> kind.getNumber() != Resource.ROW_FIELD_NUMBER)
        .forEach(kind -> properties.put(kind.getName(), field(kind)));
    var kinds = Schema.rows().kinds().stream().filter(kind -> !kind.observed()).toList();
    definitions.put(
        "Row",
        ImmutableMap.of(
            "properties",
            Map.of("kind", Map.of("enum", kinds.stream().map(Kind::name).toList())),
            "allOf",
            kinds.stream()
                .map(
                    kind ->
                        ImmutableMap.of(
                            "if",
                            Map.of("properties", Map.of("kind", Map.of("const", kind.name()))),
                            "then",
                            message(kind.descriptor())))
                .toList()));
    definitions.put(
        "Entry",
        ImmutableMap.of(
            "if",
            Map.of("required", List.of("kind")),
            "then",
            reference("Row"),
            "else",
            object(properties)));
    var schema =
        ImmutableMap.of(
            "$schema",
            "http://json-schema.org/draft-07/schema#",
            "title",
            "Resources and rows of Heddle",
            "if",
            Map.of("type", "array"),
            "then",
            entries,
            "else",
            reference("Entry"),
            "definitions",
            definitions);
    var text = RowJson.pretty(new Gson().toJsonTree(schema)) + "\n";
    if (Boolean.getBoolean("pages.rewrite")) {
      Files.writeString(FILE, text);
    }
    assertTrue(
        text.equals(Files.readString(FILE)),
        FILE + " is outdated; run this test with -Dpages.rewrite=true");
  }

  private static Map<String, Object> reference(String name) {
    return Map.of("$ref", "#/definitions/" + name);
  }

  private static Map<String, Object> object(Map<String, Object> properties) {
    return ImmutableMap.of(
        "type", "object", "properties", properties, "additionalProperties", false);
  }

  private Map<String, Object> message(Descriptor type) {
    var properties = new LinkedHashMap<String, Object>();
    if (Schema.rows().kind(type.getName()).isPresent()) {
      List.of("kind", "uuid").forEach(name -> properties.put(name, Map.of("type", "string")));
    }
    type.getFields().forEach(field -> properties.put(field.getName(), field(field)));
    definitions.put(type.getName(), described(type.getFullName(), object(properties)));
    return reference(type.getName());
  }

  private Map<String, Object> field(FieldDescriptor field) {
    return described(
        field.getFullName(),
        field.isMapField()
            ? ImmutableMap.of(
                "type",
                "object",
                "additionalProperties",
                value(field.getMessageType().findFieldByName("value")))
            : field.isRepeated()
                ? ImmutableMap.of("type", "array", "items", value(field))
                : value(field));
  }

  /** A text field takes any scalar, as in "ports: 80". */
  private Map<String, Object> value(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case MESSAGE -> message(field.getMessageType());
      case INT, LONG -> Map.of("type", "integer");
      case BOOLEAN -> Map.of("type", "boolean");
      default -> {
        var text = new LinkedHashMap<String, Object>();
        boolean list = LISTS.contains(field.getContainingType().getName() + "." + field.getName());
        text.put(
            "type", list ? Stream.concat(SCALAR.stream(), Stream.of("array")).toList() : SCALAR);
        Optional.of(field.getOptions().getExtension(SchemaProto.column).getOneOfList())
            .filter(choices -> !choices.isEmpty())
            .ifPresent(choices -> text.put("examples", choices));
        yield text;
      }
    };
  }

  private Map<String, Object> described(String name, Map<String, Object> schema) {
    var result = new LinkedHashMap<String, Object>();
    Optional.ofNullable(comments.get(name))
        .filter(text -> !text.isEmpty())
        .ifPresent(text -> result.put("description", text));
    result.putAll(schema);
    return result;
  }
}
