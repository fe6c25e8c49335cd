package io.heddle.northbound.client.text;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.northbound.rowfile.KindNames;
import io.heddle.northbound.view.SafeText;
import io.heddle.v1.api.RowMessage;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/** Converts the rows and messages of the API to readable text and to JSON. */
public final class RowText {
  /** A separate class, so that only commands that print JSON load the whole schema. */
  private static final class Json {
    private static final JsonFormat.Printer PRINTER =
        JsonFormat.printer()
            .preservingProtoFieldNames()
            .omittingInsignificantWhitespace()
            .usingTypeRegistry(
                JsonFormat.TypeRegistry.newBuilder()
                    .add(Schema.rows().kinds().stream().map(Kind::descriptor).toList())
                    .build());
  }

  private RowText() {}

  public static Kind kind(RowMessage row) {
    return Schema.rows()
        .kind(row.getRow())
        .orElseThrow(
            () -> new IllegalArgumentException(KindNames.unknown(row.getRow().getTypeUrl())));
  }

  public static Message value(RowMessage row) {
    try {
      return kind(row).parse(row.getRow());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("the server sent an invalid row", e);
    }
  }

  public static String name(RowMessage row) {
    return kind(row).nameOf(value(row)).orElse(row.getUuid());
  }

  /** Any API message as a single line of JSON. */
  public static String json(MessageOrBuilder message) {
    try {
      return Json.PRINTER.print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("the server sent a row of an unknown kind", e);
    }
  }

  public static Row row(RowMessage row) {
    return new Row(UUID.fromString(row.getUuid()), value(row), row.getCreated(), row.getVersion());
  }

  /**
   * @param names names to show in place of the UUIDs in references
   */
  public static String field(Column column, Message row, Map<String, String> names) {
    var field = column.field();
    if (field.hasPresence() && !row.hasField(field)) {
      return "";
    }
    var value = row.getField(field);
    if (field.isMapField()) {
      return ((List<?>) value)
          .stream().map(e -> entry((Message) e)).sorted().collect(Collectors.joining(", "));
    }
    if (field.isRepeated()) {
      return ((List<?>) value)
          .stream().map(e -> called(column, e.toString(), names)).collect(Collectors.joining(", "));
    }
    return called(column, text(field, value), names);
  }

  private static String called(Column column, String text, Map<String, String> names) {
    return column.references().isPresent() ? names.getOrDefault(text, text) : text;
  }

  private static String entry(Message entry) {
    var fields = entry.getDescriptorForType().getFields();
    return entry.getField(fields.get(0)) + "=" + entry.getField(fields.get(1));
  }

  private static String text(FieldDescriptor field, Object value) {
    if (value instanceof Integer number) {
      return number == 0 ? "" : Integer.toUnsignedString(number);
    }
    if (value instanceof Long number) {
      return number == 0 ? "" : number.toString();
    }
    return field.getJavaType() == FieldDescriptor.JavaType.BOOLEAN || !value.equals("")
        ? value.toString()
        : "";
  }

  /** Replaces control characters, so that names cannot send escape sequences to the terminal. */
  public static String safe(String text) {
    return SafeText.lines(text);
  }
}
