package io.heddle.model.apply;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.ExternalIds;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.schema.OwnerMarks;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Uuids;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Operation;
import io.heddle.v1.Put;
import io.heddle.v1.RowRef;
import io.heddle.v1.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes the puts of a transaction the whole truth for the rows of its owner. It marks the written
 * rows, finds the existing rows that puts without a name mean, and deletes the owner's other rows.
 * No index has the marks, because every commit would pay for it, so this reads all rows.
 *
 * <p>This is the only pruning of rows. The state machine runs it for {@code Transaction.owner}, and
 * a member runs it for the rows of a file.
 */
public final class Pruning {
  private final Snapshot before;
  private final String owner;
  private final Predicate<Row> eligible;
  private final ObjIntConsumer<Row> claims;
  private final Consumer<Violation> faults;

  /** Existing rows that the transaction writes or deletes. */
  private final Set<RowIdentity> mentioned = new HashSet<>();

  /** Puts without a name or UUID that have found no row yet, by their place in the transaction. */
  private final Map<Integer, Message> anonymous = new LinkedHashMap<>();

  private final List<Operation> operations;

  /**
   * @param owner empty to leave the rows unmarked, and to delete none
   * @param eligible the rows that a put without a name can mean, and that can be deleted
   * @param claims gets each existing row that a put names, with the index of the put
   */
  public Pruning(
      Snapshot before,
      String owner,
      List<Operation> operations,
      Predicate<Row> eligible,
      ObjIntConsumer<Row> claims,
      Consumer<Violation> faults) {
    this.before = before;
    this.owner = owner;
    this.operations = new ArrayList<>(operations);
    this.eligible = eligible;
    this.claims = claims;
    this.faults = faults;
  }

  /** Returns the transaction's operations in their order, followed by the deletions. */
  static List<Operation> operations(
      Snapshot before, Transaction transaction, Consumer<Violation> faults) {
    if (transaction.getOwner().length() > ModelLimits.OWNER_LENGTH) {
      faults.accept(
          new Violation(
              -1, "", "owner", "has more than " + ModelLimits.OWNER_LENGTH + " characters"));
      return List.of();
    }
    var owner = transaction.getOwner();
    return new Pruning(
            before,
            owner,
            transaction.getOperationsList(),
            row -> true,
            (row, index) -> refuseOtherOwner(row, index, owner, faults),
            faults)
        .expand();
  }

  /** Returns the operations in their order, followed by the deletions. */
  public List<Operation> expand() {
    for (int i = 0; i < operations.size(); i++) {
      read(i, operations.get(i));
    }
    var owned =
        rows(
            Schema.rows().kinds().stream().filter(kind -> canBeOwned(kind) && !owner.isEmpty()),
            owner);
    match(owned, row -> Optional.of(content(row)));
    var unowned = rows(anonymous.values().stream().map(Schema.rows()::kind).distinct(), "");
    match(unowned, row -> Optional.of(content(row)));
    match(owned, row -> Configuration.name(row).map(name -> List.of(row.getClass(), name)));
    // Other clients may use the same name in other switches and groups.
    match(
        unowned,
        row -> Configuration.name(row).map(name -> List.of(row.getClass(), name, parents(row))));
    for (var row : owned) {
      if (!mentioned.contains(place(row))) {
        var ref = RowRef.newBuilder().setKind(row.kind().name()).setUuid(row.uuid().toString());
        operations.add(Operation.newBuilder().setDelete(ref).build());
      }
    }
    return operations;
  }

  /** Rows of which there is only one, such as NbGlobal, belong to all. */
  private static boolean canBeOwned(Kind kind) {
    return !kind.observed() && kind.options().getMaxRows() != 1 && ExternalIds.existIn(kind);
  }

  /** Leaves invalid operations to the state machine, which reports them. */
  private void read(int index, Operation operation) {
    if (operation.hasDelete()) {
      Schema.rows()
          .kind(operation.getDelete().getKind())
          .flatMap(kind -> before.find(kind, operation.getDelete()))
          .ifPresent(row -> mentioned.add(place(row)));
      return;
    }
    var put = operation.getPut();
    var kind = Schema.rows().kind(put.getRow()).filter(Pruning::canBeOwned);
    if (kind.isEmpty()) {
      return;
    }
    if (put.hasUpdateMask()) {
      faults.accept(new Violation(index, "", "update_mask", "cannot be combined with an owner"));
      return;
    }
    try {
      mark(index, put, kind.get(), kind.get().parse(put.getRow()));
    } catch (InvalidProtocolBufferException reportedLater) {
      return;
    }
  }

