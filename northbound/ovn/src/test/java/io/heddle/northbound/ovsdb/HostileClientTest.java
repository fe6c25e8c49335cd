package io.heddle.northbound.ovsdb;

import static io.heddle.model.Eventually.becomes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonPrimitive;
import io.heddle.model.Eventually;
import io.heddle.model.Thorough;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whatever a client does, its memory use in the server is bounded and other clients are served. */
class HostileClientTest {
  private static final long PATIENCE_SECONDS = 120;
  private static final Duration LONG = Eventually.NEVER;
  private static final Duration SHORT = Duration.ofMillis(300);

  private OvsdbServer server;
  private JsonClient innocent;

  private static OvsdbLimits limits(Duration requestTime, Duration probe) {
    return limits(requestTime, LONG, probe);
  }

  private static OvsdbLimits limits(Duration requestTime, Duration answerTime, Duration probe) {
    return new OvsdbLimits(
        4,
        64 << 10,
        100 << 10,
        requestTime,
        20,
        1_000,
        8,
        3,
        20_000,
        100,
        3,
        5,
        2,
        2,
        16 << 10,
        answerTime,
        50,
        400,
        1 << 20,
        100 << 10,
        probe);
  }

  @BeforeEach
  void open() throws Exception {
    open(limits(LONG, LONG));
  }

  private void open(OvsdbLimits limits) throws Exception {
    server = TestOvsdbServers.open(0, limits);
    innocent = peer();
    innocent.ask("echo", "[]");
  }

  private JsonClient peer() throws IOException {
    return new JsonClient(server.address().getPort());
  }

  private void openAgain(OvsdbLimits limits) throws Exception {
    close();
    open(limits);
  }

  @AfterEach
  void close() throws IOException {
    assertEquals(
        new JsonPrimitive("x"), innocent.result("echo", "[\"x\"]").getAsJsonArray().get(0));
    innocent.close();
    server.close();
  }

  @Test
  void connectionsBeyondTheLimitAreClosed() throws Exception {
    var peers = new ArrayList<JsonClient>();
    for (int i = 1; i < 4; i++) {
      peers.add(peer());
      peers.get(i - 1).ask("echo", "[]");
    }
    try (var tooMany = peer()) {
      assertTrue(tooMany.isClosed());
    }
    peers.get(0).close();
    awaitConnections(3);
    try (var next = peer()) {
      next.ask("echo", "[]");
    }
    for (var peer : peers) {
      peer.close();
    }
  }

  private void awaitConnections(int count) {
    becomes(count, server::connections);
  }

  @Test
  void invalidRequestsCloseTheConnection() throws Exception {
    for (var text :
        new String[] {
          "no json",
          "[]",
          "5",
          "{}",
          "{\"method\":5,\"params\":[],\"id\":1}",
          "{\"method\":\"echo\",\"params\":{},\"id\":1}",
          "{\"method\":\"echo\",\"id\":1}",
          "{\"method\":\"echo\",\"params\":[],\"id\":1,\"more\":2}",
          "{\"method\":\"echo\",\"params\":[1e999],\"id\":1}",
          "{\"method\":\"echo\",\"params\":[01],\"id\":1}",
          "{\"method\":\"echo\",\"params\":[\"half \\ud83d\"],\"id\":1}",
          "{\"method\":\"echo\",\"params\":[\"\\ud83d\\u0041\"],\"id\":1}",
          "{\"method\":\"echo\",\"params\":[{\"\\ude00 half\":1}],\"id\":1}",
          "{\"method\":\"echo\",\"params\":[\"nothing \\u0000\"],\"id\":1}",
          "{\"method\":\"echo\",\"params\":[{\"\\u0000\":1}],\"id\":1}",
          "{\"method\":\"echo\",\"params\":[" + "[".repeat(30) + "]".repeat(30) + "],\"id\":1}",
          "{\"method\":\"echo\",\"params\":[" + "1,".repeat(2_000) + "1],\"id\":1}",
          "{\"method\":\"echo\",\"params\":[\"" + "x".repeat(100_000) + "\"],\"id\":1}",
        }) {
      assertEnds(text);
    }
  }

  private void assertEnds(String text) throws IOException {
    try (var peer = peer()) {
      peer.ask("echo", "[]");
      try {
        peer.write(text);
      } catch (SocketException e) {
        // The server has already closed the connection.
      }
      assertTrue(peer.isClosed(), text);
    }
  }

