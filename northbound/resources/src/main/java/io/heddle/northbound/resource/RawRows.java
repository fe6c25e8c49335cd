package io.heddle.northbound.resource;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.heddle.model.apply.Pruning;
import io.heddle.model.change.ForeignRows;
import io.heddle.model.schema.OwnerMarks;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.SelectedRows;
import io.heddle.model.schema.Uuids;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Configuration;
import io.heddle.model.store.Edit;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Claims;
import io.heddle.v1.Guard;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Operation;
import io.heddle.v1.Put;
import io.heddle.v1.RowRef;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The rows that a change has beside its resources. They have owners and are pruned as resources
 * are.
 */
final class RawRows {
  private final Declaration whole;
  private final Request request;
  private final Mistakes mistakes;
  private final boolean copiesResources;
  private final List<Operation> operations = new ArrayList<>();
  private final List<String> labels = new ArrayList<>();
  private final Set<UUID> named = new HashSet<>();

  private final Set<List<String>> newNames = new HashSet<>();

  /**
   * @param absent whether the row is deleted
   */
  record Entry(Put put, String label, String owner, boolean absent) {}

  RawRows(Declaration whole, Mistakes mistakes) {
    this.whole = whole;
    this.request = whole.request();
    this.mistakes = mistakes;
    this.copiesResources = copyResources(request.rows());
    for (var entry : request.rows()) {
      switch (value(entry).orElse(entry.put)) {
        case LogicalSwitchPort port ->
            whole
                .claims()
                .add(Claims.ANYWHERE, Addresses.texts(SelectedRows.addresses(port).toList()));
        case Nat nat -> whole.claims().add(Claims.ANYWHERE, List.of(nat.getExternalIp()));
        default -> {}
      }
    }
  }

  /**
   * Whether the rows include those of resources, as the file of "export --rows" does. Then all
   * count as plain rows.
   */
  static boolean copyResources(List<Entry> entries) {
    return entries.stream().flatMap(entry -> value(entry).stream()).anyMatch(OtherClients::hasMark);
  }

  /** Empty for an invalid row, which the state machine reports. */
  static Optional<Message> value(Entry entry) {
    var kind = Schema.rows().kind(entry.put.getRow());
    try {
      return kind.isPresent()
          ? Optional.of(kind.get().parse(entry.put.getRow()))
          : Optional.empty();
    } catch (InvalidProtocolBufferException reportedLater) {
      return Optional.empty();
    }
  }

  void write() {
    if (copiesResources && !(request.written().isEmpty() && request.removed().isEmpty())) {
      throw CommandFailure.invalid(
          "some rows have the marks of resources in their external_ids; write these resources instead");
    }
    var owners = new TreeSet<>(request.prunedOwners());
    request.rows().forEach(entry -> owners.add(entry.owner));
    var added = new AddedSettings(whole, mistakes);
    var plain =
        request.rows().stream().filter(entry -> copiesResources || !added.takes(entry)).toList();
    int earlier = mistakes.count();
    var pruned = new ArrayList<RowRef>();
    owners.forEach(owner -> pruned.addAll(write(owner, plain)));
    pruned.removeIf(ref -> mistakes.mayBeUnread(find(ref).orElseThrow().name()));
    request.refuseRunning(
        pruned.stream()
            .map(ref -> find(ref).orElseThrow())
            .filter(row -> !named.contains(row.uuid()))
            .filter(
                row ->
                    row.value() instanceof LogicalSwitchPort port
                        && port.getUp()
                        && port.getType().isEmpty())
            .map(Row::name));
    for (var ref : pruned) {
      var row = find(ref).orElseThrow();
      if (named.add(row.uuid())) {
        add(Edit.delete(row.kind().type(), row.uuid()), "pruning " + ForeignRows.called(row));
        if (row.value() instanceof Guard) {
          request.prunedGuards().add(row.name());
        }
      }
    }
    if (mistakes.count() == earlier && !operations.isEmpty()) {
      // The further faults of a row often follow from its first one.
      var faulty = new HashSet<Integer>();
      whole.edits().apply(operations).stream()
          .filter(fault -> fault.operation() < 0 || faulty.add(fault.operation()))
          .forEach(fault -> refuse(fault, labels));
    }
    if (mistakes.count() > earlier) {
      plain.stream()
          .flatMap(entry -> value(entry).stream())
          .flatMap(row -> Configuration.name(row).stream())
          .forEach(mistakes::addName);
    }
    if (!copiesResources) {
      added.write();
    }
  }

