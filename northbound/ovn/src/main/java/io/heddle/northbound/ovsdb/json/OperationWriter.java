package io.heddle.northbound.ovsdb.json;

import com.google.gson.stream.JsonWriter;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.vavr.collection.Map;
import java.io.IOException;
import java.util.List;

/** Writes operations as JSON (RFC 7047, section 5.2), for requests to another server. */
public final class OperationWriter {
  private final JsonWriter to;
  private final DatumWriter data;

  public OperationWriter(JsonWriter to) {
    this.to = to;
    this.data = new DatumWriter(to);
  }

  /** Writes an insert, update, mutate, delete or abort. */
  public void write(Operation operation) throws IOException {
    to.beginObject();
    if (operation instanceof Operation.OnTable onTable) {
      to.name("table").value(onTable.table());
    }
    if (operation instanceof Operation.Insert insert) {
      to.name("op").value("insert").name("uuid").value(insert.uuid().toString()).name("row");
      row(insert.row());
    } else if (operation instanceof Operation.Update update) {
      to.name("op").value("update").name("row");
      row(update.row());
      where(update.where());
    } else if (operation instanceof Operation.Mutate mutate) {
      to.name("op").value("mutate").name("mutations").beginArray();
      for (var mutation : mutate.mutations()) {
        to.beginArray().value(mutation.column()).value(mutation.mutator().text());
        data.write(mutation.argument());
        to.endArray();
      }
      to.endArray();
      where(mutate.where());
    } else if (operation instanceof Operation.Delete delete) {
      to.name("op").value("delete");
      where(delete.where());
    } else if (operation instanceof Operation.Abort) {
      to.name("op").value("abort");
    } else {
      throw new IllegalArgumentException("cannot write " + operation);
    }
    to.endObject();
  }

  public void row(Map<String, Datum> row) throws IOException {
    to.beginObject();
    for (var column : row) {
      to.name(column._1);
      data.write(column._2);
    }
    to.endObject();
  }

  private void where(List<Clause> clauses) throws IOException {
    to.name("where").beginArray();
    for (var clause : clauses) {
      var comparison = (Clause.Comparison) clause;
      to.beginArray().value(comparison.column()).value(comparison.function().text());
      data.write(comparison.argument());
      to.endArray();
    }
    to.endArray();
  }
}
