package io.heddle.model.apply;

import io.heddle.model.replay.OldRefusals;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.SelectedRows;
import io.heddle.model.schema.Uuids;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Outcome.Reason;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Precondition;
import io.heddle.v1.RowVersion;
import io.heddle.v1.Transaction;
import io.heddle.v1.UnchangedRows;
import java.util.ArrayList;
import java.util.Optional;

/** Checks the preconditions of transactions against a snapshot. */
record Preconditions(Snapshot before, SelectedRows selected) {
  Preconditions(Snapshot before) {
    this(before, new SelectedRows(before));
  }

  Optional<Outcome> unmet(Transaction transaction) {
    var unmet = new ArrayList<Violation>();
    for (int i = 0; i < transaction.getPreconditionsCount(); i++) {
      var field = "preconditions[" + i + "]";
      var precondition = transaction.getPreconditions(i);
      OldRefusals.of(precondition, before.rules())
          .or(() -> unmet(precondition))
          .ifPresent(why -> unmet.add(new Violation(-1, "", field, why)));
    }
    return unmet.isEmpty()
        ? Optional.empty()
        : Optional.of(new Outcome.Refused(Reason.CONFLICT, unmet));
  }

  private Optional<String> unmet(Precondition precondition) {
    return switch (precondition.getConditionCase()) {
      case REVISION ->
          precondition.getRevision() == before.revision()
              ? Optional.empty()
              : Optional.of("the store is at revision " + before.revision());
      case ROW -> unmet(precondition.getRow());
      case CONFIGURATION_REVISION -> stale(precondition.getConfigurationRevision());
      case ROWS -> changed(precondition.getRows());
      case CONDITION_NOT_SET -> Optional.of("the precondition is empty");
    };
  }

  /**
   * An ambiguous or malformed reference fails the precondition, even if it expects that the row
   * does not exist.
   */
  private Optional<String> unmet(RowVersion expected) {
    var ref = expected.getRow();
    var kind = Schema.rows().kind(ref.getKind()).filter(k -> k.isKnown(before.rules()));
    if (kind.isEmpty()) {
      return Optional.of(StateMachine.noKind(ref.getKind()));
    }
    if (!ref.getUuid().isEmpty() && Uuids.parse(ref.getUuid()).isEmpty()) {
      return Optional.of(ref.getUuid() + " is not a UUID");
    }
    if (ref.getUuid().isEmpty() && before.named(kind.get(), ref.getName()).size() > 1) {
      return Optional.of(
          "several rows have the name " + StateMachine.describe(ref) + ": select one by UUID");
    }
    long version = before.find(kind.get(), ref).map(Row::version).orElse(0L);
    return version == expected.getVersion()
        ? Optional.empty()
        : Optional.of(StateMachine.describe(ref) + " has version " + version);
  }

  private Optional<String> stale(long planned) {
    long newest = before.history.newest();
    return planned == newest
        ? Optional.empty()
        : Optional.of(
            "the plan is stale: it is for the configuration of revision %s, but that of revision %d applies now; plan again"
                .formatted(Long.toUnsignedString(planned), newest));
  }

  private Optional<String> changed(UnchangedRows read) {
    var rows = selected.of(read);
    if (rows.isEmpty()) {
      return Optional.of("rows of kind " + read.getKind() + " cannot be selected in this way");
    }
    boolean same =
        rows.get().size() == read.getCount()
            && (!read.hasRevision()
                || rows.get().stream().allMatch(row -> row.version() <= read.getRevision()));
    return same
        ? Optional.empty()
        : Optional.of(
            "the rows of kind %s with %s=%s have changed"
                .formatted(read.getKind(), read.getField(), read.getValue()));
  }
}
