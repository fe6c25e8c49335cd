package io.heddle.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.History;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Transaction;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/** Rolls commits back and compares the rows without the product's notion of configuration. */
public final class Rollbacks {
  private Rollbacks() {}

  public static Transaction of(long revision) {
    return Transaction.newBuilder().setRollback(revision).build();
  }

  /** Checks that a rollback of the commit from one snapshot to the other restores all rows. */
  public static Snapshot assertRestores(Snapshot before, Snapshot after) {
    if (configuration(before).equals(configuration(after))) {
      return after;
    }
    var undone = DeltaReplay.apply(after, of(after.revision()));
    assertInstanceOf(Outcome.Committed.class, undone.outcome(), undone.outcome()::toString);
    assertEquals(Map.of(), differences(configuration(before), configuration(undone.snapshot())));
    return undone.snapshot();
  }

  private static Map<UUID, String> differences(Map<UUID, Row> expected, Map<UUID, Row> actual) {
    var found = new HashMap<UUID, String>();
    Stream.concat(expected.keySet().stream(), actual.keySet().stream())
        .filter(uuid -> !Objects.equals(expected.get(uuid), actual.get(uuid)))
        .forEach(uuid -> found.put(uuid, expected.get(uuid) + " became " + actual.get(uuid)));
    return found;
  }

  /** All rows that clients write, with their ages and without versions, facts and nb_cfg. */
  public static Map<UUID, Row> configuration(Snapshot snapshot) {
    var rows = new HashMap<UUID, Row>();
    for (var kind : Schema.rows().kinds()) {
      for (var row : kind.observed() ? List.<Row>of() : snapshot.rows(kind).values()) {
        var value = row.value().toBuilder();
        kind.columns().stream()
            .filter(column -> column.observed() || column.name().equals("nb_cfg"))
            .forEach(column -> value.clearField(column.field()));
        rows.put(row.uuid(), new Row(row.uuid(), value.build(), row.created(), 0));
      }
    }
    return rows;
  }

  /** An empty network whose members all support the history. */
  public static TestRows current() {
    var rows = new TestRows();
    return rows;
  }

  /** The snapshot with its history, as a member has it after a restart. */
  public static Snapshot restarted(Snapshot snapshot) throws IOException {
    var bytes = new ByteArrayOutputStream();
    History.write(snapshot, new DataOutputStream(bytes));
    var history = History.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
    return TestRows.reloaded(snapshot).with(history);
  }
}
