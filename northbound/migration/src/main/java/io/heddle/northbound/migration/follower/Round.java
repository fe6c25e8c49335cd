package io.heddle.northbound.migration.follower;

import com.google.common.collect.Lists;
import com.google.protobuf.Message;
import io.heddle.model.host.PortClaims;
import io.heddle.model.migration.HostController;
import io.heddle.model.migration.Migrations;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.northbound.ovsdb.client.DatabaseRow;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Migration;
import io.heddle.v1.PortBinding;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** What a {@link Step} sees at one time, and the changes that it wants on both sides. */
final class Round {
  private final Snapshot snapshot;
  private final DatabaseSchema southbound;
  private final Row row;
  private final Migration migration;
  private final List<io.heddle.v1.Operation> edits = new ArrayList<>();
  private final List<Operation> writes = new ArrayList<>();
  private Migration next;

  /**
   * @param row the migration in the snapshot
   */
  Round(Snapshot snapshot, Row row, DatabaseSchema southbound) {
    this.southbound = southbound;
    this.snapshot = snapshot.valid();
    this.row = row;
    this.migration = row.as(Migration.class);
    this.next = migration;
  }

  Snapshot snapshot() {
    return snapshot;
  }

  Migration migration() {
    return migration;
  }

  boolean isOfHeddle(String host) {
    return controller(host).filter(HostController::isHeddle).isPresent();
  }

  boolean isOfOvn(String host) {
    return controller(host).filter(controller -> !controller.isHeddle()).isPresent();
  }

  private Optional<HostController> controller(String host) {
    return HostController.named(migration.getHostsOrDefault(host, ""));
  }

  /** Returns Heddle's row with this value in a unique index. */
  Optional<Row> find(Class<? extends Message> type, String index, String value) {
    return snapshot.streamRows(type, index, value).findFirst();
  }

  Optional<LogicalSwitchPort> port(String name) {
    return find(LogicalSwitchPort.class, "name", name).map(r -> r.as(LogicalSwitchPort.class));
  }

  /** Returns the name of one of Heddle's chassis. */
  String host(UUID chassis) {
    return snapshot.get(Chassis.class, chassis).map(Chassis::getName).orElse("");
  }

  /** Returns the name of the chassis of a {@link PortBinding}. */
  String host(Row claim) {
    return host(UUID.fromString(claim.as(PortBinding.class).getChassis()));
  }

  /** Returns the host that has a port according to Heddle. */
  Optional<String> holder(String port) {
    return port(port).flatMap(found -> PortClaims.of(found, snapshot).holder()).map(this::host);
  }

  /** Changes Heddle's rows. */
  void edit(io.heddle.v1.Operation edit) {
    edits.add(edit);
  }

  void replace(Migration changed) {
    next = changed;
  }

  /** Inserts a row into OVN's southbound database, without the columns that its version lacks. */
  UUID insert(String table, Map<String, Datum> values) {
    var uuid = UUID.randomUUID();
    var columns = southbound.table(table).orElseThrow().columns();
    var known = io.vavr.collection.HashMap.ofAll(values).filterKeys(columns::containsKey);
    writes.add(new Operation.Insert(table, uuid, known));
    return uuid;
  }

  /**
   * Updates the columns of a southbound row that differ.
   *
   * @param guards columns on which the decision rests; nothing is written if one has changed
   */
  void update(DatabaseRow old, Map<String, Datum> values, String... guards) {
    var changed =
        io.vavr.collection.HashMap.ofAll(values)
            .filter((column, value) -> has(old, column) && !old.get(column).equals(value));
    var where = new ArrayList<>(Clause.only(old.uuid()));
    Stream.of(guards)
        .filter(column -> has(old, column))
        .forEach(column -> where.add(Values.equal(column, old.get(column))));
    if (!changed.isEmpty()) {
      writes.add(new Operation.Update(old.table().name(), where, changed));
    }
  }

  private static boolean has(DatabaseRow row, String column) {
    return row.table().column(column).isPresent();
  }

  void delete(DatabaseRow old) {
    writes.add(new Operation.Delete(old.table().name(), Clause.only(old.uuid())));
  }

  /**
   * Returns the transactions for Heddle. They fail if the migration has changed meanwhile, because
   * a host may have another controller then.
   */
  List<Transaction> transactions() {
    var all = new ArrayList<>(edits);
    if (!next.equals(migration)) {
      all.add(Edit.put(row.uuid(), next));
    }
    return Lists.partition(all, ModelLimits.OPERATIONS_PER_TRANSACTION).stream()
        .map(part -> Migrations.unlessChanged(row, part))
        .toList();
  }

  List<Operation> writes() {
    return writes;
  }
}
