package io.heddle.model.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.DeltaReplay;
import io.heddle.model.FirstRows;
import io.heddle.model.Rollbacks;
import io.heddle.model.Seeds;
import io.heddle.model.ovn.northbound.OvnChanges;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.ovn.northbound.OvnTables;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.BaseType;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.ColumnSchema;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Interpreter;
import io.heddle.model.relation.MemoryTables;
import io.heddle.model.relation.Mutation;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.relation.OperationResult;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.relation.RowChange;
import io.heddle.model.relation.TableSchema;
import io.heddle.model.relation.Tables;
import io.heddle.model.relation.UuidSets;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.LastCommits;
import io.heddle.v1.Transaction;
import io.vavr.collection.HashMap;
import io.vavr.collection.HashSet;
import io.vavr.collection.Map;
import io.vavr.collection.TreeMap;
import io.vavr.collection.TreeSet;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Random transactions have the same effect on Heddle's rows, seen through OVN's schema, as on plain
 * OVSDB tables. The changes that are reported for each commit are exactly the differences, and a
 * rollback undoes them.
 */
class OvsdbHistoryTest {
  private static final int COMMITS = 250;

  /** Columns that the state machine fills in, and columns that make it fill in others. */
  private static final Set<String> ALLOTTED = Set.of("dynamic_addresses", "tag_request", "up");

  private static final List<String> TEXTS =
      List.of(
          "a",
          "b",
          "",
          "router",
          "peer",
          "00:00:00:00:00:01 10.0.0.1",
          "ü\uD83D\uDE00",
          "x".repeat(300));

  private DatabaseSchema schema = OvnSchema.database();
  private Interpreter interpreter = new Interpreter(schema);
  private MemoryTables plain = MemoryTables.empty(schema);
  private Snapshot snapshot = FirstRows.NEW_STORE;
  private LastCommits last = LastCommits.none(0);
  private final List<Snapshot> history = new ArrayList<>();
  private Random random = new Random(0);

  @ParameterizedTest
  @Seeds(6)
  void rowsAndTablesStayEqual(long seed) throws IOException {

    compareHistories(seed);
  }

  /** Log entries of release 0.1.0 have fewer tables and columns. */
  @ParameterizedTest
  @Seeds(value = 2, kept = 406_654_019)
  void rowsAndTablesOfOvn2303StayEqualInAReplay(long seed) throws IOException {
    snapshot = FirstRows.ofFormat(5);
    schema = OvnSchema.of(snapshot.rules()).schema();
    interpreter = new Interpreter(schema);
    plain = MemoryTables.empty(schema);
    compareHistories(seed);
  }

  private void compareHistories(long seed) throws IOException {
    last = LastCommits.none(snapshot.revision());
    history.add(snapshot);
    random = new Random(seed);
    int committed = 0;
    // A few seeds need a longer history until enough transactions have changed rows.
    for (int i = 0; i < COMMITS || (i < 2 * COMMITS && committed <= COMMITS / 5); i++) {
      var operations = operations();
      var expected = interpreter.execute(plain, operations);
      var ovsdb = OperationMessages.write(operations);
      var transaction = Transaction.newBuilder().setOvsdb(ovsdb).build();
      var applied = DeltaReplay.apply(snapshot, transaction);
      var executed = assertInstanceOf(Outcome.Executed.class, applied.outcome());
      assertEquals(told(expected.results()), told(executed.results()), () -> "" + operations);
      var told = OvnChanges.of(snapshot, applied.snapshot(), applied.changes());
      assertEquals(changes(expected.changes()), changes(told), () -> "" + operations);
      told.forEach(OvsdbHistoryTest::assertNewVersion);
      if (snapshot.rules().isNewest()) {
        Rollbacks.assertRestores(snapshot, applied.snapshot());
      }
      plain = plain.after(expected.changes());
      snapshot = applied.snapshot();
      if (!applied.changes().isEmpty()) {
        last = last.with(snapshot.revision(), applied.changes());
        history.add(snapshot);
      }
      committed += expected.changes().isEmpty() ? 0 : 1;
      if (i % 25 == 0) {
        compare(plain, new OvnTables(snapshot));
        var loaded = loaded(snapshot);
        compare(plain, new OvnTables(loaded));
        assertEquals(seen(snapshot.valid()), seen(loaded.valid()));
        compareWithAnEarlierOne();
      }
    }
    compare(plain, new OvnTables(snapshot));
    assertTrue(committed > COMMITS / 5, "only " + committed + " did something");
  }

  /** Undoing the recorded changes leads back to an earlier state. */
  private void compareWithAnEarlierOne() throws IOException {
    var bytes = new ByteArrayOutputStream();
    last.write(new DataOutputStream(bytes));
    var read = LastCommits.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
    var earlier = history.get(random.nextInt(history.size()));
    var changes = read.between(earlier.revision(), snapshot.revision()).orElseThrow();
    var undone = snapshot.undo(earlier.revision(), changes);
    assertEquals(seen(earlier), seen(undone));
    compare(new OvnTables(earlier), new OvnTables(undone));
    assertEquals(
        changes(OvnChanges.of(earlier, snapshot, changes)),
        changes(OvnChanges.of(undone, snapshot, changes)));
  }

