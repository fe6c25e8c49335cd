package io.heddle.northbound.ovsdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.northbound.raft.PatientSettings;
import io.heddle.northbound.raft.RaftStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client resumes its monitor after a restart and after a kill. */
class MonitorResumeTest {
  static final String NOTHING = "00000000-0000-0000-0000-000000000000";
  private static final String SINCE =
      "[\"OVN_Northbound\",%s,{\"Logical_Switch\":[{\"columns\":[\"name\"]}]},\"%s\"]";

  @TempDir Path data;
  @TempDir Path copy;

  static OvsdbServer serve(RaftStore store) throws Exception {
    return OvsdbServer.of(
        store,
        store.membership(),
        new OvsdbServerSettings(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), TestOvsdbServers.LIMITS));
  }

  static JsonClient peer(OvsdbServer server) throws IOException {
    return new JsonClient(server.address().getPort());
  }

  private static void insert(JsonClient peer, String table, String row) throws IOException {
    var answer =
        peer.result(
            "transact",
            "[\"OVN_Northbound\",{\"op\":\"insert\",\"table\":\""
                + table
                + "\",\"row\":"
                + row
                + "}]");
    assertTrue(answer.getAsJsonArray().get(0).getAsJsonObject().has("uuid"), answer.toString());
  }

  static void addSwitch(JsonClient peer, String name) throws IOException {
    insert(peer, "Logical_Switch", "{\"name\":\"" + name + "\"}");
  }

  static JsonArray since(JsonClient peer, String last) throws IOException {
    var answer = peer.ask("monitor_cond_since", SINCE.formatted("\"m\"", last));
    assertTrue(answer.get("error").isJsonNull(), answer.toString());
    return answer.getAsJsonArray("result");
  }

  /** Asserts that the answer is a difference and contains exactly these switches. */
  static String assertResumed(JsonArray answer, String... names) {
    assertTrue(answer.get(0).getAsBoolean(), answer.toString());
    var inserted = new ArrayList<String>();
    var tables = answer.get(2).getAsJsonObject();
    if (tables.has("Logical_Switch")) {
      for (var row : tables.getAsJsonObject("Logical_Switch").entrySet()) {
        var insert = row.getValue().getAsJsonObject().getAsJsonObject("insert");
        inserted.add(insert.get("name").getAsString());
      }
    }
    inserted.sort(null);
    assertEquals(List.of(names), inserted, answer.toString());
    return answer.get(1).getAsString();
  }

  @Test
  void monitorResumesAfterARestart() throws Exception {
    String first;
    String second;
    try (var store = RaftStore.open(PatientSettings.alone(data));
        var server = serve(store);
        var peer = peer(server)) {
      addSwitch(peer, "a");
      var answer = since(peer, NOTHING);
      assertFalse(answer.get(0).getAsBoolean());
      first = answer.get(1).getAsString();
      addSwitch(peer, "b");
      try (var other = peer(server)) {
        second = assertResumed(since(other, first), "b");
      }
      try (var other = peer(server)) {
        var never = first.substring(0, 19) + "ffff-ffffffffffff";
        assertFalse(since(other, never).get(0).getAsBoolean(), "no revision is negative");
      }
    }
    try (var store = RaftStore.open(PatientSettings.alone(data));
        var server = serve(store);
        var peer = peer(server)) {
      assertEquals(second, assertResumed(since(peer, second)));
      addSwitch(peer, "c");
      try (var other = peer(server)) {
        assertResumed(since(other, first), "b", "c");
      }
      try (var other = peer(server)) {
        assertResumed(since(other, second), "c");
      }
      copy();
    }
    // The folder is as kill -9 leaves it: the commit of "c" is only in the log.
    try (var store = RaftStore.open(PatientSettings.alone(copy));
        var server = serve(store);
        var peer = peer(server)) {
      assertResumed(since(peer, first), "b", "c");
    }
  }

  private void copy() throws IOException {
    try (var files = Files.walk(data)) {
      for (var file : files.toList()) {
        var to = copy.resolve(data.relativize(file));
        if (Files.isDirectory(file)) {
          Files.createDirectories(to);
        } else if (!file.endsWith("lock")) {
          Files.copy(file, to);
        }
      }
    }
  }
}
