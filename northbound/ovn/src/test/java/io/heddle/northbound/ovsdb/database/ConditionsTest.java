package io.heddle.northbound.ovsdb.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Rotation;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Clause.Comparison;
import io.heddle.model.relation.Clause.Function;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.relation.TableSchema;
import io.heddle.model.relation.Where;
import io.vavr.collection.HashMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class ConditionsTest {
  private static final TableSchema PORTS =
      OvnSchema.database().table("Logical_Switch_Port").orElseThrow();
  private static final List<Function> FUNCTIONS =
      List.of(Function.EQUAL, Function.NOT_EQUAL, Function.INCLUDES, Function.EXCLUDES);

  private final Random random = Rotation.random(7);

  private Atom text() {
    return Atom.of("abc".substring(random.nextInt(3)));
  }

  private Datum datum(String column) {
    return switch (column) {
      case "_uuid" -> Datum.of(Atom.of(new UUID(0, random.nextInt(3))));
      case "name" -> Datum.of(text());
      case "tag" -> some(Datum.Atoms.EMPTY, 2, d -> Datum.of(Atom.of(random.nextInt(3))));
      case "addresses" -> some(Datum.Atoms.EMPTY, 3, d -> d.with(text()));
      default -> some(Datum.Pairs.EMPTY, 3, d -> d.with(text(), text()));
    };
  }

  private Datum some(Datum empty, int bound, UnaryOperator<Datum> more) {
    var datum = empty;
    for (int i = random.nextInt(bound); i > 0; i--) {
      datum = more.apply(datum);
    }
    return datum;
  }

  private Clause clause() {
    if (random.nextInt(20) == 0) {
      return new Clause.Constant(random.nextInt(5) == 0);
    }
    var column = pick(List.of("_uuid", "name", "tag", "addresses", "options"));
    var function = random.nextBoolean() ? Function.EQUAL : pick(FUNCTIONS);
    return new Comparison(column, function, datum(column));
  }

  private <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  private static <T> List<T> times(int count, Supplier<T> one) {
    var all = new ArrayList<T>();
    for (int i = 0; i < count; i++) {
      all.add(one.get());
    }
    return all;
  }

  private OvsdbRow row() {
    var columns = HashMap.<String, Datum>empty();
    for (var column : List.of("name", "tag", "addresses", "options")) {
      columns = columns.put(column, datum(column));
    }
    return OvsdbRow.of(
        new UUID(0, random.nextInt(3)), new UUID(random.nextLong(), random.nextLong()), columns);
  }

  @Test
  void indexLookUpsEqualComparisons() {
    int met = 0;
    for (int i = 0; i < 20_000; i++) {
      var clauses = times(random.nextInt(4), this::clause);
      var row = row();
      boolean expected = new Where(PORTS, clauses).any(row);
      assertEquals(expected, new Conditions(PORTS, clauses).meets(row), () -> clauses + " " + row);
      met += expected ? 1 : 0;
    }
    assertTrue(met > 5_000 && met < 15_000, met + " are met");
  }

  /** A row that counts how often it is read. */
  private static final class Counting implements OvsdbRow {
    private final OvsdbRow row;
    private int reads;

    Counting(OvsdbRow row) {
      this.row = row;
    }

    @Override
    public UUID uuid() {
      return row.uuid();
    }

    @Override
    public UUID version() {
      return row.version();
    }

    @Override
    public Datum get(String column) {
      reads++;
      return row.get(column);
    }
  }

  @Test
  void costPerRowIsIndependentOfTheNumberOfValues() {
    var clauses = new ArrayList<Clause>();
    for (int i = 0; i < 10_000; i++) {
      clauses.add(new Comparison("name", Function.EQUAL, Datum.of(Atom.of("port" + i))));
    }
    var conditions = new Conditions(PORTS, clauses);
    var row = new Counting(row());
    assertTrue(!conditions.meets(row));
    assertEquals(1, row.reads);
    assertEquals(0, conditions.comparisons());
  }
}