  @Test
  void invalidUtf8ClosesTheConnection() throws Exception {
    try (var peer = peer()) {
      peer.socket().getOutputStream().write('{');
      peer.socket().getOutputStream().write('"');
      peer.socket().getOutputStream().write(0xff);
      peer.write("\":1}");
      assertTrue(peer.isClosed());
    }
  }

  @Test
  void incompleteRequestTimesOut() throws Exception {
    openAgain(limits(SHORT, LONG));
    assertEnds("{\"method\":\"echo\",");
  }

  @Test
  void incompleteRequestsShareALimit() throws Exception {
    var half = "{\"method\":\"" + "x".repeat(60_000);
    try (var first = peer();
        var second = peer()) {
      first.ask("echo", "[]");
      second.ask("echo", "[]");
      first.write(half);
      second.write(half);
      var firstClosed = CompletableFuture.supplyAsync(() -> isClosed(first));
      var secondClosed = CompletableFuture.supplyAsync(() -> isClosed(second));
      assertTrue(
          (boolean)
              CompletableFuture.anyOf(firstClosed, secondClosed)
                  .get(PATIENCE_SECONDS, TimeUnit.SECONDS));
    }
  }

  @Test
  void largestIncompleteRequestIsDropped() throws Exception {
    try (var greedy = peer();
        var first = peer();
        var second = peer()) {
      greedy.write("{\"method\":\"" + "x".repeat(60_000));
      for (var modest : List.of(first, second)) {
        modest.write("{\"id\":1,\"method\":\"echo\",\"params\":[\"" + "y".repeat(30_000));
      }
      assertTrue(greedy.isClosed());
      for (var modest : List.of(first, second)) {
        modest.write("\"]}");
        assertEquals(1, modest.read().get("id").getAsInt());
      }
    }
  }

  private static boolean isClosed(JsonClient peer) {
    try {
      return peer.isClosed();
    } catch (IOException e) {
      return true;
    }
  }

  @Test
  void clientThatIgnoresProbesIsDisconnected() throws Exception {
    try (var probing = TestOvsdbServers.open(0, limits(LONG, SHORT));
        var silent = new JsonClient(probing.address().getPort())) {
      assertEquals("echo", silent.read().get("method").getAsString());
      assertTrue(silent.isClosed());
    }
  }

  @Test
  void monitorsLocksWaitsAndConditionsAreBounded() throws Exception {
    try (var peer = peer()) {
      for (int i = 0; i < 3; i++) {
        assertFalse(isExhausted(peer, "monitor", "[\"OVN_Northbound\"," + i + ",{}]"));
      }
      assertTrue(isExhausted(peer, "monitor", "[\"OVN_Northbound\",3,{}]"));
      peer.ask("monitor_cancel", "[0]");
      var clause = "[\"name\",\"==\",\"x\"]";
      var where = clause + ("," + clause).repeat(5);
      var table = "{\"Logical_Switch\":[{\"where\":[" + where + "]}]}";
      assertTrue(isExhausted(peer, "monitor_cond", "[\"OVN_Northbound\",0," + table + "]"));
      var others = "[\"name\",\"!=\",\"x\"]" + ",[\"name\",\"!=\",\"y\"]".repeat(2);
      table = "{\"Logical_Switch\":[{\"where\":[" + others + "]}]}";
      assertTrue(isExhausted(peer, "monitor_cond", "[\"OVN_Northbound\",0," + table + "]"));
      for (int i = 0; i < 2; i++) {
        assertFalse(isExhausted(peer, "lock", "[\"l" + i + "\"]"));
      }
      assertTrue(isExhausted(peer, "lock", "[\"l\"]"));
      var wait =
          "[\"OVN_Northbound\",{\"op\":\"wait\",\"table\":\"Logical_Switch\",\"where\":[],"
              + "\"columns\":[\"name\"],\"until\":\"!=\",\"rows\":[]}]";
      for (int i = 0; i < 3; i++) {
        peer.send("transact", wait);
      }
      var answer = peer.ask("transact", wait).get("result").getAsJsonArray().get(0);
      assertEquals("resources exhausted", answer.getAsJsonObject().get("error").getAsString());
    }
  }

