package io.heddle.model.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FirstRows;
import io.heddle.model.TestRows;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Transaction;
import io.vavr.collection.HashMap;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Values that were too large for an older format version take effect without another write. */
class LargeFieldsTest {
  private static final UUID SWITCH = new UUID(1, 1);

  private static final String LONG = "x".repeat(300);

  private final TestRows rows = TestRows.ofFormat(6);

  @BeforeEach
  void writeUnderTheOlderVersion() {

    Datum ids = Datum.Pairs.EMPTY.with(Atom.of("groups"), Atom.of(LONG));
    var insert = new Operation.Insert("Logical_Switch", SWITCH, HashMap.of("external_ids", ids));
    rows.apply(Transaction.newBuilder().setOvsdb(OperationMessages.write(List.of(insert))).build());
    assertEquals("", value());
  }

  private String value() {
    var row = rows.snapshot.valid().get(LogicalSwitch.class, SWITCH).orElseThrow();
    return row.getExternalIdsOrDefault("groups", "");
  }

  @Test
  void theyTakeEffectWithTheRaise() {
    rows.observe(FirstRows.format(FormatVersion.VERSION));
    assertEquals(LONG, value());
    assertTrue(rows.changes.stream().anyMatch(change -> change.uuid().equals(SWITCH)));
  }

  @Test
  void theyTakeEffectWhenAnOlderBackupIsRestored() throws IOException {
    var backup = new ByteArrayOutputStream();
    SnapshotFile.write(rows.snapshot, backup);
    rows.observe(FirstRows.format(FormatVersion.VERSION));
    rows.commit(Restoration.of(backup.toByteArray()));
    assertEquals(LONG, value());
  }

  @Test
  void gatewayRoutersGetTheirSecondZoneThen() {
    rows.commit(
        Edit.put(LogicalRouter.newBuilder().setName("g").putOptions("chassis", "hv1").build()),
        Edit.put(LogicalRouter.newBuilder().setName("r").putOptions("transport", "auto").build()));
    assertEquals(0, zone("g"));
    rows.observe(FirstRows.format(FormatVersion.VERSION));
    assertNotEquals(0, zone("g"));
    assertEquals(0, zone("r"));
  }

  private int zone(String router) {
    return rows.row(LogicalRouter.class, router).as(LogicalRouter.class).getReplyZone();
  }
}
