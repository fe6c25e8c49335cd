package io.heddle.northbound.ovsdb.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.gson.JsonParser;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.relation.Tables;
import io.heddle.northbound.ovsdb.database.MemoryDatabase;
import io.heddle.northbound.ovsdb.json.Chunks;
import io.heddle.northbound.ovsdb.json.OvsdbErrorException;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.vavr.collection.HashMap;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Clients that start the same monitor at the same revision share one text, within the memory limit.
 */
class SharedContentsTest {
  private static final int ROWS = 2_000;
  private static final long PATIENCE_SECONDS = 60;

  private final MemoryDatabase database = new MemoryDatabase(OvnSchema.database(), 10);

  @BeforeEach
  void fill() {
    var inserts = new ArrayList<Operation>();
    for (int i = 0; i < ROWS; i++) {
      HashMap<String, Datum> row = HashMap.of("name", Datum.of(Atom.of("s".repeat(100) + i)));
      inserts.add(new Operation.Insert("Logical_Switch", UUID.randomUUID(), row));
    }
    database.transact(inserts).join();
  }

  private static OvsdbLimits limits(int contentsBytes) {
    return OvsdbLimits.DEFAULT.withContentsBytes(contentsBytes);
  }

  private Iterator<byte[]> read(SharedContents contents, String column) throws OvsdbErrorException {
    return contents.of(database, spec(column), database.view());
  }

  private MonitorSpec spec(String column) throws OvsdbErrorException {
    var json = "{\"Logical_Switch\":[{\"columns\":[\"" + column + "\"]}]}";
    return new MonitorReader(database.schema(), OvsdbLimits.DEFAULT)
        .read(JsonParser.parseString(json), true);
  }

  private static String text(List<byte[]> pieces) {
    var text = new StringBuilder();
    pieces.forEach(piece -> text.append(new String(piece, StandardCharsets.UTF_8)));
    return text.toString();
  }

  private static void assertWhole(String text) {
    var rows =
        JsonParser.parseString("{" + text + "}")
            .getAsJsonObject()
            .getAsJsonObject("Logical_Switch");
    assertEquals(ROWS, rows.size());
  }

  @Test
  void eachPieceIsWrittenOnceForAllClients() throws Exception {
    var contents = new SharedContents(limits(100 << 20));
    var one = read(contents, "name");
    var two = read(contents, "name");
    var ones = new ArrayList<byte[]>();
    var twos = new ArrayList<byte[]>();
    ones.add(one.next());
    twos.add(two.next());
    twos.add(two.next());
    one.forEachRemaining(ones::add);
    two.forEachRemaining(twos::add);
    var late = Chunks.all(read(contents, "name"));
    assertEquals(ones.size(), contents.made());
    for (int i = 0; i < ones.size(); i++) {
      assertSame(ones.get(i), twos.get(i));
      assertSame(ones.get(i), late.get(i));
    }
    assertWhole(text(ones));
    int remembering = spec("name").tables().get("Logical_Switch").bytes();
    assertEquals(text(ones).length() + remembering, contents.bytes());
    read(contents, "other_config").next();
    assertEquals(ones.size() + 1, contents.made());
  }

  @Test
  void tableIsWrittenAgainOnlyAfterAChange() throws Exception {
    var contents = new SharedContents(limits(100 << 20));
    var before = Chunks.all(read(contents, "name"));
    add("Logical_Router");
    assertSame(before.get(0), read(contents, "name").next());
    add("Logical_Switch");
    var after = Chunks.all(read(contents, "name"));
    assertEquals(2L * before.size(), contents.made());
    assertTrue(text(after).contains("another"));
  }

  private void add(String table) {
    HashMap<String, Datum> row = HashMap.of("name", Datum.of(Atom.of("another")));
    database.transact(List.of(new Operation.Insert(table, UUID.randomUUID(), row))).join();
  }

  /** Rows that block readers until the gate opens. */
  private record Gated(Tables all, CountDownLatch reached, CountDownLatch gate) implements Tables {
    @Override
    public Iterable<? extends OvsdbRow> rows(String table) {
      reached.countDown();
      Uninterruptibles.awaitUninterruptibly(gate);
      return all.rows(table);
    }

    @Override
    public Optional<OvsdbRow> row(String table, UUID uuid) {
      return all.row(table, uuid);
    }

    @Override
    public long count(String table) {
      return all.count(table);
    }

    @Override
    public Optional<? extends Iterable<? extends OvsdbRow>> find(
        String table, String column, Atom key) {
      return all.find(table, column, key);
    }

    @Override
    public Iterable<UUID> referrers(String table, String column, UUID row) {
      return all.referrers(table, column, row);
    }
  }

  @Test
  void otherContentsAreWrittenConcurrently() throws Exception {
    var contents = new SharedContents(limits(100 << 10));
    var now = database.view();
    var gated = new Gated(now.tables(), new CountDownLatch(1), new CountDownLatch(1));
    var spec = spec("name");
    var later = now.then(now.revision() + 1, gated, Set.of("Logical_Switch"));
    var held = CompletableFuture.supplyAsync(() -> Chunks.all(contents.of(database, spec, later)));
    assertTrue(gated.reached().await(PATIENCE_SECONDS, TimeUnit.SECONDS));
    try {
      var other = CompletableFuture.supplyAsync(() -> Chunks.all(contents.of(database, spec, now)));
      assertWhole(text(other.get(PATIENCE_SECONDS, TimeUnit.SECONDS)));
      assertFalse(held.isDone());
    } finally {
      gated.gate().countDown();
    }
    assertWhole(text(held.get(PATIENCE_SECONDS, TimeUnit.SECONDS)));
  }

  @Test
  void memoryIsBoundedAndAllClientsGetTheWholeText() throws Exception {
    int most = 100 << 10;
    var contents = new SharedContents(limits(most));
    var fast = read(contents, "name");
    var slow = read(contents, "name");
    var behind = read(contents, "name");
    var slows = new ArrayList<>(List.of(slow.next()));
    var fasts = new ArrayList<byte[]>();
    while (fast.hasNext()) {
      fasts.add(fast.next());
      assertTrue(contents.bytes() <= most, contents.bytes() + " bytes");
    }
    assertTrue(text(fasts).length() > 2 * most, "too small to tell");
    slow.forEachRemaining(slows::add);
    assertEquals(text(fasts), text(slows));
    assertEquals(text(fasts), text(Chunks.all(behind)));
    assertWhole(text(fasts));
  }
}