  /** Bounds all clients together, each of which is within its own limits. */
  @Test
  void memoryOfWaitsAndRepliesIsBounded() throws Exception {
    var wait =
        "[\"OVN_Northbound\",{\"op\":\"wait\",\"table\":\"Logical_Switch\",\"until\":\"==\","
            + "\"where\":[],\"columns\":[\"name\"],\"rows\":[{\"name\":\""
            + "x".repeat(15_000)
            + "\"}]}]";
    try (var first = peer();
        var second = peer()) {
      first.send("transact", wait);
      first.ask("echo", "[]");
      assertEquals("resources exhausted", error(second, wait));
    }
    awaitConnections(1);
    var insert = "{\"op\":\"insert\",\"table\":\"Logical_Switch\",\"row\":{\"name\":\"s\"}}";
    innocent.ask("transact", "[\"OVN_Northbound\"" + ("," + insert).repeat(60) + "]");
    var some =
        "{\"op\":\"select\",\"table\":\"Logical_Switch\",\"where\":[[\"name\",\"==\",\"s\"]]}";
    assertEquals("none", error(innocent, "[\"OVN_Northbound\"," + some + "]"));
    assertEquals(
        "resources exhausted", error(innocent, "[\"OVN_Northbound\"," + some + "," + some + "]"));
    var all = some.replace("[\"name\",\"==\",\"s\"]", "");
    assertEquals("none", error(innocent, "[\"OVN_Northbound\"," + all + "," + all + "]"));
  }

  private static String error(JsonClient peer, String transaction) throws IOException {
    var result = peer.result("transact", transaction).getAsJsonArray().get(0).getAsJsonObject();
    return result.has("error") ? result.get("error").getAsString() : "none";
  }

  private static boolean isExhausted(JsonClient peer, String method, String params)
      throws IOException {
    var error = peer.ask(method, params).get("error");
    return error != null
        && error.isJsonObject()
        && error.getAsJsonObject().get("error").getAsString().equals("resources exhausted");
  }

  @Test
  @Thorough
  void clientThatNeverReadsIsDisconnected() throws Exception {
    try (var slow = peer()) {
      slow.ask("monitor", "[\"OVN_Northbound\",1,{\"Logical_Switch\":{}}]");
      assertEquals(2, server.connections());
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
      var name = "x".repeat(30_000);
      for (int i = 0; server.connections() == 2; i++) {
        assertTrue(System.nanoTime() < deadline, "it is still there");
        innocent.ask(
            "transact",
            "[\"OVN_Northbound\",{\"op\":\"insert\",\"table\":\"Logical_Switch\",\"row\":{\"name\":\""
                + name
                + i
                + "\"}},{\"op\":\"delete\",\"table\":\"Logical_Switch\",\"where\":[[\"name\",\"!=\",\""
                + name
                + i
                + "\"]]}]");
      }
    }
  }

  @Test
  void clientThatReadsTooSlowlyIsDisconnected() throws Exception {
    openAgain(limits(LONG, SHORT, LONG));
    var insert =
        "[\"OVN_Northbound\",{\"op\":\"insert\",\"table\":\"Logical_Switch\",\"row\":{\"name\":\"%s\"}}]";
    for (int i = 0; i < 20; i++) {
      innocent.ask("transact", insert.formatted("x".repeat(30_000)));
    }
    var select = ",{\"op\":\"select\",\"table\":\"Logical_Switch\",\"where\":[]}";
    try (var slow = peer()) {
      slow.ask("echo", "[]");
      // Much more than all socket buffers can hold.
      slow.send("transact", "[\"OVN_Northbound\"" + select.repeat(80) + "]");
      awaitConnections(2);
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
      while (server.connections() == 2) {
        assertTrue(System.nanoTime() < deadline, "it is still there");
        innocent.ask("transact", insert.formatted("s"));
      }
    }
  }

  @Test
  void requestsAreNotReadWhileRepliesAreUnread() throws Exception {
    int requests = 20_000;
    var payload = "[\"" + "x".repeat(1_000) + "\"]";
    try (var greedy = peer()) {
      var writing =
          CompletableFuture.runAsync(
              () -> {
                try {
                  for (int i = 0; i < requests; i++) {
                    greedy.send("echo", payload);
                  }
                } catch (IOException e) {
                  throw new IllegalStateException(e);
                }
              });
      // The socket buffers and the server can hold much less than this client sends.
      int before = -1;
      for (int sent = 0; sent > before; sent = greedy.sent()) {
        before = sent;
        TimeUnit.SECONDS.sleep(1);
      }
      assertFalse(writing.isDone());
      for (int i = 0; i < requests; i++) {
        assertEquals(i, greedy.read().get("id").getAsInt());
      }
      writing.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
  }
}
