package io.heddle.northbound.view;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.heddle.model.schema.Row;
import java.util.List;

/** Writes rows as JSON that {@link io.heddle.northbound.rowfile.RowFile} can read. */
public final class RowJson {
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

  private static final Gson PRETTY =
      new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

  private RowJson() {}

  /** The row's kind, UUID and revisions, and its fields by their names in the schema. */
  public static JsonObject of(Row row) {
    var object = new JsonObject();
    object.addProperty("kind", row.kind().name());
    object.addProperty("uuid", row.uuid().toString());
    try {
      JsonParser.parseString(PRINTER.print(row.value()))
          .getAsJsonObject()
          .asMap()
          .forEach(object::add);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("rows of the schema contain no Any", e);
    }
    object.addProperty("created", row.created());
    object.addProperty("version", row.version());
    return object;
  }

  public static JsonArray strings(List<String> texts) {
    var array = new JsonArray();
    texts.forEach(array::add);
    return array;
  }

  /** Indents the JSON. */
  public static String pretty(JsonElement json) {
    return PRETTY.toJson(json);
  }
}
