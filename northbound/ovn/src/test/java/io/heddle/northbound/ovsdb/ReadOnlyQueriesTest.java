package io.heddle.northbound.ovsdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.heddle.model.MemoryStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.northbound.ovsdb.database.StoreDatabase;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.json.JsonRpcMessage;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Read-only transactions bypass the log, keep their order, and do not delay other clients. */
class ReadOnlyQueriesTest {
  private static final OvsdbLimits LIMITS = TestOvsdbServers.LIMITS;
  private static final String NAMES =
      "{\"op\":\"select\",\"table\":\"Logical_Switch\",\"where\":[],\"columns\":[\"name\"]}";

  /** A store that commits only when the test says so. */
  private static final class Slow implements Store {
    private final MemoryStore store = new MemoryStore();
    private final Queue<Runnable> commits = new ArrayDeque<>();

    @Override
    public CompletableFuture<Outcome> commit(Transaction transaction) {
      var outcome = new CompletableFuture<Outcome>();
      commits.add(() -> outcome.complete(store.commit(transaction).join()));
      return outcome;
    }

    @Override
    public Snapshot snapshot() {
      return store.snapshot();
    }

    @Override
    public Subscription subscribe(Listener listener) {
      return store.subscribe(listener);
    }

    @Override
    public void close() {}
  }

  private final Slow store = new Slow();
  private final StoreDatabase database =
      new StoreDatabase(
          OvnDatabase.NORTHBOUND, store, new SettableMembership(View.alone("heddle", 1)), LIMITS);
  private final QueryExecutor queryExecutor = new QueryExecutor(Runnable::run, LIMITS);
  private final FastReader client = new FastReader();
  private final ClientSession session = client.session(database, queryExecutor, LIMITS);

  ReadOnlyQueriesTest() {
    database.listen(commit -> session.signal(database, commit));
  }

  @AfterEach
  void nothingIsKept() {
    session.closed();
    assertEquals(0, queryExecutor.waiting().taken());
    assertEquals(0, queryExecutor.selected().taken());
    assertEquals(0, client.timers());
    database.close();
  }

  private void ask(String id, String operations) throws IOException {
    var text = new StringReader("[\"OVN_Northbound\"," + operations + "]");
    var params = Json.read(text, LIMITS);
    session.take(
        new JsonRpcMessage.Request("transact", params.getAsJsonArray(), new JsonPrimitive(id)));
    client.runAll();
  }

  private static String insert(String name) {
    return "{\"op\":\"insert\",\"table\":\"Logical_Switch\",\"row\":{\"name\":\"" + name + "\"}}";
  }

  private static String await(String table, String name, long timeout) {
    return "{\"op\":\"wait\",\"table\":\"%s\",\"timeout\":%d,\"until\":\"==\",\"columns\":[\"name\"],\"rows\":[{\"name\":\"%s\"}],\"where\":[[\"name\",\"==\",\"%s\"]]}"
        .formatted(table, timeout, name, name);
  }

  private void commitAll() {
    while (!store.commits.isEmpty()) {
      store.commits.remove().run();
      client.runAll();
    }
  }

  @Test
  void readOnlyTransactionsAreNotInTheLog() throws Exception {
    ask("a", NAMES + ",{\"op\":\"comment\",\"comment\":\"c\"}");
    assertTrue(client.taken().contains("\"result\":[{\"rows\":[]},{}]"));
    ask("b", insert("s") + ",{\"op\":\"abort\"}");
    assertTrue(client.taken().contains("aborted by request"));
    ask("c", await("Logical_Switch", "s", 0));
    assertTrue(client.taken().contains("timed out"));
    assertEquals(0, store.commits.size());
  }

  @Test
  void queryIncludesEarlierTransactionsOfTheClientAndNoLaterOnes() throws Exception {
    ask("a", insert("s1"));
    ask("b", insert("s2"));
    ask("c", NAMES);
    ask("d", insert("s3"));
    assertEquals(2, store.commits.size());
    assertEquals("", client.taken());
    // Transactions that cannot start yet count towards the memory limit that all clients share.
    assertTrue(queryExecutor.waiting().taken() > 0);
    commitAll();
    assertEquals(0, queryExecutor.waiting().taken());
    var taken = client.taken();
    assertTrue(taken.contains("s1") && taken.contains("s2") && !taken.contains("s3"), taken);
    assertTrue(taken.indexOf("\"c\"") < taken.indexOf("\"d\""), taken);
  }

  @Test
  void finishedWaitReleasesItsMemory() throws Exception {
    ask("met", await("Logical_Switch", "s", Long.MAX_VALUE / 2));
    ask("canceled", await("Logical_Switch", "t", Long.MAX_VALUE / 2) + "," + insert("u"));
    commitAll();
    assertEquals(2, client.timers());
    long both = queryExecutor.waiting().taken();
    ask("insert", insert("s"));
    commitAll();
    assertTrue(client.taken().contains("\"id\":\"met\""));
    assertEquals(1, client.timers());
    long one = queryExecutor.waiting().taken();
    assertTrue(0 < one && one < both, one + " of " + both);
    session.take(
        new JsonRpcMessage.Notification(
            "cancel", JsonParser.parseString("[\"canceled\"]").getAsJsonArray()));
    assertEquals(0, queryExecutor.waiting().taken());
    assertEquals(0, client.timers());
    ask("left", await("Logical_Switch", "t", Long.MAX_VALUE / 2));
    assertTrue(queryExecutor.waiting().taken() > 0);
  }

  @Test
  void expensiveQueryDelaysNoOtherClient() throws Exception {
    var settings =
        new OvsdbServerSettings(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), LIMITS);
    var inserts = new ArrayList<String>();
    for (int i = 0; i < 1_000; i++) {
      inserts.add(insert("s" + i));
    }
    var noSwitch = NAMES.replace("[]", "[[\"other_config\",\"==\",[\"map\",[[\"a\",\"b\"]]]]]");
    try (var server =
            OvsdbServer.of(
                new MemoryStore(), new SettableMembership(View.alone("heddle", 1)), settings);
        var greedy = new JsonClient(server.address().getPort());
        var one = new JsonClient(server.address().getPort());
        var other = new JsonClient(server.address().getPort())) {
      greedy.ask("transact", "[\"OVN_Northbound\"," + String.join(",", inserts) + "]");
      one.ask("echo", "[]");
      other.ask("echo", "[]");
      int id =
          greedy.send("transact", "[\"OVN_Northbound\"" + ("," + noSwitch).repeat(2_000) + "]");
      greedy.ask("echo", "[]");
      one.ask("echo", "[]");
      other.ask("echo", "[]");
      assertEquals(0, greedy.socket().getInputStream().available());
      assertEquals(2_000, greedy.readTo(id).get(0).getAsJsonArray("result").size());
    }
  }
}
