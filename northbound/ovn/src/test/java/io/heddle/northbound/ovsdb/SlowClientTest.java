package io.heddle.northbound.ovsdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.northbound.raft.PatientSettings;
import io.heddle.northbound.raft.RaftStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that reads more slowly than others write still receives the current state. */
class SlowClientTest {
  private static final int REMEMBERED = 20;

  /** Together much more than the socket buffers hold. */
  private static final int SWITCHES = 200;

  private static final String LONG = "x".repeat(30_000);
  private static final String MONITOR =
      "[\"OVN_Northbound\",1,{\"Logical_Switch\":[{\"columns\":[\"name\"]}]}]";

  @TempDir Path data;

  private static void transact(JsonClient peer, String operations) throws IOException {
    var answer = peer.result("transact", "[\"OVN_Northbound\"," + operations + "]");
    assertTrue(!answer.toString().contains("\"error\""), answer.toString());
  }

  private static String insert(String name) {
    return "{\"op\":\"insert\",\"table\":\"Logical_Switch\",\"row\":{\"name\":\"" + name + "\"}}";
  }

  private static String where(String name) {
    return "\"table\":\"Logical_Switch\",\"where\":[[\"name\",\"==\",\"" + name + "\"]]";
  }

  private static JsonClient slow(OvsdbServer server) throws IOException {
    var socket = new Socket();
    socket.setReceiveBufferSize(8 << 10);
    socket.connect(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), server.address().getPort()));
    return new JsonClient(socket);
  }

  /** The names by UUID, as in the initial contents. */
  private static Map<String, String> names(JsonObject answer) {
    var names = new TreeMap<String, String>();
    follow(names, answer.getAsJsonObject("result"));
    return names;
  }

  private static void follow(Map<String, String> names, JsonObject tables) {
    for (var row : tables.getAsJsonObject("Logical_Switch").entrySet()) {
      for (var change : row.getValue().getAsJsonObject().entrySet()) {
        if (change.getKey().equals("delete")) {
          names.remove(row.getKey());
        } else {
          var name = change.getValue().getAsJsonObject().get("name").getAsString();
          assertEquals(change.getKey().equals("modify"), names.put(row.getKey(), name) != null);
        }
      }
    }
  }

  /** Whether the server only asks if the client is still there. */
  private static boolean probes(JsonObject message) {
    return message.has("method") && message.get("method").getAsString().equals("echo");
  }

  private static JsonObject change(JsonClient client) throws IOException {
    var message = client.read();
    while (probes(message)) {
      message = client.read();
    }
    return message;
  }

  @Test
  void slowClientGetsMissedChangesInOneUpdate() throws Exception {
    var limits = TestOvsdbServers.LIMITS.withCommits(REMEMBERED);
    var settings =
        new OvsdbServerSettings(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), limits);
    try (var store = RaftStore.open(PatientSettings.alone(data));
        var server = OvsdbServer.of(store, store.membership(), settings);
        var quick = new JsonClient(server.address().getPort());
        var slow = slow(server)) {
      for (int i = 0; i < SWITCHES; i++) {
        transact(quick, insert(LONG + i));
      }
      // Reads the probes that have arrived meanwhile, so that the next byte belongs to the answer.
      slow.ask("echo", "[]");
      int asked = slow.send("monitor_cond", MONITOR);
      assertFalse(slow.isClosed(), "the answer has begun");
      int commits = 0;
      for (int i = 0; i < 2 * REMEMBERED; i++, commits += 3) {
        transact(quick, insert("new" + i));
        transact(quick, "{\"op\":\"delete\"," + where(LONG + i) + "}");
        var other = "\"row\":{\"name\":\"" + LONG + "other" + i + "\"}";
        transact(
            quick, "{\"op\":\"update\"," + where(LONG + (SWITCHES - 1 - i)) + "," + other + "}");
      }
      var expected = names(quick.ask("monitor_cond", MONITOR));
      var first = slow.readTo(asked);
      var answer = first.remove(first.size() - 1);
      assertTrue(first.stream().allMatch(SlowClientTest::probes), first::toString);
      var seen = names(answer);
      assertEquals(SWITCHES, seen.size());
      int updates = 0;
      for (; !seen.equals(expected); updates++) {
        var update = change(slow);
        assertEquals("update2", update.get("method").getAsString());
        follow(seen, update.getAsJsonArray("params").get(1).getAsJsonObject());
      }
      assertTrue(updates < commits, updates + " updates of " + commits + " commits");
      transact(quick, insert("last"));
      follow(seen, change(slow).getAsJsonArray("params").get(1).getAsJsonObject());
      assertTrue(seen.containsValue("last"));
    }
  }
}
