package io.heddle.northbound.migration.follower;

import com.google.common.collect.Lists;
import com.google.protobuf.Message;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.migration.HostController;
import io.heddle.model.migration.Migrations;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.relation.Operation.Delete;
import io.heddle.model.relation.Operation.Insert;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MacBinding;
import io.heddle.v1.Migration;
import io.heddle.v1.Operation;
import io.heddle.v1.OvsdbImport;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends a migration. Each method returns the reason if Heddle refuses a commit. */
public final class LastEdits {
  private static final Logger LOG = LoggerFactory.getLogger(LastEdits.class);

  /** An attempt fails if another member deletes the same rows first. */
  private static final int CANCEL_ATTEMPTS = 10;

  private LastEdits() {}

  /** Returns the hosts that Heddle does not serve for good, sorted. */
  public static List<String> unmoved(Migration migration) {
    return others(migration, HostController.HEDDLE);
  }

  /** Returns the hosts that OVN does not serve for good, sorted. */
  public static List<String> moved(Migration migration) {
    return others(migration, HostController.OVN);
  }

  private static List<String> others(Migration migration, HostController controller) {
    return migration.getHostsMap().entrySet().stream()
        .filter(
            host -> HostController.named(host.getValue()).filter(c -> c != controller).isPresent())
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  /** Removes the migration, OVN's dialect, and the chassis that OVN still serves. */
  public static Optional<String> finish(Target target) throws IOException {
    var snapshot = target.snapshot();
    var edits = new ArrayList<Operation>();
    for (var row : snapshot.rows(Chassis.class).values()) {
      var controller = Migrations.controller(snapshot, row.name());
      var own = row.as(Chassis.class).toBuilder().removeExternalIds(RemoteChassis.DIALECT).build();
      if (controller.filter(c -> !c.isHeddle()).isPresent()) {
        edits.add(Edit.delete(Chassis.class, row.uuid()));
      } else if (controller.isPresent()) {
        edits.add(Edit.update(row.uuid(), own, "external_ids"));
      }
    }
    return end(target, snapshot, edits);
  }

  /** Removes the keys of OVN's gateway ports in the background. */
  public static void removeRedirectKeys(Store store) {
    for (var transaction : withoutRedirectKeys(store.snapshot())) {
      BackgroundTasks.whenComplete(
          store.commit(transaction),
          (outcome, failure) -> {
            if (outcome instanceof Outcome.Refused refused
                && refused.reason() == Outcome.Reason.CONFLICT) {
              removeRedirectKeys(store);
            } else if (failure != null || outcome instanceof Outcome.Refused) {
              LOG.warn(
                  "Cannot remove options:{} after the move: {}",
                  RemoteChassis.REDIRECT_KEY,
                  failure == null ? outcome : failure.toString());
            }
          });
    }
  }

  static List<Transaction> withoutRedirectKeys(Snapshot snapshot) {
    var transactions = new ArrayList<Transaction>();
    var key = RemoteChassis.REDIRECT_KEY;
    var cleared = new LinkedHashMap<Row, Message>();
    for (var row : snapshot.rows(LogicalRouterPort.class).values()) {
      cleared.put(row, row.as(LogicalRouterPort.class).toBuilder().removeOptions(key).build());
    }
    for (var row : snapshot.streamRows(LogicalSwitchPort.class, "type", "router").toList()) {
      cleared.put(row, row.as(LogicalSwitchPort.class).toBuilder().removeOptions(key).build());
    }
    cleared.entrySet().removeIf(port -> port.getKey().value().equals(port.getValue()));
    var rows = List.copyOf(cleared.keySet());
    for (var part : Lists.partition(rows, ModelLimits.PRECONDITIONS_PER_TRANSACTION)) {
      var transaction = Transaction.newBuilder().setObservation(true);
      for (var row : part) {
        transaction.addPreconditions(Edit.unchanged(row.kind().type(), row.uuid(), row.version()));
        transaction.addOperations(Edit.update(row.uuid(), cleared.get(row), "options"));
      }
      transactions.add(transaction.build());
    }
    return transactions;
  }

  /**
   * Removes all rows that a cancelled migration has imported, and then the migration. So any member
   * can complete this after an interruption, also at the same time as another one.
   */
  public static Optional<String> cancel(Target target) throws IOException {
    var refusal = Optional.<String>empty();
    for (int attempt = 0; attempt < CANCEL_ATTEMPTS; attempt++) {
      var before = target.snapshot();
      var migration = Migrations.of(before).filter(Migrations::isCancelled);
      if (migration.isEmpty()) {
        return Optional.empty();
      }
      refusal = target.refusal(emptying());
      var emptied = target.snapshot();
      if (refusal.isEmpty() && Migrations.row(emptied).equals(Migrations.row(before))) {
        refusal = removeFacts(target, emptied, migration.get().getHostsMap());
      }
    }
    return refusal;
  }

  private static Optional<String> removeFacts(
      Target target, Snapshot snapshot, Map<String, String> hosts) throws IOException {
    var edits = new ArrayList<Operation>();
    snapshot.rows(Chassis.class).values().stream()
        .filter(row -> hosts.containsKey(row.name()))
        .forEach(row -> edits.add(Edit.delete(Chassis.class, row.uuid())));
    snapshot
        .rows(MacBinding.class)
        .keySet()
        .forEach(u -> edits.add(Edit.delete(MacBinding.class, u)));
    return end(target, snapshot, edits);
  }

  private static Transaction emptying() {
    var operations = new ArrayList<io.heddle.model.relation.Operation>();
    for (var table : OvnSchema.database().tables().keySet()) {
      operations.add(new Delete(table, List.of()));
    }
    operations.add(new Insert("NB_Global", UUID.randomUUID(), io.vavr.collection.HashMap.empty()));
    var ovsdb =
        OperationMessages.write(operations).toBuilder()
            .setImported(OvsdbImport.newBuilder().setFollower(Migrations.CANCELLED));
    return Transaction.newBuilder().setOvsdb(ovsdb).build();
  }

  /** The last transaction deletes the migration, so these edits can be repeated. */
  private static Optional<String> end(Target target, Snapshot snapshot, List<Operation> edits)
      throws IOException {
    var migration = Migrations.row(snapshot);
    if (migration.isEmpty()) {
      return Optional.of("the migration has ended meanwhile");
    }
    edits.add(Edit.delete(Migration.class, migration.get().uuid()));
    for (var part : Lists.partition(edits, ModelLimits.OPERATIONS_PER_TRANSACTION)) {
      var refusal = target.refusal(Migrations.unlessChanged(migration.get(), part));
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return Optional.empty();
  }
}
