package io.heddle.model.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.heddle.model.MemoryStore;
import io.heddle.model.Rollbacks;
import io.heddle.model.migration.Migrations;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.relation.UuidBytes;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Guard;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Migration;
import io.heddle.v1.OvsdbImport;
import io.heddle.v1.Transaction;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The state machine during a migration. */
class ImportTest {
  private static final long FOLLOWER = 7;

  private final MemoryStore store = new MemoryStore();

  @BeforeEach
  void beginMigration() {
    var migration =
        Migration.newBuilder()
            .setNorthbound("unix:/nb")
            .setSouthbound("unix:/sb")
            .setState(Migrations.FOLLOWING)
            .setFollower(FOLLOWER);
    store.commit(Edit.observation(Edit.put(migration.build()))).join();
  }

  /** Imports a switch, or only its key if it exists. */
  private void importSwitch(long follower, UUID uuid, int key) {
    var table = "Logical_Switch";
    var operations = new ArrayList<Operation>();
    if (key(uuid).isEmpty()) {
      operations.add(new Operation.Insert(table, uuid, io.vavr.collection.HashMap.empty()));
    }
    var imported = OvsdbImport.newBuilder().setFollower(follower);
    imported.addKeysBuilder().setTable(table).setUuid(UuidBytes.of(uuid)).setKey(key);
    var ovsdb = OperationMessages.write(operations).toBuilder().setImported(imported);
    store.commit(Transaction.newBuilder().setOvsdb(ovsdb).build()).join();
  }

  private Optional<Integer> key(UUID uuid) {
    return store.snapshot().get(LogicalSwitch.class, uuid).map(LogicalSwitch::getTunnelKey);
  }

  @Test
  void replacedLeaderImportsNothing() {
    var uuid = UUID.randomUUID();
    importSwitch(FOLLOWER - 1, uuid, 5);
    assertEquals(Optional.empty(), key(uuid));
    importSwitch(FOLLOWER, uuid, 5);
    assertEquals(Optional.of(5), key(uuid));
  }

  @Test
  void importedKeyDisplacesItsHolder() {
    var first = UUID.randomUUID();
    var second = UUID.randomUUID();
    importSwitch(FOLLOWER, first, 5);
    importSwitch(FOLLOWER, second, 6);
    importSwitch(FOLLOWER, second, 5);

    assertEquals(Optional.of(5), key(second));
    assertNotEquals(Optional.of(5), key(first));
  }

  @Test
  void guardsDoNotStopAnImportAndClientsCannotRollItBack() {
    var guard = Guard.newBuilder().setName("g").setRule("deletes-at-most");
    store.commit(Edit.observation(Edit.put(guard.build()))).join();
    var uuid = UUID.randomUUID();
    importSwitch(FOLLOWER, uuid, 5);
    assertEquals(Optional.of(5), key(uuid));
    var outcome =
        StateMachine.preview(store.snapshot(), Rollbacks.of(store.snapshot().revision())).outcome();
    assertEquals(
        Migrations.refusal(store.snapshot()).orElseThrow(),
        assertInstanceOf(Outcome.Refused.class, outcome).violations().get(0).message());
  }

  @Test
  void clientsWriteOnlyChassis() throws IOException {
    var backup = new ByteArrayOutputStream();
    SnapshotFile.write(Snapshot.empty(), backup);
    var aSwitch = Edit.transaction(Edit.put(LogicalSwitch.getDefaultInstance()));
    var aChassis = Edit.transaction(Edit.put(Chassis.newBuilder().setName("hv1").build()));

    assertInstanceOf(Outcome.Refused.class, store.commit(aSwitch).join());
    assertInstanceOf(
        Outcome.Refused.class, store.commit(Restoration.of(backup.toByteArray())).join());
    assertInstanceOf(Outcome.Committed.class, store.commit(aChassis).join());
  }
}
