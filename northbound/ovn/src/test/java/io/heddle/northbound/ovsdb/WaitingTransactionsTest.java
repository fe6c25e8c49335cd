package io.heddle.northbound.ovsdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.LastCommits;
import io.heddle.model.store.Store;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.v1.Transaction;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Transactions that are not answered at once can be cancelled, and can be refused without harm. */
class WaitingTransactionsTest {
  private static final String WAIT =
      "[\"OVN_Northbound\",{\"op\":\"wait\",\"table\":\"Logical_Switch\",\"timeout\":60000,"
          + "\"where\":[[\"name\",\"==\",\"s\"]],\"columns\":[\"name\"],\"until\":\"==\","
          + "\"rows\":[{\"name\":\"s\"}]},"
          + "{\"op\":\"insert\",\"table\":\"Logical_Router\",\"row\":{\"name\":\"r\"}}]";
  private static final String INSERT =
      "[\"OVN_Northbound\",{\"op\":\"insert\",\"table\":\"Logical_Switch\","
          + "\"row\":{\"name\":\"s\"}}]";
  private static final String ROUTERS =
      "[\"OVN_Northbound\",{\"op\":\"select\",\"table\":\"Logical_Router\",\"where\":[],"
          + "\"columns\":[\"name\"]}]";

  @Test
  void cancelledWaitIsAnsweredAndNotExecuted() throws Exception {
    try (var server = TestOvsdbServers.open(0, TestOvsdbServers.LIMITS);
        var peer = new JsonClient(server.address().getPort())) {
      int waiting = peer.send("transact", WAIT);
      int other = peer.send("transact", WAIT);
      peer.ask("echo", "[]");
      peer.write("{\"id\":null,\"method\":\"cancel\",\"params\":[" + waiting + "]}");
      var canceled = peer.read();
      assertEquals(waiting, canceled.get("id").getAsInt());
      assertEquals("canceled", canceled.get("error").getAsString());
      assertTrue(canceled.get("result").isJsonNull());
      // Cancelling a request that is done or never existed has no effect.
      peer.write("{\"id\":null,\"method\":\"cancel\",\"params\":[" + waiting + "]}");
      peer.write("{\"id\":null,\"method\":\"cancel\",\"params\":[\"nosuch\"]}");
      peer.write("{\"id\":null,\"method\":\"cancel\",\"params\":[]}");
      int insert = peer.send("transact", INSERT);
      assertEquals(insert, peer.read().get("id").getAsInt());
      var met = peer.read();
      assertEquals(other, met.get("id").getAsInt());
      assertEquals(2, met.getAsJsonArray("result").size(), met.toString());
      assertEquals("[{\"rows\":[{\"name\":\"r\"}]}]", peer.result("transact", ROUTERS).toString());
    }
  }

  @Test
  void eachWaitHasItsOwnTimeout() throws Exception {
    var switches = WAIT.substring(0, WAIT.indexOf(",{\"op\":\"insert\""));
    var routers =
        switches
            .substring(switches.indexOf(",{"))
            .replace("Logical_Switch", "Logical_Router")
            .replace("60000", "300");
    try (var server = TestOvsdbServers.open(0, TestOvsdbServers.LIMITS);
        var peer = new JsonClient(server.address().getPort())) {
      int waiting = peer.send("transact", switches + routers + "]");
      peer.ask("transact", INSERT);
      var messages = peer.readTo(waiting);
      var results = messages.get(messages.size() - 1).getAsJsonArray("result");
      var second = results.get(1).getAsJsonObject();
      assertEquals("timed out", second.get("error").getAsString());
      // The second wait ends after its own timeout of 300 ms, not after the 60 s of the first.
      assertTrue(!second.get("details").getAsString().matches(".* [6-9]\\d{4} ms"), "" + second);
    }
  }

  /** A store that can refuse commits because its queue is full. */
  private static final class Full implements Store {
    private final MemoryStore store = new MemoryStore();
    private volatile boolean busy;

    @Override
    public CompletableFuture<Outcome> commit(Transaction transaction) {
      return busy
          ? CompletableFuture.failedFuture(UnavailableException.untouched("too much to do"))
          : store.commit(transaction);
    }

    @Override
    public Snapshot snapshot() {
      return store.snapshot();
    }

    @Override
    public LastCommits lastCommits() {
      return store.lastCommits();
    }

    @Override
    public Subscription subscribe(Listener listener) {
      return store.subscribe(listener);
    }

    @Override
    public void close() {}
  }

  @Test
  void busyStoreIsReportedAndTheClientCanRetry() throws Exception {
    var settings =
        new OvsdbServerSettings(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), TestOvsdbServers.LIMITS);
    try (var store = new Full();
        var server =
            OvsdbServer.of(store, new SettableMembership(View.alone("heddle", 1)), settings);
        var peer = new JsonClient(server.address().getPort())) {
      store.busy = true;
      var refused = peer.ask("transact", INSERT);
      assertEquals(
          "[{\"details\":\"too much to do; nothing was committed\",\"error\":\"resources"
              + " exhausted\"}]",
          Json.sorted(refused.get("result")));
      store.busy = false;
      var inserted = peer.result("transact", INSERT).getAsJsonArray().get(0).getAsJsonObject();
      assertTrue(inserted.has("uuid"), inserted.toString());
    }
  }
}
