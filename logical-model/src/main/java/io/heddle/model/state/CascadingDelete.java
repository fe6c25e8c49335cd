package io.heddle.model.state;

import com.google.protobuf.Message;
import io.heddle.model.replay.OldRule;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Owners;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Schema.Reference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Cascading delete, a part of {@link Draft#settle}: a row that refers to a deleted row is deleted
 * too, loses the reference, or makes the transaction fail.
 */
final class CascadingDelete {
  private final Draft draft;
  private final ArrayDeque<RowIdentity> gone = new ArrayDeque<>();

  /** A reference that prevents the deletion of a row, unless its own row is deleted as well. */
  private record Restriction(RowIdentity gone, Column column, Row row) {}

  private final List<Restriction> restrictions = new ArrayList<>();

  CascadingDelete(Draft draft) {
    this.draft = draft;
  }

  void settle() {
    for (var place : draft.places()) {
      if (draft.row(place).isEmpty()) {
        gone.add(place);
      }
    }
    while (!gone.isEmpty()) {
      var place = gone.remove();
      Schema.rows().references(place.kind()).forEach(reference -> follow(place, reference));
    }
    restrictions.stream()
        .filter(by -> draft.row(by.row().kind(), by.row().uuid()).isPresent())
        .forEach(this::refuse);
  }

  private void follow(RowIdentity place, Reference reference) {
    var key = new IndexKey(reference.from(), reference.column().name(), place.uuid().toString());
    for (var uuid : draft.index(key)) {
      follow(place, reference.column(), draft.row(reference.from(), uuid).orElseThrow());
    }
  }

  private void follow(RowIdentity place, Column column, Row row) {
    switch (column.onDelete()) {
      case CASCADE -> {
        var rest = without(column, row.value(), place.uuid());
        if (column.isOwner() && belongs(row.kind(), rest)) {
          write(place, row, rest);
        } else {
          draft.touch(new RowIdentity(row.kind(), row.uuid()), place);
          draft.remove(row);
          gone.add(new RowIdentity(row.kind(), row.uuid()));
        }
      }
      case REMOVE -> write(place, row, without(column, row.value(), place.uuid()));
      case RESTRICT, UNRECOGNIZED -> {
        var restriction = new Restriction(place, column, row);
        if (!draft.rules().has(OldRule.SEPARATE_DELETION)) {
          restrictions.add(restriction);
        } else {
          refuse(restriction);
        }
      }
    }
  }

  private void refuse(Restriction by) {
    var message =
        by.gone().kind().name()
            + (" " + by.gone().uuid())
            + " is deleted, but this row refers to it";
    draft.violation(by.row(), by.column().name(), message);
  }

  private void write(RowIdentity cause, Row row, Message value) {
    draft.touch(new RowIdentity(row.kind(), row.uuid()), cause);
    draft.write(row.kind(), row.uuid(), value);
  }

  /** Returns whether the row still has an owner. */
  private static boolean belongs(Kind kind, Message row) {
    return kind.owners().stream().anyMatch(owner -> !owner.isDefault(row));
  }

  /** Returns the row without one reference. */
  private static Message without(Column column, Message row, UUID referred) {
    var rest = Schema.rows().kind(row).edit(row);
    if (column.isRepeated()) {
      var kept = column.texts(row).stream().filter(t -> !t.equals(referred.toString())).toList();
      return rest.setField(column.field(), kept).build();
    }
    rest.clearField(column.field());
    Owners.settle(rest);
    return rest.build();
  }
}
