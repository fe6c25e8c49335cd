package io.heddle.northbound.ovsdb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Depth;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.northbound.ovsdb.database.MemoryDatabase;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.vavr.collection.HashMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Expensive requests of one client do not block the others. */
class TransactionQueueTest {
  private static final int ROWS = Depth.choose(1_500, 10_000);
  private static final int MONITORS = 10;
  private static final int FEW = 5;

  private static MemoryDatabase database() {
    var database = new MemoryDatabase(OvnSchema.database(), OvsdbLimits.DEFAULT.commits());
    var inserts = new ArrayList<Operation>();
    for (int i = 0; i < ROWS; i++) {
      HashMap<String, Datum> row = HashMap.of("name", Datum.of(Atom.of("s" + i)));
      inserts.add(new Operation.Insert("Logical_Switch", UUID.randomUUID(), row));
    }
    database.transact(inserts).join();
    return database;
  }

  /** A monitor that matches no row, but has to check each of them. */
  private static String monitor(int id) {
    var clauses = new ArrayList<String>();
    for (int i = 0; i < OvsdbLimits.DEFAULT.comparisons(); i++) {
      clauses.add("[\"ports\",\"includes\",[\"uuid\",\"" + UUID.randomUUID() + "\"]]");
    }
    return "[\"OVN_Northbound\"," + id + ",{\"Logical_Switch\":[{\"where\":" + clauses + "}]}]";
  }

  private static void readTo(JsonClient peer, int id) {
    try {
      peer.readTo(id);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void manyTransactionsOfOneClientDoNotBlockOthers() throws Exception {
    try (var server = TestOvsdbServers.open(0, TestOvsdbServers.LIMITS, database());
        var greedy = new JsonClient(server.address().getPort());
        // Connections are spread over two threads, so one of these clients shares the greedy
        // client's.
        var one = new JsonClient(server.address().getPort());
        var other = new JsonClient(server.address().getPort())) {
      int first = greedy.send("monitor_cond", monitor(0));
      int last = first;
      for (int i = 1; i < MONITORS; i++) {
        last = greedy.send("monitor_cond", monitor(i));
      }
      greedy.readTo(first);
      int awaited = last;
      var done = CompletableFuture.runAsync(() -> readTo(greedy, awaited));
      int answers = 0;
      for (; !done.isDone(); answers++) {
        for (var innocent : List.of(one, other)) {
          innocent.ask("echo", "[]");
        }
      }
      done.get(1, TimeUnit.SECONDS);
      assertTrue(answers > FEW, "only " + answers + " answers meanwhile");
    }
  }
}
