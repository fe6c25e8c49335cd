package io.heddle.model.migration;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Migration;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.Optional;

/** Reads and changes the row {@link Migration}. */
public final class Migrations {
  public static final String IMPORTING = "importing";
  public static final String FOLLOWING = "following";
  public static final String FINISHING = "finishing";

  /** The value in {@code hosts} for a chassis that is remote in OVN too, and does not move. */
  public static final String OTHER_ZONE = "remote";

  /** The value of {@code follower} while the imported rows are deleted. No member chooses it. */
  public static final long CANCELLED = -1;

  private Migrations() {}

  public static boolean isCancelled(Migration migration) {
    return migration.getFollower() == CANCELLED;
  }

  /** Returns the row while a migration is under way. */
  public static Optional<Row> row(AllRows snapshot) {
    return snapshot.rows(Migration.class).values().stream().findFirst();
  }

  public static Optional<Migration> of(AllRows snapshot) {
    return row(snapshot).map(row -> row.as(Migration.class));
  }

  /** Returns the reason why clients cannot write the rows of OVN_Northbound, if there is one. */
  public static Optional<String> refusal(Snapshot snapshot) {
    return snapshot.rows(Migration.class).isEmpty()
        ? Optional.empty()
        : Optional.of("Heddle follows OVN; write to OVN until \"heddlectl migrate finish\"");
  }

  /** Returns the controller of a host; empty if the host takes part in no migration. */
  public static Optional<HostController> controller(AllRows snapshot, String host) {
    return of(snapshot).flatMap(row -> HostController.named(row.getHostsOrDefault(host, "")));
  }

  /** Returns whether OVN serves a host, and so sends the probes of health checks and BFD there. */
  public static boolean isOfOvn(AllRows snapshot, String host) {
    return controller(snapshot, host).filter(controller -> !controller.isHeddle()).isPresent();
  }

  /**
   * Returns the transaction that gives a host to a controller. Its chassis becomes or ceases to be
   * remote in the same commit. The transaction fails with a conflict if one of the two rows has
   * changed since the snapshot.
   *
   * @throws java.util.NoSuchElementException if there is no migration
   */
  public static Transaction assign(Snapshot snapshot, String host, HostController controller) {
    var migration = row(snapshot).orElseThrow();
    var next = migration.as(Migration.class).toBuilder().putHosts(host, controller.text()).build();
    var transaction = replace(migration, next).toBuilder();
    for (var uuid : snapshot.index(Chassis.class, "name", host)) {
      var chassis = snapshot.row(Chassis.class, uuid).orElseThrow();
      transaction
          .addPreconditions(Edit.unchanged(Chassis.class, uuid, chassis.version()))
          .addOperations(mark(chassis, controller));
    }
    return transaction.build();
  }

  /** Returns the transaction that writes the row unless it has changed. */
  public static Transaction replace(Row migration, Migration next) {
    return unlessChanged(migration, List.of(Edit.put(migration.uuid(), next)));
  }

  /** Returns an observation that fails with a conflict if the row has changed. */
  public static Transaction unlessChanged(Row migration, List<Operation> edits) {
    return Edit.observation(edits).toBuilder()
        .addPreconditions(Edit.unchanged(Migration.class, migration.uuid(), migration.version()))
        .build();
  }

  /** A remote chassis has no datapath ID, so no switch gets flows for bindings from OVN. */
  private static Operation mark(Row row, HostController controller) {
    var chassis = row.as(Chassis.class).toBuilder();
    if (controller.isHeddle()) {
      chassis.removeOtherConfig(RemoteChassis.KEY);
    } else {
      chassis.putOtherConfig(RemoteChassis.KEY, "true").clearDatapathId();
    }
    return Edit.put(row.uuid(), chassis.build());
  }
}
