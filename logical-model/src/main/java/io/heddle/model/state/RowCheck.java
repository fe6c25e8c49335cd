package io.heddle.model.state;

import io.heddle.model.replay.OldRefusals;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.FieldRules;
import io.heddle.model.schema.NewerParts;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import java.util.Optional;

/**
 * Checks the rows of a draft against the rules of their kind, a part of {@link Draft#settle}, and
 * keeps the valid parts of rows with values that Heddle cannot use.
 */
final class RowCheck {
  private final Draft draft;
  private final PendingRows rows;
  private final ReplayRules rules;
  private final UniquenessCheck uniqueness;
  private final InvalidRows invalidBefore;
  private InvalidRows invalid;

  /**
   * @param invalid the invalid rows before the draft
   */
  RowCheck(Draft draft, PendingRows rows, InvalidRows invalid, ReplayRules rules) {
    this.draft = draft;
    this.rows = rows;
    this.rules = rules;
    this.uniqueness = new UniquenessCheck(draft::index, draft::row);
    this.invalidBefore = invalid;
    this.invalid = invalid;
  }

  InvalidRows invalid() {
    return invalid;
  }

  /** Returns the valid part of a row. */
  Optional<Row> valid(RowIdentity place) {
    var part = invalid.part(place.kind(), place.uuid());
    return part.isPresent() ? part.get().valid() : draft.row(place);
  }

  void check(RowIdentity place) {
    draft
        .row(place)
        .ifPresentOrElse(this::check, () -> invalid = invalid.without(place.kind(), place.uuid()));
  }

  private void check(Row row) {
    var faultless =
        draft
            .old(new RowIdentity(row.kind(), row.uuid()))
            .filter(_ -> rules.isNewest() && invalidBefore.part(row.kind(), row.uuid()).isEmpty())
            .map(Row::value)
            .orElse(row.value().getDefaultInstanceForType());
    var faults = FieldRules.faults(row.kind(), row.value(), rules, faultless);
    invalid = invalid.with(row, faults, rules);
    for (var fault : faults) {
      if (!fault.isSpelling() && fault.column().filter(c -> !isNew(row, c)).isEmpty()) {
        draft.fault(row, fault.path(), fault.message());
      }
    }
    if (!rules.isNewest()) {
      OldRefusals.ofTarget(row.value(), rules).ifPresent(why -> draft.fault(row, "target", why));
      NewerParts.check(row, rules, (field, message) -> draft.violation(row, field, message));
    }
    // OVSDB's indexes keep the rows of its clients unique, but a rollback does not pass them.
    if (draft.restores(new RowIdentity(row.kind(), row.uuid()))) {
      uniqueness.check(row, (field, message) -> draft.violation(row, field, message));
    } else {
      uniqueness.check(row, (field, message) -> draft.fault(row, field, message));
    }
    checkBelonging(row);
    checkCount(row);
  }

  /** Updates the valid part of a row that changed after its check. */
  void repeat(RowIdentity place) {
    if (invalid.part(place.kind(), place.uuid()).isPresent()) {
      var now = draft.row(place).orElseThrow();
      invalid = invalid.with(now, FieldRules.faults(now.kind(), now.value(), rules), rules);
    }
  }

  /**
   * Returns whether the transaction changed the value. Unchanged values cause no violation: they
   * were accepted before, possibly through another interface.
   */
  private boolean isNew(Row row, Column column) {
    return draft
        .old(new RowIdentity(row.kind(), row.uuid()))
        .filter(old -> column.same(old.value(), row.value()))
        .isEmpty();
  }

  private void checkBelonging(Row row) {
    var owners = row.kind().owners();
    for (var owner : owners) {
      if (!owner.isDefault(row.value())) {
        return;
      }
    }
    if (!owners.isEmpty()) {
      var names = owners.stream().filter(Column::isRepeated).map(Column::name).toList();
      if (names.size() == owners.size()) {
        draft.violation(row, names.get(0), "the row needs an owner: set one of " + names);
      }
    }
  }

  private void checkCount(Row row) {
    int most = row.kind().options().getMaxRows();
    if (most > 0 && rows.count(row.kind()) > most) {
      draft.violation(row, "", "there can be only " + most + " of this kind");
    }
  }
}
