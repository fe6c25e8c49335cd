package io.heddle.northbound.grpc;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableMap;
import com.google.gson.Gson;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.heddle.model.SourceTree;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;
import io.heddle.northbound.view.RowJson;
import io.heddle.v1.api.AuditGrpc;
import io.heddle.v1.api.ClusterGrpc;
import io.heddle.v1.api.EnrolmentGrpc;
import io.heddle.v1.api.NorthboundGrpc;
import io.heddle.v1.api.OvnMigrationGrpc;
import io.heddle.v1.api.ResourcesGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Generates openapi.json from the protos. {@code -Dpages.rewrite=true} writes it. */
class OpenApiPageTest {
  private static final Path FILE =
      SourceTree.path(
          "northbound/api/src/main/resources/io/heddle/northbound/grpc/json/openapi.json");
  private static final String SCHEMAS = "#/components/schemas/";

  private final Map<String, Object> schemas = new TreeMap<>();
  private final Map<String, String> comments = new HashMap<>();

  @Test
  void theFileIsUpToDate() throws IOException {
    comments.putAll(ProtoComments.read());
    var paths = new TreeMap<String, Object>();
    for (var service :
        List.of(
            NorthboundGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(),
            AuditGrpc.getServiceDescriptor(),
            ResourcesGrpc.getServiceDescriptor(),
            OvnMigrationGrpc.getServiceDescriptor(),
            EnrolmentGrpc.getServiceDescriptor())) {
      for (var method :
          ((ProtoServiceDescriptorSupplier) service.getSchemaDescriptor())
              .getServiceDescriptor()
              .getMethods()) {
        paths.put(
            "/v1/" + method.getService().getName() + "/" + method.getName(),
            Map.of("post", operation(method)));
      }
    }
    schemas.put("AnyRow", rows());
    schemas.put(
        "Failure", object(Map.of("error", reference(com.google.rpc.Status.getDescriptor()))));
    var api =
        ImmutableMap.of(
            "openapi", "3.1.0",
            "info",
                ImmutableMap.of(
                    "title",
                    "Heddle",
                    "version",
                    "1",
                    "description",
                    "Generated from the protos of heddle.v1. Fields with default values are left out."),
            "servers", List.of(Map.of("url", "/")),
            "security", List.of(Map.of("token", List.of()), Map.of("certificate", List.of())),
            "paths", paths,
            "components",
                ImmutableMap.of(
                    "securitySchemes",
                    ImmutableMap.of(
                        "token",
                        ImmutableMap.of("type", "http", "scheme", "bearer"),
                        "certificate",
                        Map.of("type", "mutualTLS")),
                    "schemas",
                    schemas));
    var text = RowJson.pretty(new Gson().toJsonTree(api)) + "\n";
    if (Boolean.getBoolean("pages.rewrite")) {
      Files.writeString(FILE, text);
    }
    assertTrue(
        text.equals(Files.readString(FILE)),
        FILE + " is outdated; run this test with -Dpages.rewrite=true");
  }

  private Map<String, Object> operation(MethodDescriptor method) {
    var role =
        MethodRoles.needed(method.getService().getFullName() + "/" + method.getName())
            .orElseThrow();
    return described(
        method,
        ImmutableMap.of(
            "operationId", method.getName(),
            "summary", method.getName() + " (role " + role + ")",
            "tags", List.of(method.getService().getName()),
            "requestBody",
                body("The request.", method.isClientStreaming(), reference(method.getInputType())),
            "responses",
                ImmutableMap.of(
                    "200",
                        body(
                            "The reply.",
                            method.isServerStreaming(),
                            reference(method.getOutputType())),
                    "default", body("A refusal.", false, Map.of("$ref", SCHEMAS + "Failure")))));
  }

  private static Map<String, Object> body(
      String description, boolean stream, Map<String, Object> schema) {
    return ImmutableMap.of(
        "description",
        stream ? "One message on each line." : description,
        "content",
        Map.of(stream ? "application/x-ndjson" : "application/json", Map.of("schema", schema)));
  }

