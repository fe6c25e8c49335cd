package io.heddle.northbound.ovsdb.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.google.gson.JsonParser;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.northbound.ovsdb.database.Database.Commit;
import io.heddle.northbound.ovsdb.database.MemoryDatabase;
import io.heddle.northbound.ovsdb.json.Chunks;
import io.heddle.northbound.ovsdb.json.OvsdbErrorException;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.vavr.collection.HashMap;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The update for a commit is serialised once for all clients with the same monitor. */
class SharedUpdatesTest {
  private static final OvsdbLimits LIMITS = OvsdbLimits.DEFAULT;

  private final MemoryDatabase database =
      new MemoryDatabase(OvnSchema.database(), LIMITS.commits());
  private final SharedUpdates updates = new SharedUpdates(LIMITS);

  private MonitorSpec spec(String tables) throws OvsdbErrorException {
    return new MonitorReader(database.schema(), LIMITS).read(JsonParser.parseString(tables), true);
  }

  private static String switches(String where) {
    return "\"Logical_Switch\":[{\"columns\":[\"name\"],\"where\":" + where + "}]";
  }

  private Commit commit(String table, String name) {
    HashMap<String, Datum> row = HashMap.of("name", Datum.of(Atom.of(name)));
    var reader = database.follow();
    database.transact(List.of(new Operation.Insert(table, UUID.randomUUID(), row))).join();
    return reader.next().orElseThrow();
  }

  private List<byte[]> updates(String tables, Commit commit) throws OvsdbErrorException {
    return Chunks.all(updates.of(database, spec("{" + tables + "}"), commit));
  }

  @Test
  void equalMonitorsShareUpdates() throws Exception {
    var commit = commit("Logical_Switch", "s");
    var first = updates(switches("[[\"name\",\"==\",\"s\"]]"), commit);
    var second = updates(switches("[[\"name\",\"==\",\"s\"]]"), commit);
    var third = updates(switches("[[\"name\",\"!=\",\"x\"]]"), commit);
    assertSame(first.get(0), second.get(0));
    assertNotSame(first.get(0), third.get(0));
    assertEquals(text(first), text(third));
    assertEquals(List.of(), updates(switches("[false]"), commit));
  }

  /** Agents of many hosts monitor such tables, each with its own rows in the others. */
  @Test
  void updatesOfATableAreSharedBetweenDifferentMonitors() throws Exception {
    var commit = commit("Logical_Switch", "s");
    var routers = ",\"Logical_Router\":[{\"where\":[[\"name\",\"==\",\"%s\"]]}]";
    var one = updates(switches("[]") + routers.formatted("r1"), commit);
    var other = updates(switches("[]") + routers.formatted("r2"), commit);
    assertSame(one.get(0), other.get(0));
  }

  private static String text(List<byte[]> chunks) {
    var text = new StringBuilder();
    chunks.forEach(chunk -> text.append(new String(chunk, StandardCharsets.UTF_8)));
    return text.toString();
  }
}
