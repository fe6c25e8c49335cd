package io.heddle.model.apply;

import com.google.protobuf.FieldMask;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.heddle.model.migration.Migrations;
import io.heddle.model.net.AddressText;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.replay.OldRefusals;
import io.heddle.model.replay.OldRule;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.schema.NewerParts;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Secrets;
import io.heddle.model.schema.SharedTexts;
import io.heddle.model.schema.Uuids;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Draft;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Outcome.Reason;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.v1.Operation;
import io.heddle.v1.Put;
import io.heddle.v1.Receipt;
import io.heddle.v1.RowId;
import io.heddle.v1.RowRef;
import io.heddle.v1.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The replicated state machine: a snapshot and a transaction yield the next snapshot. It is a pure
 * function with the same result on every member, so it uses neither a clock nor random numbers.
 * UUIDs of new rows are derived from the revision and the index of the operation.
 */
public final class StateMachine {
  private final Snapshot before;
  private final Transaction transaction;
  private final ReplayRules rules;
  private final Draft draft;
  private final List<Violation> violations = new ArrayList<>();
  private final List<Optional<Target>> targets = new ArrayList<>();

  /** The row that an operation changes. */
  private record Target(Kind kind, UUID uuid) {}

  private StateMachine(Snapshot before, Transaction transaction) {
    this.before = before;
    this.rules = before.rules();
    this.transaction = OldRefusals.visible(transaction, rules);
    this.draft = new Draft(before, writer(this.transaction));
  }

  private static Draft.Writer writer(Transaction transaction) {
    if (transaction.getRollback() != 0) {
      // The earlier rows may be those of an OVSDB client.
      return Draft.Writer.OVN;
    }
    return transaction.getObservation() ? Draft.Writer.OBSERVER : Draft.Writer.CLIENT;
  }

  public static TransactionResult apply(Snapshot before, Transaction transaction) {
    return apply(before, transaction, false);
  }

  /**
   * @param acceptsOverlong whether to ignore {@link OldRule#OVERLONG_REFUSED}, as the release that
   *     wrote the log did
   */
  public static TransactionResult apply(
      Snapshot before, Transaction transaction, boolean acceptsOverlong) {
    return GuardAdmission.follow(
        before, transaction, preview(before, transaction, acceptsOverlong));
  }

  /** Returns what {@link #apply} does once the transaction is checked against the guards. */
  public static TransactionResult preview(Snapshot before, Transaction transaction) {
    return preview(before, transaction, false);
  }

  private static TransactionResult preview(
      Snapshot before, Transaction transaction, boolean acceptsOverlong) {
    var executed =
        acceptsOverlong || !before.rules().has(OldRule.OVERLONG_REFUSED)
            ? execute(before, transaction)
            : refusingOverlong(before, transaction);
    return HistoryUpdate.follow(before, transaction, Reinterpretation.follow(before, executed));
  }

  private static TransactionResult refusingOverlong(Snapshot before, Transaction transaction) {
    try {
      return AddressText.refusingOverlong(() -> execute(before, transaction));
    } catch (AddressText.OverlongException e) {
      var why = List.of(new Violation(-1, "", "", e.getMessage()));
      return new TransactionResult(before, List.of(), new Outcome.Refused(Reason.INVALID, why));
    }
  }

  private static TransactionResult execute(Snapshot before, Transaction transaction) {
    if (!transaction.getBackup().isEmpty()) {
      return Migrations.refusal(before)
          .map(why -> new Outcome.Refused(Reason.INVALID, List.of(new Violation(-1, "", "", why))))
          .map(refusal -> new TransactionResult(before, List.of(), refusal))
          .orElseGet(() -> Restoration.apply(before, transaction));
    }
    return transaction.hasOvsdb()
        ? OvsdbApply.apply(before, transaction.getOvsdb())
        : new StateMachine(before, transaction).apply();
  }

  private TransactionResult apply() {
    var known = before.receipts.of(transaction.getRequestId());
    if (known.isPresent()) {
      return unchanged(new Outcome.Committed(known.get()));
    }
    var refused = exceeded().or(() -> new Preconditions(before).unmet(transaction));
    if (refused.isPresent()) {
      return unchanged(refused.get());
    }
    long undone = transaction.getRollback();
    long confirmed = transaction.getConfirm();
    boolean writes = transaction.getOperationsCount() > 0 || !transaction.getOwner().isEmpty();
    if ((undone != 0 && confirmed != 0) || (writes && (undone != 0 || confirmed != 0))) {
      violation(-1, "", undone != 0 ? "rollback" : "confirm", "needs a transaction of its own");
    } else if (undone != 0) {
      return rollback(undone);
    } else if (confirmed == 0) {
      write();
    } else if (!Confirmations.end(draft, confirmed)) {
      report(Confirmations.tooLate(before, confirmed));
    }
    return violations.isEmpty() ? commit() : unchanged(invalid());
  }

