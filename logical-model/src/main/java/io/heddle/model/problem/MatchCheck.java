package io.heddle.model.problem;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Format;
import io.heddle.v1.Put;
import io.heddle.v1.RowRef;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds invalid match expressions, for interfaces that reject what cannot be implemented. While no
 * compiler runs, all expressions are accepted here, and invalid ones are reported as problems
 * later.
 */
public final class MatchCheck {
  /** A parser of match expressions. */
  @FunctionalInterface
  public interface Reader {
    /** Returns what is wrong with the text, in one line; empty if it is valid. */
    Optional<String> fault(String text);
  }

  private final Reader reader;

  public MatchCheck(Reader reader) {
    this.reader = reader;
  }

  /**
   * Returns the invalid expressions in a transaction, except those already in the snapshot's rows.
   */
  public List<Violation> faults(Transaction transaction, Snapshot snapshot) {
    var faults = new ArrayList<Violation>();
    for (int i = 0; i < transaction.getOperationsCount(); i++) {
      if (transaction.getOperations(i).hasPut()) {
        check(i, transaction.getOperations(i).getPut(), snapshot, faults);
      }
    }
    return faults;
  }

  private void check(int operation, Put put, Snapshot snapshot, List<Violation> faults) {
    var kind = Schema.rows().kind(put.getRow());
    var columns =
        kind.stream()
            .flatMap(k -> k.columns().stream())
            .filter(column -> column.format() == Format.MATCH)
            .filter(column -> isWritten(column, put))
            .toList();
    if (columns.isEmpty()) {
      return;
    }
    try {
      var row = kind.get().parse(put.getRow());
      var name = kind.get().nameOf(row).orElse("");
      var ref = RowRef.newBuilder().setUuid(put.getUuid()).setName(name).build();
      var old = snapshot.find(kind.get(), ref).map(Row::value);
      for (var column : columns) {
        var label = kind.get() + (name.isEmpty() ? "" : " " + name);
        fault(column, row, old)
            .ifPresent(why -> faults.add(new Violation(operation, label, column.name(), why)));
      }
    } catch (InvalidProtocolBufferException e) {
      // The store rejects a row that does not parse.
      return;
    }
  }

  private static boolean isWritten(Column column, Put put) {
    return !put.hasUpdateMask() || put.getUpdateMask().getPathsList().contains(column.name());
  }

  private Optional<String> fault(Column column, Message row, Optional<Message> old) {
    var text = column.text(row);
    return text.isEmpty() || old.filter(o -> column.same(o, row)).isPresent()
        ? Optional.empty()
        : reader.fault(text);
  }
}
