package io.heddle.northbound.ovsdb.client;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.stream.JsonReader;
import io.heddle.model.relation.Operation;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.json.OperationWriter;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;

/**
 * Database files of ovsdb-server (ovsdb(5)): standalone ones, which is also the format of backups,
 * and those of a cluster's members.
 */
public final class DatabaseFile {
  private static final Pattern HEADER =
      Pattern.compile("OVSDB (JSON|CLUSTER) ([0-9]{1,9}) ([0-9a-f]{40})");
  private static final int HEADER_BYTES = 100;

  private final InputStream in;
  private final DatabaseRows.Choice choice;
  private int records;
  private boolean clustered;

  private DatabaseFile(InputStream in, DatabaseRows.Choice choice) {
    this.in = in;
    this.choice = choice;
  }

  /**
   * Reads the chosen rows as they are after the file's last transaction. The file may be packed
   * with gzip.
   *
   * @throws IOException if the file is no database, is damaged or is incomplete
   */
  public static DatabaseRows read(Path file, DatabaseRows.Choice choice) throws IOException {
    try (var stored = new BufferedInputStream(Files.newInputStream(file));
        var in = unpacked(stored)) {
      var reader = new DatabaseFile(in, choice);
      var first = reader.next().orElseThrow(() -> new IOException("it is empty"));
      return reader.clustered ? reader.clustered(first) : reader.standalone(first);
    } catch (RuntimeException missingOrOfAnotherType) {
      throw new IOException("it has an invalid record", missingOrOfAnotherType);
    }
  }

  /** Returns a standalone database with a schema and these rows. */
  public static byte[] write(JsonElement schema, List<Operation.Insert> rows, String comment)
      throws IOException {
    var text = new StringWriter();
    var json = Json.writer(text).beginObject().name("_comment").value(comment);
    var to = new OperationWriter(json);
    for (var table :
        rows.stream().collect(Collectors.groupingBy(Operation.Insert::table)).entrySet()) {
      json.name(table.getKey()).beginObject();
      for (var row : table.getValue()) {
        json.name(row.uuid().toString());
        to.row(row.row());
      }
      json.endObject();
    }
    json.endObject().flush();
    var file = new ByteArrayOutputStream();
    for (var content : List.of(Json.text(schema), text.toString())) {
      var bytes = (content + "\n").getBytes(StandardCharsets.UTF_8);
      var header = "OVSDB JSON " + bytes.length + " " + checksum(bytes) + "\n";
      file.writeBytes(header.getBytes(StandardCharsets.US_ASCII));
      file.writeBytes(bytes);
    }
    return file.toByteArray();
  }

  private static InputStream unpacked(BufferedInputStream in) throws IOException {
    in.mark(2);
    boolean packed = (in.read() | in.read() << 8) == GZIPInputStream.GZIP_MAGIC;
    in.reset();
    return packed ? new BufferedInputStream(new GZIPInputStream(in)) : in;
  }

  private DatabaseRows standalone(JsonObject schema) throws IOException {
    var rows = new DatabaseRows(schema, choice);
    for (var next = next(); next.isPresent(); next = next()) {
      rows.replay(next.get());
    }
    return rows;
  }

  /**
   * An entry of the log replaces those with the same or a higher index, which were not committed.
   */
  private DatabaseRows clustered(JsonObject header) throws IOException {
    NavigableMap<Long, JsonElement> log = new TreeMap<>();
    if (header.has("prev_data")) {
      log.put(0L, header.get("prev_data"));
    }
    for (var next = next(); next.isPresent(); next = next()) {
      var entry = next.get();
      if (entry.has("index")) {
        long index = entry.get("index").getAsLong();
        log.tailMap(index).clear();
        if (entry.has("data")) {
          log.put(index, entry.get("data"));
        }
      }
    }
    var rows = Optional.<DatabaseRows>empty();
    for (var entry : log.values()) {
      var schema = entry.getAsJsonArray().get(0);
      var data = entry.getAsJsonArray().get(1);
      if (!schema.isJsonNull()) {
        var converted = new DatabaseRows(schema, choice);
        // A conversion to another schema contains all rows, or else keeps them.
        rows.filter(old -> data.isJsonNull()).ifPresent(converted::keep);
        rows = Optional.of(converted);
      }
      if (!data.isJsonNull()) {
        rows.orElseThrow().replay(data.getAsJsonObject());
      }
    }
    return rows.orElseThrow(() -> new IOException("its server has not joined the cluster yet"));
  }

  private Optional<JsonObject> next() throws IOException {
    var line = new StringBuilder();
    for (int c = in.read(); c >= 0 && c != '\n' && line.length() < HEADER_BYTES; c = in.read()) {
      line.append((char) c);
    }
    if (line.isEmpty() && in.read() < 0) {
      return Optional.empty();
    }
    var header = HEADER.matcher(line);
    if (!header.matches()) {
      throw records == 0
          ? new IOException(
              "it is not a database file or a backup; unpack archives, and formats other than gzip")
          : damaged();
    }
    var bytes = in.readNBytes(Integer.parseInt(header.group(2)));
    if (!checksum(bytes).equals(header.group(3))) {
      throw damaged();
    }
    records++;
    clustered = header.group(1).equals("CLUSTER");
    var text = new InputStreamReader(new ByteArrayInputStream(bytes), StandardCharsets.UTF_8);
    return Optional.of(Json.next(new JsonReader(text)).getAsJsonObject());
  }

  private IOException damaged() {
    return new IOException("record " + (records + 1) + " is damaged or incomplete");
  }

  private static String checksum(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-1", e);
    }
  }
}
