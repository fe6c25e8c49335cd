package io.heddle.northbound.ovsdb.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OvsdbError;
import io.heddle.model.relation.TableSchema;
import io.vavr.collection.HashMap;
import io.vavr.collection.Map;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads the operations of a transaction from JSON (RFC 7047, section 5.2). An invalid operation
 * becomes an {@link Operation.Faulty}, because an earlier operation may fail first and then
 * determines the result.
 */
public final class OperationReader {
  private final DatabaseSchema schema;
  private final NamedUuids names;
  private final DatumReader data;
  private final ClauseReader clauses;
  private final Predicate<String> lockHeld;

  /**
   * @param lockHeld whether the client holds the lock now
   * @param draw supplies UUIDs for new rows
   */
  public OperationReader(DatabaseSchema schema, Predicate<String> lockHeld, Supplier<UUID> draw) {
    this.schema = schema;
    this.lockHeld = lockHeld;
    this.names = new NamedUuids(draw);
    this.data = DatumReader.with(names);
    this.clauses = new ClauseReader(data);
  }

  /** Reads all parameters after the first, which is the database's name. */
  public List<Operation> operations(JsonArray params) {
    int count = params.size() - 1;
    var operations = new ArrayList<Operation>(count);
    for (int i = 1; i <= count; i++) {
      operations.add(operation(params.get(i), "ovsdb operation " + i + " of " + count));
    }
    return List.copyOf(operations);
  }

  private Operation operation(JsonElement json, String name) {
    var members = new ObjectMembers(json, name);
    try {
      Optional<OvsdbErrorException> fault = Optional.empty();
      Operation operation = new Operation.Abort();
      try {
        operation = operation(members);
      } catch (OvsdbErrorException e) {
        fault = Optional.of(e);
      }
      // Unexpected members take precedence over other faults.
      members.finish();
      if (fault.isPresent()) {
        throw fault.get();
      }
      return operation;
    } catch (OvsdbErrorException e) {
      return Operation.Faulty.of(e.error());
    }
  }

  private Operation operation(ObjectMembers members) throws OvsdbErrorException {
    var op = members.id("op");
    members.check();
    return switch (op.orElseThrow()) {
      case "insert" -> insert(members);
      case "select" -> select(members);
      case "update" -> update(members);
      case "mutate" -> mutate(members);
      case "delete" -> delete(members);
      case "wait" -> waiting(members);
      case "commit" -> new Operation.Commit(members.bool("durable").orElse(false));
      case "abort" -> new Operation.Abort();
      case "comment" ->
          new Operation.Comment(members.string("comment").map(JsonElement::getAsString).orElse(""));
      case "assert" -> {
        var lock = members.id("lock").orElse("");
        yield new Operation.Assert(lock, lockHeld.test(lock));
      }
      default -> {
        members.raise("No operation \"" + op.get() + "\"");
        members.check();
        throw new AssertionError();
      }
    };
  }

  private Optional<TableSchema> table(ObjectMembers members) {
    var name = members.id("table");
    var table = name.flatMap(schema::table);
    if (name.isPresent() && table.isEmpty()) {
      members.raise("No table named " + name.get() + ".");
    }
    return table;
  }

  private Operation insert(ObjectMembers members) throws OvsdbErrorException {
    var table = table(members);
    var wish = members.optionalString("uuid");
    var name = members.optionalId("uuid-name").map(JsonPrimitive::new);
    var row = members.object("row");
    members.check();
    if (wish.isEmpty()) {
      var uuid = name.isPresent() ? names.give(name.get()) : names.draw();
      return insert(table.orElseThrow(), uuid, row.orElseThrow());
    }
    var uuid =
        DatumReader.uuid(wish.get().getAsString())
            .orElseThrow(() -> OvsdbErrorException.syntax(wish.get(), "bad uuid"));
    try {
      if (name.isPresent()) {
        names.give(name.get(), uuid);
      }
      return insert(table.orElseThrow(), uuid, row.orElseThrow());
    } catch (OvsdbErrorException e) {
      var inserted = new Operation.InsertedRow(table.orElseThrow().name(), uuid);
      return new Operation.Faulty(e.error(), Optional.of(inserted));
    }
  }

  private Operation insert(TableSchema table, UUID uuid, JsonElement row)
      throws OvsdbErrorException {
    var columns = row(table, row);
    return new Operation.Insert(
        table.name(), uuid, columns.remove(TableSchema.UUID).remove(TableSchema.VERSION));
  }

