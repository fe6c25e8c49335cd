package io.heddle.northbound.ovsdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.common.collect.Iterables;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.heddle.model.SourceTree;
import io.heddle.northbound.ovsdb.database.MemoryDatabase;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs scripts of requests against this server and ovsdb-server, and compares the messages.
 * Differences in UUIDs, and in the order of unordered data, are ignored. Each line of a script
 * contains a client, a method and its parameters; after each line, the messages to all clients are
 * read. A question mark after the client means that the answer may come after later lines.
 */
class ScriptTest {
  private static final Path SCRIPTS = SourceTree.path("northbound/ovn/src/test/resources/ovsdb");
  private static final Pattern UUID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
  private static final Pattern MILLISECONDS = Pattern.compile("after \\d+ ms");
  private static final Pattern LINE = Pattern.compile("([a-z]+)(\\??) ([a-z_]+) (.*)");

  @TempDir Path folder;

  static List<Path> scripts() throws IOException {
    try (var files = Files.list(SCRIPTS)) {
      return files.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("scripts")
  void messagesEqualThoseOfOvsdbServer(Path script) throws Exception {
    var lines =
        Files.readAllLines(script).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .toList();
    assertFalse(lines.isEmpty());
    var database =
        new MemoryDatabase(
            SchemaFile.read(SchemaFile.OVN_NORTHBOUND), OvsdbLimits.DEFAULT.commits());
    try (var reference = new ReferenceServer(folder);
        var server = TestOvsdbServers.open(0, TestOvsdbServers.LIMITS, database)) {
      assertEquals(
          String.join("\n", messages(reference.port(), lines)),
          String.join("\n", messages(server.address().getPort(), lines)));
    }
  }

  /** A client with all that it sent and received. */
  private static final class Peer {
    private final JsonClient client;
    private final List<String> dialogue = new ArrayList<>();
    private final Set<String> unanswered = new HashSet<>();

    Peer(int port) throws IOException {
      client = new JsonClient(port);
    }

    void ask(Matcher line) throws IOException {
      dialogue.add("> " + line.group());
      int id = client.send(line.group(3), line.group(4));
      unanswered.add("" + id);
      if (line.group(2).isEmpty()) {
        client.readTo(id).forEach(this::took);
      }
    }

    void readWhatIsThere() throws IOException {
      var messages = client.readTo(client.send("echo", "[]"));
      messages.subList(0, messages.size() - 1).forEach(this::took);
    }

    List<String> end() throws IOException {
      while (!unanswered.isEmpty()) {
        took(client.read());
      }
      client.close();
      return dialogue;
    }

    private void took(JsonObject message) {
      if (!message.has("method")) {
        unanswered.remove(Json.text(message.get("id")));
      }
      dialogue.add(masked(message));
    }
  }

  private static List<String> messages(int port, List<String> lines) throws IOException {
    Map<String, Peer> peers = new TreeMap<>();
    for (var line : lines) {
      var parts = LINE.matcher(line);
      if (!parts.matches()) {
        throw new IOException("not a line of a script: " + line);
      }
      if (!peers.containsKey(parts.group(1))) {
        peers.put(parts.group(1), new Peer(port));
      }
      peers.get(parts.group(1)).ask(parts);
      // Twice, because updates caused by one client may reach another just after its first answer.
      for (var peer : Iterables.concat(peers.values(), peers.values())) {
        peer.readWhatIsThere();
      }
    }
    var all = new ArrayList<String>();
    for (var peer : peers.values()) {
      all.addAll(peer.end());
    }
    return all;
  }

  private static String masked(JsonObject message) {
    if (message.has("error") && !message.get("error").isJsonNull()) {
      // RFC 7047 and newer versions of ovsdb-server include the result; version 3.1 omits it.
      message.remove("result");
    }
    var text = UUID.matcher(Json.sorted(rows(message))).replaceAll("<uuid>");
    // ovsdb-server 3.1 and 3.5 word this refusal differently.
    text =
        text.replace(
            "when database server is in read only mode", "on table in reserved database _Server");
    var json = JsonParser.parseString(text);
    return MILLISECONDS.matcher(Json.sorted(ordered(json))).replaceAll("after some ms");
  }

  /**
   * Turns objects with UUIDs as keys into arrays, because all UUIDs are masked with the same text.
   */
  private static JsonElement rows(JsonElement json) {
    if (json instanceof JsonArray array) {
      var elements = new JsonArray();
      array.forEach(element -> elements.add(rows(element)));
      return elements;
    } else if (json instanceof JsonObject object) {
      var members = new JsonObject();
      var elements = new JsonArray();
      object
          .entrySet()
          .forEach(
              e -> {
                if (UUID.matcher(e.getKey()).matches()) {
                  elements.add(rows(e.getValue()));
                } else {
                  members.add(e.getKey(), rows(e.getValue()));
                }
              });
      return elements.isEmpty() ? members : elements;
    }
    return json;
  }

  /**
   * Sorts sets, maps and rows, which have no order. Sorting an ordered array too is harmless, since
   * it happens on both sides.
   */
  private static JsonElement ordered(JsonElement json) {
    if (json instanceof JsonArray array) {
      var elements = new ArrayList<JsonElement>();
      array.forEach(element -> elements.add(ordered(element)));
      if (elements.stream().allMatch(JsonElement::isJsonArray)
          || elements.stream().allMatch(Json::isString)
          || elements.stream().allMatch(ScriptTest::isRow)) {
        elements.sort(Comparator.comparing(Json::sorted));
      }
      var sorted = new JsonArray();
      elements.forEach(sorted::add);
      return sorted;
    } else if (json instanceof JsonObject object) {
      var sorted = new JsonObject();
      object.entrySet().forEach(e -> sorted.add(e.getKey(), ordered(e.getValue())));
      return sorted;
    }
    return json;
  }

  private static boolean isRow(JsonElement json) {
    return json instanceof JsonObject object
        && !object.has("error")
        && !object.has("count")
        && !object.has("rows")
        && !object.has("uuid")
        && object.size() > 0;
  }
}