  private void write() {
    var operations =
        transaction.getOwner().isEmpty()
            ? transaction.getOperationsList()
            : Pruning.operations(before, transaction, this::report);
    for (int i = 0; i < operations.size(); i++) {
      targets.add(perform(i, operations.get(i)));
    }
    draft.settle().forEach(this::report);
  }

  private TransactionResult rollback(long revision) {
    var refused = Rollback.of(before, revision, draft);
    if (refused.isPresent()) {
      return unchanged(refused.get());
    }
    for (var change : Configuration.changes(draft.changes())) {
      targets.add(Optional.of(new Target(change.kind(), change.uuid())));
    }
    return commit();
  }

  private TransactionResult unchanged(Outcome outcome) {
    return new TransactionResult(before, List.of(), outcome);
  }

  private Outcome invalid() {
    return new Outcome.Refused(Reason.INVALID, List.copyOf(violations));
  }

  private Optional<Outcome> exceeded() {
    var tooMuch = ModelLimits.exceeded(transaction);
    return tooMuch.isEmpty()
        ? Optional.empty()
        : Optional.of(new Outcome.Refused(Reason.LIMIT, tooMuch));
  }

  static String describe(RowRef ref) {
    return ref.getKind() + " " + (ref.getUuid().isEmpty() ? ref.getName() : ref.getUuid());
  }

  private Optional<Target> perform(int index, Operation operation) {
    return switch (operation.getOperationCase()) {
      case PUT -> put(index, operation.getPut());
      case DELETE -> delete(index, operation.getDelete());
      case OPERATION_NOT_SET -> violation(index, "", "", "the operation is empty");
    };
  }

  /**
   * Hides kinds that are newer than the cluster's format version: older members do not know them,
   * and all members must produce the same result.
   */
  private Optional<Kind> known(Optional<Kind> kind) {
    return kind.filter(k -> k.isKnown(rules));
  }

  /** Returns the reason why the author of the transaction cannot write a kind of row. */
  private Optional<String> forbidden(Kind kind) {
    if (transaction.getObservation()) {
      return Optional.empty();
    }
    return kind.observed()
        ? Optional.of("only Heddle writes rows of this kind")
        : Migrations.refusal(before).filter(why -> OvnSchema.of(kind).isPresent());
  }

  static String noKind(String name) {
    var simple = name.substring(name.lastIndexOf('.') + 1);
    return Schema.rows().kind(simple).isPresent()
        ? "a row of kind " + simple + " " + NewerParts.CAUSE
        : "there is no kind of row " + name;
  }

  private Optional<Target> put(int index, Put put) {
    var kind = known(Schema.rows().kind(put.getRow()));
    if (kind.isEmpty()) {
      return violation(index, "", "row", noKind(put.getRow().getTypeUrl()));
    }
    var forbidden = forbidden(kind.get());
    if (forbidden.isPresent()) {
      return violation(index, kind.get().name(), "", forbidden.get());
    }
    try {
      return put(
          index, put, kind.get(), SharedTexts.in(kind.get(), kind.get().parse(put.getRow())));
    } catch (InvalidProtocolBufferException e) {
      return violation(index, kind.get().name(), "row", "is not a valid row: " + e.getMessage());
    }
  }

  private Optional<Target> put(int index, Put put, Kind kind, Message value) {
    var ref =
        RowRef.newBuilder()
            .setKind(kind.name())
            .setUuid(put.getUuid())
            .setName(kind.nameOf(value).orElse(""))
            .build();
    Optional<UUID> given = Optional.empty();
    if (!put.getUuid().isEmpty()) {
      given = Uuids.parse(put.getUuid());
      if (given.isEmpty()) {
        return violation(index, describe(ref), "uuid", "is not a UUID");
      }
    } else if (ref.getName().isEmpty() && put.hasUpdateMask()) {
      return violation(index, kind.name(), "uuid", "an update needs the UUID or name of its row");
    } else if (!ref.getName().isEmpty() && draft.named(kind, ref.getName()).size() > 1) {
      return violation(
          index, describe(ref), "uuid", "several rows have this name: select one by UUID");
    }
    var current = draft.find(kind, ref);
    if (put.hasUpdateMask()) {
      if (current.isEmpty()) {
        return transaction.getObservation()
            ? Optional.empty()
            : violation(index, describe(ref), "", "there is no such row to update");
      }
      var unknown = unknownPath(kind, put.getUpdateMask());
      if (unknown.isPresent()) {
        return violation(index, describe(ref), "update_mask", unknown.get());
      }
      value = merge(kind, current.get().value(), value, put.getUpdateMask());
    }
    for (var secret : kind.secrets()) {
      if (secret.value(value).equals(Secrets.HIDDEN)
          && FormatVersion.of(before) >= FormatVersion.VERSION) {
        var stored = current.map(Row::value).filter(row -> !secret.isDefault(row));
        if (stored.isEmpty()) {
          return violation(index, describe(ref), secret.name(), Secrets.NONE_STORED);
        }
        var kept = kind.edit(value);
        secret.write(kept, secret.value(stored.get()));
        value = kept.build();
      }
    }
    var uuid = current.map(Row::uuid).or(() -> Optional.empty()).orElse(given.orElse(null));
    if (uuid == null) {
      uuid = newUuid(kind, index);
    }
    draft.put(index, kind, uuid, value);
    return Optional.of(new Target(kind, uuid));
  }