  private static void assertNewVersion(RowChange change) {
    var before = change.before().map(OvsdbRow::version);
    assertNotEquals(before, change.after().map(OvsdbRow::version), () -> "" + change.columns());
  }

  private static Snapshot loaded(Snapshot snapshot) throws IOException {
    var bytes = new ByteArrayOutputStream();
    SnapshotFile.write(snapshot, bytes);
    return SnapshotFile.read(new ByteArrayInputStream(bytes.toByteArray()));
  }

  private String seen(Snapshot snapshot) {
    var seen = new TreeSetText();
    for (var table : schema.tables().keySet()) {
      for (var row : snapshot.rows(OvnSchema.table(table).kind()).values()) {
        seen.add(table + row);
      }
    }
    return seen.toString();
  }

  private static final class TreeSetText extends java.util.TreeSet<String> {
    private static final long serialVersionUID = 1;
  }

  private void compare(Tables expected, Tables actual) {
    for (var table : schema.tables().values()) {
      assertEquals(expected.count(table.name()), actual.count(table.name()), table.name());
      for (var row : expected.rows(table.name())) {
        var ours = actual.row(table.name(), row.uuid()).orElseThrow();
        assertEquals(columns(table, row), columns(table, ours), table.name() + " " + row.uuid());
      }
    }
  }

  private static Map<String, Datum> columns(TableSchema table, OvsdbRow row) {
    Map<String, Datum> columns = TreeMap.empty();
    for (var column : compared(table)) {
      columns = columns.put(column, row.get(column));
    }
    return columns;
  }

  /** The order of rows is undefined, so error messages may name any of several rows. */
  private static List<Object> told(List<OperationResult> results) {
    var told = new ArrayList<Object>();
    boolean several =
        results.stream()
            .anyMatch(
                result -> result instanceof OperationResult.Counted count && count.rows() > 1);
    for (var result : results) {
      if (result instanceof OperationResult.Failed failed) {
        var details = failed.error().details();
        if (several) {
          // The number of references is that of the named row.
          details = details.replaceAll("\\d+ remaining reference", "? remaining reference");
        }
        told.add(
            failed.error().error()
                + details.replaceAll("[0-9a-f-]{36}", "?").replaceAll("(?s)  First row, .*", ""));
      } else if (result instanceof OperationResult.Selected selected) {
        told.add(HashSet.ofAll(selected.rows()));
      } else {
        told.add(result);
      }
    }
    return told;
  }

  private List<String> changes(List<RowChange> changes) {
    var texts = new ArrayList<String>();
    for (var change : changes) {
      var table = schema.table(change.table()).orElseThrow();
      var text =
          change.table()
              + " "
              + change.uuid()
              + change.before().map(row -> columns(table, row))
              + change.after().map(row -> columns(table, row))
              + change.columns();
      texts.add(text);
    }
    return texts;
  }

  private List<Operation> operations() {
    var operations = new ArrayList<Operation>();
    for (int i = 0; i <= random.nextInt(4); i++) {
      operations.add(operation(operations));
    }
    return operations;
  }

  private Operation operation(List<Operation> earlier) {
    var table = any(schema.tables().values().toJavaList());
    return switch (random.nextInt(10)) {
      case 0, 1, 2 -> new Operation.Insert(table.name(), uuid(), row(table, earlier));
      case 3, 4 -> insertWithParent(table, earlier);
      case 5 -> new Operation.Update(table.name(), where(table), one(table, earlier));
      case 6, 7 -> mutate(table, earlier);
      case 8 -> new Operation.Delete(table.name(), where(table));
      default -> new Operation.Select(table.name(), where(table), Optional.of(List.of("_uuid")));
    };
  }

  /**
   * Often adds a reference to the new row, because unreferenced rows of non-root tables are
   * deleted.
   */
  private Operation insertWithParent(TableSchema table, List<Operation> earlier) {
    var child = new Operation.Insert(table.name(), uuid(), row(table, earlier));
    earlier.add(child);
    for (var parent : schema.tables().values()) {
      for (var column : parent.columns().values()) {
        boolean holds =
            BaseType.reference(column.type().key())
                .filter(r -> r.table().equals(table.name()))
                .isPresent();
        if (holds && random.nextInt(3) > 0) {
          var ids = new Datum.Ids(Set.of(child.uuid()));
          return plain.count(parent.name()) > 0 && random.nextBoolean()
              ? new Operation.Mutate(
                  parent.name(),
                  where(parent),
                  List.of(new Mutation(column.name(), Mutation.Mutator.INSERT, ids)))
              : new Operation.Insert(
                  parent.name(), uuid(), row(parent, earlier).put(column.name(), ids));
        }
      }
    }
    return new Operation.Comment("nobody refers to it");
  }