  private void mark(int index, Put put, Kind kind, Message value) {
    var marked = OwnerMarks.mark(value, owner);
    operations.set(
        index, Operation.newBuilder().setPut(put.toBuilder().setRow(Any.pack(marked))).build());
    var ref =
        RowRef.newBuilder().setUuid(put.getUuid()).setName(kind.nameOf(value).orElse("")).build();
    if (ref.getUuid().isEmpty() && ref.getName().isEmpty()) {
      anonymous.put(index, marked);
      return;
    }
    before.find(kind, ref).ifPresent(row -> claim(index, row));
  }

  private void claim(int index, Row row) {
    mentioned.add(place(row));
    claims.accept(row, index);
  }

  private static void refuseOtherOwner(
      Row row, int index, String owner, Consumer<Violation> faults) {
    var remedy = "; use that owner, or write the row once without an owner";
    OwnerMarks.conflict(OwnerMarks.of(row), owner)
        .ifPresent(
            why ->
                faults.accept(new Violation(index, Configuration.describe(row), "", why + remedy)));
  }

  /** Returns the rows of an owner, oldest first, because all members must choose the same. */
  private List<Row> rows(Stream<Kind> kinds, String of) {
    return kinds
        .flatMap(
            kind ->
                before.rows(kind).values().stream()
                    .filter(row -> OwnerMarks.of(row).equals(of) && eligible.test(row))
                    .sorted(Row.OLDEST_FIRST))
        .toList();
  }

  /** Gives anonymous puts the UUIDs of rows with the same key, each row to one put. */
  private void match(List<Row> candidates, Function<Message, Optional<Object>> key) {
    var kinds = anonymous.values().stream().map(Schema.rows()::kind).collect(Collectors.toSet());
    var byKey = new HashMap<Object, ArrayDeque<Row>>();
    for (var row : candidates) {
      if (kinds.contains(row.kind()) && !mentioned.contains(place(row))) {
        key.apply(row.value())
            .ifPresent(k -> byKey.computeIfAbsent(k, any -> new ArrayDeque<>()).add(row));
      }
    }
    anonymous
        .entrySet()
        .removeIf(
            put -> {
              var row = key.apply(put.getValue()).map(byKey::get).map(ArrayDeque::poll);
              row.ifPresent(found -> identify(put.getKey(), found));
              return row.isPresent();
            });
  }

  private void identify(int index, Row row) {
    mentioned.add(place(row));
    var put = operations.get(index).getPut().toBuilder().setUuid(row.uuid().toString());
    operations.set(index, Operation.newBuilder().setPut(put).build());
  }

  /** Returns what a file decides about a row, in the same form for the file and for the store. */
  private Object content(Message row) {
    var kind = Schema.rows().kind(row);
    var content = new ArrayList<Object>(List.of(kind));
    for (var column : Configuration.columns(kind)) {
      if (column.name().equals("external_ids")) {
        var ids = new HashMap<>(ExternalIds.of(row));
        ids.remove(ExternalIds.OWNER);
        content.add(ids);
      } else if (column.references().isPresent()) {
        content.add(targets(column, row));
      } else if (column.allocated().isEmpty()) {
        content.add(column.isRepeated() ? new HashSet<>(column.elements(row)) : column.value(row));
      }
    }
    return content;
  }

  /** Returns the rows that a row belongs to, such as the switches and port groups of an ACL. */
  private List<Set<String>> parents(Message row) {
    return Schema.rows().kind(row).references().stream()
        .filter(Column::isOwner)
        .map(column -> targets(column, row))
        .toList();
  }

  private Set<String> targets(Column column, Message row) {
    var kind = Schema.rows().kind(column.references().orElseThrow()).orElseThrow();
    return column.texts(row).stream().map(text -> resolved(kind, text)).collect(Collectors.toSet());
  }

  private String resolved(Kind kind, String reference) {
    return Uuids.parse(reference)
        .or(() -> before.find(kind, RowRef.newBuilder().setName(reference).build()).map(Row::uuid))
        .map(UUID::toString)
        .orElse(reference);
  }

  private static RowIdentity place(Row row) {
    return new RowIdentity(row.kind(), row.uuid());
  }
}
