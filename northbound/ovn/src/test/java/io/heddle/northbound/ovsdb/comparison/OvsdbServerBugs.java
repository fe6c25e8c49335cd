package io.heddle.northbound.ovsdb.comparison;

import io.heddle.model.relation.Atom;
import io.heddle.model.relation.BaseType;
import io.heddle.model.relation.BaseType.Strength;
import io.heddle.model.relation.ColumnSchema;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Execution;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.RowChange;
import java.util.List;
import java.util.stream.Stream;

/**
 * Transactions after which ovsdb-server 3.1 may keep references to deleted rows.
 *
 * <p>Weak references: it visits the rows of a transaction once each, in the order of their hashes.
 * If it visits a row with a weak reference before the deleted row that it refers to, the reference
 * stays. So something else in the transaction must touch the referring row. The deletion of another
 * row that it refers to does so, if the server is visiting the referring row's table then.
 *
 * <p>Strong references: a row's reference to itself does not keep the row. ovsdb-server recognises
 * such references by the UUID alone, even if the reference is to another table.
 */
final class OvsdbServerBugs {
  private final DatabaseSchema schema;

  OvsdbServerBugs(DatabaseSchema schema) {
    this.schema = schema;
  }

  boolean is(List<Operation> operations, Execution execution) {
    return execution.changes().stream().anyMatch(this::refersToItsNamesake)
        || losesWeakReference(operations, execution);
  }

  private boolean refersToItsNamesake(RowChange change) {
    var columns = schema.table(change.table()).orElseThrow().columns().values();
    return change.after().stream()
        .anyMatch(
            row ->
                columns.exists(
                    c ->
                        references(c).anyMatch(r -> !r.table().equals(change.table()))
                            && holds(row.get(c.name()), Atom.of(row.uuid()))));
  }

  private static boolean holds(Datum datum, Atom atom) {
    return datum.keys().stream()
        .anyMatch(key -> key.equals(atom) || datum.value(key).filter(atom::equals).isPresent());
  }

  private boolean losesWeakReference(List<Operation> operations, Execution execution) {
    return execution.changes().stream()
        .filter(change -> change.before().isPresent() && change.after().isPresent())
        .filter(change -> lostWeakReferences(change) > 0)
        .anyMatch(
            change ->
                isWritten(change.table(), operations)
                    || isReferredToStrongly(change.table())
                    || (lostWeakReferences(change) > 1 && losesRows(change.table(), execution)));
  }

  private int lostWeakReferences(RowChange change) {
    var columns = schema.table(change.table()).orElseThrow().columns();
    return change.columns().stream()
        .filter(c -> refers(columns.get(c.column()).get(), Strength.WEAK))
        .mapToInt(c -> c.removed().size())
        .sum();
  }

  private static boolean losesRows(String table, Execution execution) {
    return execution.changes().stream()
        .anyMatch(change -> change.table().equals(table) && change.after().isEmpty());
  }

  private static boolean isWritten(String table, List<Operation> operations) {
    return operations.stream()
        .anyMatch(
            o ->
                (o instanceof Operation.Update update && update.table().equals(table))
                    || (o instanceof Operation.Mutate mutate && mutate.table().equals(table)));
  }

  private boolean isReferredToStrongly(String table) {
    return schema
        .tables()
        .values()
        .exists(
            t ->
                t.columns()
                    .values()
                    .exists(
                        c ->
                            references(c)
                                .anyMatch(
                                    r ->
                                        r.table().equals(table)
                                            && r.strength() == Strength.STRONG)));
  }

  private static boolean refers(ColumnSchema column, Strength strength) {
    return references(column).anyMatch(r -> r.strength() == strength);
  }

  private static Stream<BaseType.Reference> references(ColumnSchema column) {
    var type = column.type();
    return Stream.concat(
        BaseType.reference(type.key()).stream(),
        type.value().flatMap(BaseType::reference).stream());
  }
}
