package io.heddle.ovsdb.wire;

import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Mutation;
import io.heddle.model.relation.Operation;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.opendaylight.ovsdb.lib.message.TransactBuilder;
import org.opendaylight.ovsdb.lib.notation.Condition;
import org.opendaylight.ovsdb.lib.notation.Function;
import org.opendaylight.ovsdb.lib.notation.Mutator;
import org.opendaylight.ovsdb.lib.operations.Comment;
import org.opendaylight.ovsdb.lib.operations.Delete;
import org.opendaylight.ovsdb.lib.operations.Insert;
import org.opendaylight.ovsdb.lib.operations.Mutate;
import org.opendaylight.ovsdb.lib.operations.Update;
import org.opendaylight.ovsdb.lib.schema.ColumnSchema;
import org.opendaylight.ovsdb.lib.schema.DatabaseSchema;
import org.opendaylight.ovsdb.lib.schema.GenericTableSchema;

/** Converts comments and the operations of {@link RowEdits} to those of the ovsdb library. */
@SuppressWarnings({"rawtypes", "unchecked"}) // The library's generics are mostly raw.
final class LibraryTransaction {
  private final DatabaseSchema schema;

  /** The "named-uuid" of each inserted row. */
  private final Map<UUID, String> names = new HashMap<>();

  private LibraryTransaction(DatabaseSchema schema, List<Operation> operations) {
    this.schema = schema;
    for (var operation : operations) {
      if (operation instanceof Operation.Insert insert) {
        names.put(insert.uuid(), "row" + names.size());
      }
    }
  }

  static TransactBuilder of(DatabaseSchema schema, List<Operation> operations) {
    var converter = new LibraryTransaction(schema, operations);
    var transaction = new TransactBuilder(schema);
    operations.forEach(operation -> transaction.addOperation(converter.convert(operation)));
    return transaction;
  }

  private org.opendaylight.ovsdb.lib.operations.Operation convert(Operation operation) {
    if (operation instanceof Operation.Comment comment) {
      return new Comment(comment.text());
    }
    var table = OvsdbValues.table(schema, ((Operation.Writing) operation).table());
    if (operation instanceof Operation.Insert insert) {
      var converted = new Insert<>(table).withId(names.get(insert.uuid()));
      insert.row().forEach(known(table, converted::value));
      return converted;
    }
    if (operation instanceof Operation.Update update) {
      var converted = new Update<>(table);
      update.row().forEach(known(table, converted::set));
      converted.addCondition(condition(update.where()));
      return converted;
    }
    if (operation instanceof Operation.Mutate mutate) {
      var converted = new Mutate<>(table);
      for (var mutation : mutate.mutations()) {
        var column = table.column(mutation.column());
        converted.addMutation(column, mutator(mutation), notation(column, mutation.argument()));
      }
      converted.addCondition(condition(mutate.where()));
      return converted;
    }
    var converted = new Delete<>(table);
    converted.addCondition(condition(((Operation.Delete) operation).where()));
    return converted;
  }

  /** Passes on the values of those columns that the host's schema has. */
  private BiConsumer<String, Datum> known(
      GenericTableSchema table, BiConsumer<ColumnSchema, Object> row) {
    return (name, value) -> {
      if (table.hasColumn(name)) {
        row.accept(table.column(name), notation(table.column(name), value));
      }
    };
  }

  private static Mutator mutator(Mutation mutation) {
    return switch (mutation.mutator()) {
      case ADD -> Mutator.SUM;
      case INSERT -> Mutator.INSERT;
      case DELETE -> Mutator.DELETE;
      default -> throw new IllegalArgumentException("cannot send " + mutation);
    };
  }

  private Condition condition(List<Clause> where) {
    return new Condition("_uuid", Function.EQUALS, notation(Atom.of(RowEdits.row(where))));
  }

  private Object notation(ColumnSchema column, Datum value) {
    if (value instanceof Datum.Pairs map) {
      var pairs = new LinkedHashMap<>();
      map.pairs().forEach((k, v) -> pairs.put(notation(k), notation(v)));
      return pairs;
    }
    var set = new LinkedHashSet<>();
    value.keys().forEach(key -> set.add(notation(key)));
    return set.size() == 1 && column.getType().getMax() == 1 ? set.iterator().next() : set;
  }

  private Object notation(Atom atom) {
    return atom instanceof Atom.Id id
        ? new org.opendaylight.ovsdb.lib.notation.UUID(
            names.getOrDefault(id.value(), id.value().toString()))
        : atom.plain();
  }
}