  private Optional<Target> delete(int index, RowRef ref) {
    var kind = known(Schema.rows().kind(ref.getKind()));
    if (kind.isEmpty()) {
      return violation(index, "", "kind", noKind(ref.getKind()));
    }
    var forbidden = forbidden(kind.get());
    if (forbidden.isPresent()) {
      return violation(index, kind.get().name(), "", forbidden.get());
    }
    if (ref.getUuid().isEmpty() && draft.named(kind.get(), ref.getName()).size() > 1) {
      return violation(
          index, describe(ref), "uuid", "several rows have this name: select one by UUID");
    }
    var row = draft.find(kind.get(), ref);
    if (row.isEmpty()) {
      return transaction.getObservation()
          ? Optional.empty()
          : violation(index, describe(ref), "", "there is no such row");
    }
    draft.delete(index, kind.get(), row.get().uuid());
    return Optional.of(new Target(kind.get(), row.get().uuid()));
  }

  private Optional<Target> violation(int index, String row, String field, String message) {
    report(new Violation(index, row, field, message));
    return Optional.empty();
  }

  private void report(Violation violation) {
    if (violations.size() < ModelLimits.REPORTED_VIOLATIONS) {
      violations.add(violation);
    }
  }

  private Optional<String> unknownPath(Kind kind, FieldMask mask) {
    for (var path : mask.getPathsList()) {
      if (kind.descriptor().findFieldByName(path) == null) {
        return Optional.of("there is no field " + path);
      }
      if (!kind.column(path).isKnown(rules)) {
        return Optional.of("the field " + path + " " + NewerParts.CAUSE);
      }
    }
    return Optional.empty();
  }

  private static Message merge(Kind kind, Message current, Message update, FieldMask mask) {
    var merged = kind.edit(current);
    for (var path : mask.getPathsList()) {
      var field = current.getDescriptorForType().findFieldByName(path);
      boolean absent = field.hasPresence() && !update.hasField(field);
      if (absent) {
        merged.clearField(field);
      } else {
        merged.setField(field, update.getField(field));
      }
    }
    return merged.build();
  }

  /**
   * Derives a UUID. Later attempts avoid UUIDs that clients chose, for example for rows copied from
   * another store.
   */
  private UUID newUuid(Kind kind, int index) {
    for (int attempt = 0; ; attempt++) {
      var name =
          "heddle row "
              + (before.revision() + 1)
              + "/"
              + index
              + (attempt == 0 ? "" : "/" + attempt);
      var uuid = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
      if (before.row(kind, uuid).isEmpty() && !draft.touches(kind, uuid)) {
        return uuid;
      }
    }
  }

  private TransactionResult commit() {
    var changes = draft.changes();
    long revision = changes.isEmpty() ? before.revision() : before.revision() + 1;
    var receipt = Receipt.newBuilder().setRevision(revision);
    if (transaction.getConfirmWithinSeconds() != 0 && !Configuration.changes(changes).isEmpty()) {
      var full = Confirmations.exceeded(draft);
      if (full.isPresent()) {
        return unchanged(new Outcome.Refused(Reason.LIMIT, List.of(full.get())));
      }
      receipt.setConfirmBy(Confirmations.begin(draft, revision, transaction));
      changes = draft.changes();
    }
    for (var target : targets) {
      receipt.addRows(target.map(this::rowId).orElse(RowId.getDefaultInstance()));
    }
    var after = draft.seal(revision, transaction.getRequestId(), receipt.build());
    return new TransactionResult(after, changes, new Outcome.Committed(receipt.build()));
  }

  private RowId rowId(Target target) {
    var id = RowId.newBuilder().setKind(target.kind().name()).setUuid(target.uuid().toString());
    draft.row(target.kind(), target.uuid()).ifPresent(row -> id.setVersion(row.version()));
    return id.build();
  }
}