  private Operation select(ObjectMembers members) throws OvsdbErrorException {
    var table = table(members);
    var where = members.array("where");
    var columns = members.optionalArray("columns");
    var sort = members.optionalArray("sort");
    members.check();
    var conditions = clauses.clauses(table.orElseThrow(), where.orElseThrow());
    var names = columns(table.get(), columns);
    columns(table.get(), sort);
    return new Operation.Select(table.get().name(), conditions, names);
  }

  private Operation update(ObjectMembers members) throws OvsdbErrorException {
    var table = table(members);
    var where = members.array("where");
    var row = members.object("row");
    members.check();
    var columns = row(table.orElseThrow(), row.orElseThrow());
    for (var name : columns.keySet()) {
      if (!table.get().column(name).orElseThrow().mutable()) {
        throw OvsdbErrorException.at(
            members.json(),
            OvsdbError.CONSTRAINT_VIOLATION,
            "Cannot update immutable column " + name + " in table " + table.get().name() + ".");
      }
    }
    return new Operation.Update(
        table.get().name(), clauses.clauses(table.get(), where.orElseThrow()), columns);
  }

  private Operation mutate(ObjectMembers members) throws OvsdbErrorException {
    var table = table(members);
    var where = members.array("where");
    var mutations = members.array("mutations");
    members.check();
    var changes = clauses.mutations(table.orElseThrow(), mutations.orElseThrow());
    return new Operation.Mutate(
        table.get().name(), clauses.clauses(table.get(), where.orElseThrow()), changes);
  }

  private Operation delete(ObjectMembers members) throws OvsdbErrorException {
    var where = members.array("where");
    var table = table(members);
    members.check();
    return new Operation.Delete(
        table.orElseThrow().name(), clauses.clauses(table.get(), where.orElseThrow()));
  }

  private Operation waiting(ObjectMembers members) throws OvsdbErrorException {
    var timeout = members.optionalInteger("timeout");
    var where = members.array("where");
    var columns = members.optionalArray("columns");
    var until = members.string("until");
    var rows = members.array("rows");
    var table = table(members);
    members.check();
    var conditions = clauses.clauses(table.orElseThrow(), where.orElseThrow());
    var names = columns(table.get(), columns);
    if (timeout.isPresent() && timeout.get().getAsLong() < 0) {
      throw OvsdbErrorException.syntax(timeout.get(), "timeout must be nonnegative");
    }
    var function = until.orElseThrow().getAsString();
    if (!function.equals("==") && !function.equals("!=")) {
      throw OvsdbErrorException.syntax(until.get(), "\"until\" must be \"==\" or \"!=\"");
    }
    var expected = new ArrayList<Map<String, Datum>>();
    for (var row : rows.orElseThrow()) {
      expected.add(row(table.get(), row));
    }
    return new Operation.Wait(
        table.get().name(),
        timeout.map(t -> OptionalLong.of(t.getAsLong())).orElse(OptionalLong.empty()),
        conditions,
        names,
        function.equals("=="),
        List.copyOf(expected));
  }

  private Map<String, Datum> row(TableSchema table, JsonElement json) throws OvsdbErrorException {
    if (!(json instanceof JsonObject object)) {
      throw OvsdbErrorException.syntax(json, "row must be JSON object");
    }
    var row = HashMap.<String, Datum>empty();
    for (var member : object.entrySet()) {
      var column = ClauseReader.column(table, member.getKey(), json);
      row = row.put(column.name(), data.read(column.type(), member.getValue()));
    }
    return row;
  }

  private static Optional<List<String>> columns(TableSchema table, Optional<JsonArray> json)
      throws OvsdbErrorException {
    if (json.isEmpty()) {
      return Optional.empty();
    }
    var names = new LinkedHashSet<String>();
    for (var name : json.get()) {
      if (Json.isString(name) && table.column(name.getAsString()).isEmpty()) {
        throw OvsdbErrorException.syntax(
            json.get(), name.getAsString() + " is not a valid column name");
      }
      if (!Json.isString(name) || !names.add(name.getAsString())) {
        throw OvsdbErrorException.syntax(json.get(), "array of distinct column names expected");
      }
    }
    return Optional.of(List.copyOf(names));
  }
}