  /** One of the kinds, which "@type" tells apart. */
  private Map<String, Object> rows() {
    var mapping = new TreeMap<String, String>();
    for (var type : Schema.rows().kinds().stream().map(Kind::descriptor).toList()) {
      var url = "type.googleapis.com/" + type.getFullName();
      var tag =
          ImmutableMap.of(
              "type",
              "object",
              "required",
              List.of("@type"),
              "properties",
              Map.of("@type", Map.of("const", url)));
      schemas.put("Typed" + type.getName(), Map.of("allOf", List.of(tag, reference(type))));
      mapping.put(url, SCHEMAS + "Typed" + type.getName());
    }
    return ImmutableMap.of(
        "oneOf",
        mapping.values().stream().map(schema -> Map.of("$ref", schema)).toList(),
        "discriminator",
        ImmutableMap.of("propertyName", "@type", "mapping", mapping));
  }

  private Map<String, Object> reference(Descriptor type) {
    var name = type.getFullName().replace("heddle.v1.", "");
    if (schemas.putIfAbsent(name, "") == null) {
      schemas.put(name, described(type, schema(type)));
    }
    return Map.of("$ref", SCHEMAS + name);
  }

  private Map<String, Object> schema(Descriptor type) {
    if (type.getFile().getPackage().equals("google.protobuf")) {
      return switch (type.getName()) {
        case "Any" ->
            ImmutableMap.of(
                "type",
                "object",
                "description",
                "The fields of the message that @type names, such as type.googleapis.com/heddle.v1.LogicalSwitch.",
                "properties",
                Map.of("@type", Map.of("type", "string")),
                "additionalProperties",
                true);
        case "Timestamp" -> scalar("string", "date-time");
        case "Duration", "FieldMask" -> Map.of("type", "string");
        case "Empty" -> object(Map.of());
        default -> throw new AssertionError("add the JSON form of " + type.getFullName());
      };
    }
    var properties = new LinkedHashMap<String, Object>();
    type.getFields()
        .forEach(field -> properties.put(field.getName(), described(field, field(field))));
    return object(properties);
  }

  private Map<String, Object> field(FieldDescriptor field) {
    if (field.isMapField()) {
      return ImmutableMap.of(
          "type",
          "object",
          "additionalProperties",
          value(field.getMessageType().findFieldByName("value")));
    }
    return field.isRepeated()
        ? ImmutableMap.of("type", "array", "items", value(field))
        : value(field);
  }

  private Map<String, Object> value(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case INT -> scalar("integer", "int64");
      case LONG -> scalar("string", "int64");
      case FLOAT, DOUBLE -> scalar("number", "double");
      case BOOLEAN -> Map.of("type", "boolean");
      case STRING -> Map.of("type", "string");
      case BYTE_STRING -> scalar("string", "byte");
      case ENUM ->
          ImmutableMap.of(
              "type",
              "string",
              "enum",
              field.getEnumType().getValues().stream().map(GenericDescriptor::getName).toList());
      case MESSAGE ->
          field.getMessageType().getName().equals("Any")
                  && field.getFullName().startsWith("heddle.")
              ? Map.of("$ref", SCHEMAS + "AnyRow")
              : reference(field.getMessageType());
    };
  }

  private static Map<String, Object> scalar(String type, String format) {
    return ImmutableMap.of("type", type, "format", format);
  }

  private static Map<String, Object> object(Map<String, Object> properties) {
    return ImmutableMap.of("type", "object", "properties", properties);
  }

  private Map<String, Object> described(GenericDescriptor what, Map<String, Object> schema) {
    var result = new LinkedHashMap<String, Object>();
    Optional.ofNullable(comments.get(what.getFullName()))
        .filter(text -> !text.isEmpty())
        .ifPresent(text -> result.put("description", text));
    result.putAll(schema);
    return result;
  }
}
