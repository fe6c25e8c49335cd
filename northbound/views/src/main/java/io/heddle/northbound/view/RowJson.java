package io.heddle.northbound.view;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Configuration;
import io.heddle.v1.Transaction;
import java.util.HashSet;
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
    parse(PRINTER, row.value()).asMap().forEach(object::add);
    object.addProperty("created", row.created());
    object.addProperty("version", row.version());
    return object;
  }

  /** Only what clients decide about a row, with its UUID, by which other rows refer to it. */
  public static JsonObject configuration(Row row) {
    var object = of(row);
    var kept = new HashSet<>(List.of("kind", "uuid"));
    Configuration.columns(row.kind()).stream()
        .filter(column -> column.allocated().isEmpty() && !column.allotted())
        .forEach(column -> kept.add(column.name()));
    object.keySet().retainAll(kept);
    return object;
  }

  /** Any message of the API that has no Any. */
  public static JsonElement of(MessageOrBuilder message) {
    return parse(PRINTER, message);
  }

  /** A transaction as a file. */
  public static String file(Transaction transaction) {
    var kinds = Schema.rows().kinds().stream().map(Kind::descriptor).toList();
    var printer =
        PRINTER.usingTypeRegistry(JsonFormat.TypeRegistry.newBuilder().add(kinds).build());
    var json = parse(printer, transaction);
    if (!json.has("operations")) {
      // This field tells a transaction from a row.
      json.add("operations", new JsonArray());
    }
    return pretty(json) + "\n";
  }

  private static JsonObject parse(JsonFormat.Printer printer, MessageOrBuilder message) {
    try {
      return JsonParser.parseString(printer.print(message)).getAsJsonObject();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the message contains a row of an unknown kind", e);
    }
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
