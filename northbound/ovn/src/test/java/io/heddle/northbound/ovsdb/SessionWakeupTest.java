package io.heddle.northbound.ovsdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.northbound.ovsdb.database.Database.Commit;
import io.heddle.northbound.ovsdb.database.MemoryDatabase;
import io.heddle.northbound.ovsdb.json.JsonRpcMessage;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.vavr.collection.HashMap;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** A commit wakes only the sessions whose clients may have to be notified. */
class SessionWakeupTest {
  private static final OvsdbLimits LIMITS = OvsdbLimits.DEFAULT;

  /** Runs the notifications of commits. */
  private Executor telling = Runnable::run;

  private final MemoryDatabase database =
      new MemoryDatabase(OvnSchema.database(), LIMITS.commits(), task -> telling.execute(task));
  private final FastReader client = new FastReader();
  private final ClientSession session =
      client.session(database, new QueryExecutor(Runnable::run, LIMITS), LIMITS);

  SessionWakeupTest() {
    database.listen(commit -> session.signal(database, commit));
  }

  private void ask(String method, String params) {
    session.take(
        new JsonRpcMessage.Request(
            method, JsonParser.parseString(params).getAsJsonArray(), new JsonPrimitive(method)));
    client.runAll();
    client.taken();
  }

  private void add(String table, String name) {
    HashMap<String, Datum> row = HashMap.of("name", Datum.of(Atom.of(name)));
    database.transact(List.of(new Operation.Insert(table, UUID.randomUUID(), row))).join();
  }

  @Test
  void commitToOtherTablesDoesNotWakeASession() {
    ask("monitor_cond", "[\"OVN_Northbound\",\"m\",{\"Logical_Switch\":[{}]}]");
    add("Logical_Router", "r1");
    assertEquals(0, client.runAll());
    add("Logical_Switch", "s1");
    assertTrue(client.runAll() > 0);
    assertTrue(client.taken().contains("s1"));
    ask("monitor_cancel", "[\"m\"]");
    add("Logical_Switch", "s2");
    assertEquals(0, client.runAll());
  }

  /** Among a thousand agents that monitor one row each, a commit wakes one. */
  @Test
  void commitToOtherRowsDoesNotWakeASession() {
    var where = "[[\"name\",\"==\",\"s1\"]]";
    ask(
        "monitor_cond",
        "[\"OVN_Northbound\",\"m\",{\"Logical_Switch\":[{\"where\":" + where + "}]}]");
    add("Logical_Switch", "s2");
    assertEquals(0, client.runAll());
    add("Logical_Switch", "s1");
    assertTrue(client.runAll() > 0);
    assertTrue(client.taken().contains("s1"));
    rename("s1", "s3");
    assertTrue(client.runAll() > 0);
    assertTrue(client.taken().contains("\"delete\""));
    rename("s2", "s1");
    assertTrue(client.runAll() > 0);
    assertTrue(client.taken().contains("\"insert\""));
  }

  /** Notifications run on the thread that applies commits, so they must be cheap. */
  @Test
  void changesAreNotComparedForUnconditionalMonitors() {
    ask("monitor_cond", "[\"OVN_Northbound\",\"m\",{\"Logical_Switch\":[{}]}]");
    var commit =
        Commit.of(
            database.view(),
            1,
            Set.of("Logical_Switch"),
            () -> {
              throw new AssertionError("the changes are compared");
            });
    session.signal(database, commit);
    assertTrue(client.runAll() > 0);
  }

  private void rename(String name, String to) {
    var named = new Clause.Comparison("name", Clause.Function.EQUAL, Datum.of(Atom.of(name)));
    HashMap<String, Datum> row = HashMap.of("name", Datum.of(Atom.of(to)));
    database.transact(List.of(new Operation.Update("Logical_Switch", List.of(named), row))).join();
  }

  @Test
  void waitingTransactionWakesItsSession() {
    var where = "[[\"name\",\"==\",\"r9\"]]";
    ask(
        "transact",
        "[\"OVN_Northbound\",{\"op\":\"wait\",\"table\":\"Logical_Router\",\"until\":\"==\","
            + "\"columns\":[\"name\"],\"rows\":[{\"name\":\"r9\"}],\"where\":"
            + where
            + "}]");
    add("Logical_Switch", "r9");
    assertEquals(0, client.runAll());
    add("Logical_Router", "r1");
    assertTrue(client.runAll() > 0);
    assertEquals("", client.taken());
    add("Logical_Router", "r9");
    client.runAll();
    assertTrue(client.taken().contains("\"result\":[{}]"));
  }

  @Test
  void transactionWithTwoWaitsIsWokenForEach() {
    var wait =
        ",{\"op\":\"wait\",\"table\":\"%s\",\"until\":\"!=\",\"columns\":[\"name\"],\"rows\":[],\"where\":[]}";
    ask(
        "transact",
        "[\"OVN_Northbound\""
            + wait.formatted("Logical_Router")
            + wait.formatted("Logical_Switch")
            + "]");
    add("Logical_Router", "r");
    client.runAll();
    assertEquals("", client.taken());
    add("Logical_Switch", "s");
    client.runAll();
    assertTrue(client.taken().contains("\"result\":[{},{}]"));
  }

  @Test
  void replyToATransactionWakesItsSession() {
    var insert = "{\"op\":\"insert\",\"table\":\"Logical_Switch\",\"row\":{\"name\":\"s1\"}}";
    var params = JsonParser.parseString("[\"OVN_Northbound\"," + insert + "]").getAsJsonArray();
    var commits = new ArrayDeque<Runnable>();
    telling = commits::add;
    session.take(new JsonRpcMessage.Request("transact", params, new JsonPrimitive("insert")));
    commits.remove().run();
    assertTrue(client.runAll() > 0);
    assertTrue(client.taken().contains("\"id\":\"insert\""));
  }

  @Test
  void longSleepDoesNotCountAsLag() {
    ask("monitor_cond", "[\"OVN_Northbound\",\"m\",{\"Logical_Switch\":[{}]}]");
    int woken = 0;
    for (int i = 0; i < 2 * LIMITS.commits(); i++) {
      add("Logical_Router", "r" + i);
      // The number of turns for one wakeup depends on the speed of the machine.
      woken += Math.min(1, client.runAll());
    }

    int expected = 2 * LIMITS.commits() / 100;
    assertEquals(expected, woken);
    add("Logical_Switch", "s1");
    client.runAll();
    assertTrue(client.taken().contains("s1"));
    assertTrue(client.isReady());
  }

  @Test
  void closedSessionIsForgotten() {
    ask("monitor_cond", "[\"OVN_Northbound\",\"m\",{\"Logical_Switch\":[{}]}]");
    for (int i = 0; i < 50; i++) {
      add("Logical_Router", "r" + i);
    }
    assertEquals(50, database.commits().size());
    session.closed();
    for (int i = 50; i < 70; i++) {
      add("Logical_Router", "r" + i);
    }
    assertTrue(database.commits().size() < 20);
  }
}
