package io.heddle.model.apply;

import io.heddle.model.allocation.AddressClaims;
import io.heddle.model.migration.Migrations;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Change;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Draft;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.PastCommit;
import io.heddle.model.state.Snapshot;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Undoes one commit of the history. Its rows get their earlier configuration back, with UUIDs, keys
 * and addresses, and keep their facts. The rollback is refused if it would undo any part of a later
 * commit, or if later rows have taken what the earlier ones need.
 */
final class Rollback {
  private final Snapshot snapshot;
  private final Draft draft;
  private final PastCommit commit;
  private final List<Change> changes;
  private final LaterCommits later;

  /** Rows that the rollback cannot change without undoing something else. */
  private final Set<RowIdentity> obstacles = new LinkedHashSet<>();

  /** The rows that the rollback writes. */
  private final Map<RowIdentity, Row> wanted = new LinkedHashMap<>();

  /** The rows that it deletes. */
  private final Set<RowIdentity> unwanted = new HashSet<>();

  private Rollback(Snapshot snapshot, Draft draft, PastCommit commit) {
    this.snapshot = snapshot;
    this.draft = draft;
    this.commit = commit;
    this.changes = commit.changes();
    this.later = new LaterCommits(snapshot, commit.revision());
  }

  /**
   * Writes the earlier rows and settles the draft.
   *
   * @param draft must accept the values that OVSDB clients may write
   * @return the reason why the draft must not be committed, if there is one
   */
  static Optional<Outcome.Refused> of(Snapshot snapshot, long revision, Draft draft) {
    var commit = snapshot.history.commit(revision);
    if (commit.isEmpty()) {
      var why = new Violation(-1, "", "", snapshot.history.absence(revision, snapshot.revision()));
      return Optional.of(new Outcome.Refused(Outcome.Reason.INVALID, List.of(why)));
    }
    var following =
        Migrations.refusal(snapshot)
            .filter(
                why ->
                    commit.get().changes().stream()
                        .anyMatch(change -> OvnSchema.of(change.kind()).isPresent()));
    if (following.isPresent()) {
      var why = new Violation(-1, "", "", following.get());
      return Optional.of(new Outcome.Refused(Outcome.Reason.INVALID, List.of(why)));
    }
    var conflicts = new Rollback(snapshot, draft, commit.get()).perform();
    return conflicts.isEmpty()
        ? Optional.empty()
        : Optional.of(new Outcome.Refused(Outcome.Reason.CONFLICT, conflicts));
  }

  private List<Violation> perform() {
    var undone = changes.stream().filter(change -> !isObsolete(change)).toList();
    undone.forEach(this::undo);
    boolean waited = Confirmations.end(draft, commit.revision());
    if (obstacles.isEmpty() && draft.places().isEmpty() && !waited) {
      var done = later.undoing();
      if (done.isPresent()) {
        return List.of(done.get());
      }
      changes.forEach(change -> obstacles.add(place(change)));
    }
    var violations = obstacles.isEmpty() ? draft.settle() : List.<Violation>of();
    if (obstacles.isEmpty() && violations.isEmpty()) {
      findLosses();
      new AddressClaims(draft, snapshot, snapshot.revision() + 1).settleRollback(commit.revision());
    }
    return obstacles.isEmpty() && violations.isEmpty()
        ? List.of()
        : later.conflicts(undone, obstacles, violations);
  }

  private void undo(Change change) {
    var now = snapshot.row(change.kind(), change.uuid());
    if (Configuration.same(now, change.before())) {
      return;
    }
    // Heddle itself writes a few fields that clients may write too, and replaces chassis.
    BooleanSupplier leftAlone = () -> later.leftAlone(change);
    if (change.before().isEmpty()) {
      if (Configuration.same(now, change.after()) || leftAlone.getAsBoolean()) {
        unwanted.add(place(change));
        draft.delete(0, change.kind(), change.uuid());
      } else {
        obstacles.add(place(change));
      }
      return;
    }
    var earlier =
        now.isEmpty()
            ? change.before().map(this::withoutFacts)
            : change.after().flatMap(any -> RowReversal.of(now.get(), change, leftAlone));
    if (earlier.isEmpty() || isNameTaken(change)) {
      obstacles.add(place(change));
    } else if (!Configuration.same(now, earlier)) {
      restore(earlier.get());
    }
  }

  /** Whether the commit only modified a row that has been deleted since. */
  private boolean isObsolete(Change change) {
    return change.before().isPresent()
        && change.after().isPresent()
        && snapshot.row(change.kind(), change.uuid()).isEmpty();
  }

  /** Switches and routers may share a name, but a rollback must not make a name ambiguous. */
  private boolean isNameTaken(Change change) {
    var kind = change.kind();
    var name = change.before().flatMap(row -> kind.nameOf(row.value()));
    return name.isPresent()
        && kind.unique().isEmpty()
        && !name.equals(change.after().flatMap(row -> kind.nameOf(row.value())))
        && snapshot.named(kind, name.get()).stream()
            .map(uuid -> snapshot.row(kind, uuid).orElseThrow())
            .anyMatch(other -> other.version() > commit.revision() && later.gaveName(other));
  }

  private void restore(Row row) {
    wanted.put(new RowIdentity(row.kind(), row.uuid()), row);
    draft.restore(row);
  }

  private Row withoutFacts(Row deleted) {
    var value = deleted.value().toBuilder();
    for (var column : deleted.kind().columns()) {
      if (column.observed()) {
        value.clearField(column.field());
      }
    }
    deleted.kind().startingFalse(snapshot.rules()).forEach(column -> column.write(value, false));
    return new Row(deleted.uuid(), value.build(), deleted.created(), deleted.version());
  }

  /**
   * Finds rows that settling has deleted or deprived of a value. A row may gain one, such as an
   * address that it has waited for.
   */
  private void findLosses() {
    for (var place : draft.places()) {
      var expected = Optional.ofNullable(wanted.get(place)).or(() -> draft.old(place));
      if (!unwanted.contains(place)
          && !place.kind().observed()
          && loses(expected.orElseThrow(), draft.row(place))) {
        obstacles.add(place);
      }
    }
  }

  private static boolean loses(Row expected, Optional<Row> actual) {
    return actual.isEmpty()
        || Configuration.columns(expected.kind()).stream()
            .filter(column -> !column.same(expected.value(), actual.get().value()))
            .anyMatch(
                column -> !values(column, actual.get()).containsAll(values(column, expected)));
  }

  private static Set<?> values(Column column, Row row) {
    if (column.isDefault(row.value())) {
      return Set.of();
    }
    if (column.allotted() && !column.isRepeated()) {
      return Set.copyOf(List.of(column.text(row.value()).split(" ", -1)));
    }
    return column.isRepeated()
        ? Set.copyOf(column.elements(row.value()))
        : Set.of(column.value(row.value()));
  }

  static RowIdentity place(Change change) {
    return new RowIdentity(change.kind(), change.uuid());
  }
}