  /** Returns the rows that the owner loses. */
  private List<RowRef> write(String owner, List<Entry> plain) {
    var entries = plain.stream().filter(entry -> entry.owner.equals(owner)).toList();
    var puts =
        entries.stream().map(entry -> Operation.newBuilder().setPut(whole(entry)).build()).toList();
    var expanded =
        new Pruning(
                whole.rows().snapshot(),
                owner,
                puts,
                this::isPlain,
                (row, index) -> claim(row, entries.get(index)),
                fault -> refuse(fault, entries.stream().map(Entry::label).toList()))
            .expand();
    for (int i = 0; i < entries.size(); i++) {
      write(entries.get(i), expanded.get(i).getPut());
    }
    return expanded.stream()
        .skip(entries.size())
        .filter(any -> request.prunedOwners().contains(owner))
        .map(Operation::getDelete)
        .toList();
  }

  /** The mask of NbGlobal is only for {@link AddedSettings}. */
  private static Put whole(Entry entry) {
    return entry.put.getRow().is(NbGlobal.class) && entry.put.getUuid().isEmpty()
        ? entry.put.toBuilder().clearUpdateMask().build()
        : entry.put;
  }

  /** Gives each put a UUID, because those that the store derives depend on the revision. */
  private void write(Entry entry, Put put) {
    var value = value(entry);
    if (value.isEmpty() || (!put.getUuid().isEmpty() && Uuids.parse(put.getUuid()).isEmpty())) {
      add(Operation.newBuilder().setPut(put).build(), entry.label);
      return;
    }
    var kind = Schema.rows().kind(value.get());
    var name = kind.nameOf(value.get()).orElse("");
    var namesakes =
        put.getUuid().isEmpty()
            ? kind.nameColumn()
                .map(
                    column ->
                        whole.rows().unrecorded().where(kind.type(), column.name(), name).size())
                .orElse(0)
            : 0;
    var old =
        find(RowRef.newBuilder().setKind(kind.name()).setUuid(put.getUuid()).setName(name).build());
    var uuid =
        old.map(Row::uuid).or(() -> Uuids.parse(put.getUuid())).orElseGet(whole.edits()::newUuid);
    if (namesakes > 1) {
      mistakes.add(
          CommandFailure.refused("several rows have this name: select one by UUID")
              .at(entry.label));
    } else if (!named.add(uuid)
        || (old.isEmpty()
            && put.getUuid().isEmpty()
            && !name.isEmpty()
            && !newNames.add(List.of(kind.name(), name)))) {
      mistakes.add(CommandFailure.invalid("occurs twice").at(entry.label));
    } else if (entry.absent) {
      old.ifPresent(row -> add(Edit.delete(kind.type(), uuid), entry.label));
    } else {
      // Records that no other client may take the name meanwhile.
      kind.nameColumn()
          .filter(any -> old.isEmpty())
          .ifPresent(column -> whole.rows().where(kind.type(), column.name(), name));
      add(
          Operation.newBuilder().setPut(put.toBuilder().setUuid(uuid.toString())).build(),
          entry.label);
    }
  }

  private void add(Operation operation, String label) {
    operations.add(operation);
    labels.add(label);
  }

  private Optional<Row> find(RowRef ref) {
    return ref.getUuid().isEmpty() && ref.getName().isEmpty()
        ? Optional.empty()
        : whole.rows().snapshot().find(Schema.rows().kind(ref.getKind()).orElseThrow(), ref);
  }

  private boolean isPlain(Row row) {
    return copiesResources || !OtherClients.belongsToResource(row, whole.rows().unrecorded());
  }

  private void claim(Row row, Entry entry) {
    try {
      if (!isPlain(row)) {
        throw CommandFailure.refused(
            Reason.EXISTS,
            "a resource has this row, and would lose its settings; change that resource");
      }
      whole.checkOwner(Configuration.describe(row), OwnerMarks.of(row), entry.owner);
    } catch (CommandFailure failure) {
      mistakes.add(failure.at(entry.label));
    }
  }

  private void refuse(Violation fault, List<String> places) {
    boolean placed =
        fault.operation() >= 0
            && fault.operation() < places.size()
            && !places.get(fault.operation()).isEmpty();
    mistakes.addConsequence(
        placed
            ? CommandFailure.refused(fault.message()).at(fault.field())
            : CommandFailure.refused(fault.toString()),
        placed ? places.get(fault.operation()) : "");
  }
}