  private Operation mutate(TableSchema table, List<Operation> earlier) {
    var column = table.columns().get(any(compared(table))).get();
    var where = where(table);
    if (random.nextBoolean()) {
      var insert = new Mutation(column.name(), Mutation.Mutator.INSERT, datum(column, earlier));
      return new Operation.Mutate(table.name(), where, List.of(insert));
    }
    // Sometimes deletes values that a row contains, because random values rarely match any.
    var held =
        rows(table).stream()
            .map(row -> row.get(column.name()))
            .filter(datum -> !datum.isEmpty() && random.nextBoolean())
            .findFirst()
            .orElseGet(() -> datum(column, earlier));
    var delete = new Mutation(column.name(), Mutation.Mutator.DELETE, held);
    return new Operation.Mutate(
        table.name(), random.nextBoolean() ? List.of() : where, List.of(delete));
  }

  private List<OvsdbRow> rows(TableSchema table) {
    var rows = new ArrayList<OvsdbRow>();
    plain.rows(table.name()).forEach(rows::add);
    rows.sort(java.util.Comparator.comparing(OvsdbRow::uuid));
    return rows;
  }

  private static List<String> compared(TableSchema table) {
    return table.columns().keySet().filter(c -> !ALLOTTED.contains(c)).toJavaList();
  }

  private List<Clause> where(TableSchema table) {
    var rows = rows(table);
    if (rows.isEmpty() || random.nextInt(12) == 0) {
      return List.of();
    }
    var row = any(rows);
    var column = random.nextBoolean() ? "_uuid" : any(compared(table));
    return List.of(new Clause.Comparison(column, Clause.Function.EQUAL, row.get(column)));
  }

  private Map<String, Datum> row(TableSchema table, List<Operation> earlier) {
    Map<String, Datum> row = HashMap.empty();
    for (var column : table.columns().values()) {
      boolean needed = column.type().initial().isEmpty() && column.type().min() > 0;
      boolean enumerated = column.type().key() instanceof BaseType.OneOf;
      boolean least = column.type().key() instanceof BaseType.Integers whole && whole.least() > 0;
      if (!ALLOTTED.contains(column.name())
          && (needed || enumerated || least || random.nextInt(3) == 0)) {
        row = row.put(column.name(), datum(column, earlier));
      }
    }
    return row;
  }

  private Map<String, Datum> one(TableSchema table, List<Operation> earlier) {
    var column =
        any(table.columns().values().filter(c -> !ALLOTTED.contains(c.name())).toJavaList());
    return HashMap.of(column.name(), datum(column, earlier));
  }

  private Datum datum(ColumnSchema column, List<Operation> earlier) {
    var type = column.type();
    int size =
        type.max() == 1
            ? Math.max(type.min(), random.nextInt(2))
            : Math.max(type.min(), random.nextInt(3));
    if (type.isMap()) {
      TreeMap<Atom, Atom> pairs = TreeMap.empty();
      for (int i = 0; i < size; i++) {
        pairs = pairs.put(atom(type.key(), earlier), atom(type.value().orElseThrow(), earlier));
      }
      return new Datum.Pairs(pairs);
    }
    var atoms = new ArrayList<Atom>();
    for (int i = 0; i < size; i++) {
      atoms.add(atom(type.key(), earlier));
    }
    // If the column is optional, Heddle treats an empty text in it as no network.
    if (column.name().equals("networks") && type.min() == 0) {
      atoms.removeIf(Atom.of("")::equals);
    }
    return type.key() instanceof BaseType.Uuids
        ? new Datum.Ids(UuidSets.of(atoms.stream().map(a -> ((Atom.Id) a).value()).toList()))
        : new Datum.Atoms(TreeSet.ofAll(atoms));
  }

  private Atom atom(BaseType type, List<Operation> earlier) {
    if (type instanceof BaseType.OneOf oneOf) {
      return any(oneOf.values().toJavaList());
    } else if (type instanceof BaseType.Integers whole) {
      long least = Math.max(whole.least(), -3);
      return Atom.of(least + random.nextInt(5));
    } else if (type instanceof BaseType.Booleans) {
      return Atom.of(random.nextBoolean());
    } else if (type instanceof BaseType.Uuids uuids) {
      return Atom.of(target(uuids.reference().orElseThrow().table(), earlier));
    }
    return Atom.of(random.nextInt(3) == 0 ? "n" + random.nextInt(1000) : any(TEXTS));
  }

  private UUID target(String table, List<Operation> earlier) {
    var found = new ArrayList<UUID>();
    plain.rows(table).forEach(row -> found.add(row.uuid()));
    found.sort(null);
    for (var operation : earlier) {
      if (operation instanceof Operation.Insert insert && insert.table().equals(table)) {
        found.add(insert.uuid());
      }
    }
    return found.isEmpty() || random.nextInt(20) == 0 ? uuid() : any(found);
  }

  private UUID uuid() {
    return new UUID(random.nextLong(), random.nextLong());
  }

  private <T> T any(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }
}
