package io.heddle.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.google.protobuf.Message;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.state.TransactionResult;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Operation;
import io.heddle.v1.Receipt;
import io.heddle.v1.Transaction;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.UUID;

/** A state for tests, with short methods to change and to read it. */
public final class TestRows {
  public Snapshot snapshot = FirstRows.NEW_STORE;
  public List<Change> changes = List.of();

  /** The rows of an earlier release, for tests of its log entries. */
  public static TestRows ofFormat(int version) {
    var rows = new TestRows();
    rows.snapshot = FirstRows.ofFormat(version);
    return rows;
  }

  public static LogicalSwitch sw(String name) {
    return LogicalSwitch.newBuilder().setName(name).build();
  }

  /** A switch with that other_config, which configures its address allocation. */
  public static Operation giving(String name, String... config) {
    var row = sw(name).toBuilder();
    for (int i = 0; i < config.length; i += 2) {
      row.putOtherConfig(config[i], config[i + 1]);
    }
    return Edit.put(row.build());
  }

  public static LogicalSwitchPort port(String name, String on, String... addresses) {
    return LogicalSwitchPort.newBuilder()
        .setName(name)
        .setLogicalSwitch(on)
        .addAllAddresses(List.of(addresses))
        .build();
  }

  public static Chassis chassis(String name) {
    return Chassis.newBuilder().setName(name).build();
  }

  public TransactionResult apply(Transaction transaction) {
    var applied = DeltaReplay.apply(snapshot, transaction);
    snapshot = applied.snapshot();
    changes = applied.changes();
    return applied;
  }

  public Receipt commit(Transaction transaction) {
    var outcome = apply(transaction).outcome();
    return assertInstanceOf(Outcome.Committed.class, outcome, outcome.toString()).receipt();
  }

  public Receipt commit(Operation... operations) {
    return commit(Edit.transaction(operations));
  }

  public Receipt commit(List<Operation> operations) {
    return commit(Edit.transaction(operations));
  }

  public Receipt observe(Operation... operations) {
    return commit(Edit.observation(operations));
  }

  public Outcome.Refused refuse(Transaction transaction) {
    var before = snapshot;
    var outcome = apply(transaction).outcome();
    var refused = assertInstanceOf(Outcome.Refused.class, outcome, outcome.toString());
    assertSame(before, snapshot, "what was refused changed something");
    assertEquals(List.of(), changes);
    return refused;
  }

  public List<Violation> refuse(Operation... operations) {
    var refused = refuse(Edit.transaction(operations));
    assertEquals(Outcome.Reason.INVALID, refused.reason());
    return refused.violations();
  }

  /** The only violation of a refused transaction, as operation, row, field and message. */
  public Violation refuseOnce(Operation... operations) {
    var violations = refuse(operations);
    assertEquals(1, violations.size(), violations.toString());
    return violations.get(0);
  }

  public UUID uuid(Class<? extends Message> type, String name) {
    var found = snapshot.named(Schema.rows().kind(type), name);
    assertEquals(1, found.size(), "rows called " + name);
    return found.iterator().next();
  }

  public Row row(Class<? extends Message> type, String name) {
    return snapshot.row(Schema.rows().kind(type), uuid(type, name)).orElseThrow();
  }

  public LogicalSwitch network(String name) {
    return row(LogicalSwitch.class, name).as(LogicalSwitch.class);
  }

  public LogicalSwitchPort port(String name) {
    return row(LogicalSwitchPort.class, name).as(LogicalSwitchPort.class);
  }

  /** The dynamic addresses of a port. */
  public String given(String port) {
    return port(port).getDynamicAddresses();
  }

  /** The snapshot after it was saved and loaded, as on a restarted member. */
  public static Snapshot reloaded(Snapshot snapshot) throws IOException {
    var bytes = new ByteArrayOutputStream();
    SnapshotFile.write(snapshot, bytes);
    return SnapshotFile.read(new ByteArrayInputStream(bytes.toByteArray()));
  }

  /** The only NbGlobal row. */
  public Row global() {
    return snapshot.rows(NbGlobal.class).values().iterator().next();
  }

  public Chassis host(String name) {
    return row(Chassis.class, name).as(Chassis.class);
  }
}
