package io.heddle.northbound.resource;

import io.heddle.model.state.Configuration;
import com.google.protobuf.Message;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.change.ForeignRows;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.northbound.command.CommandFailure.Reason;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.draft.WholeChange;
import io.heddle.northbound.resource.network.UplinkBarrier;
import io.heddle.northbound.resource.rule.Openings;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.value.Claims;
import io.heddle.v1.Operation;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ResourceChange.Action;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Carries out a change of resources on a copy of the rows, one {@link Phase} after the other. The
 * transaction is the difference between the first and the last state.
 */
final class Declaration implements WholeChange {
  private final Request request;
  private final Rows base;
  private final Rows rows;
  private final Supplier<UUID> uuids;
  private final Claims claims = new Claims();
  private final Map<List<?>, Object> once = new HashMap<>();
  private final Set<String> followed = new HashSet<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private final TreeMap<Phase, Deque<Step>> steps = new TreeMap<>();

  /** The operations of the running step. */
  private final List<Operation> pending = new ArrayList<>();

  private final Map<UUID, Kind> touched = new LinkedHashMap<>();

  private final Set<String> created = new HashSet<>();

  /** With the store's cascades. */
  private final List<Change> changes = new ArrayList<>();

  /** For the rows and checks that belong to no single resource. */
  private final Draft shared;

  private final ImpliedRows implied;
  private final List<Change> earlier = new ArrayList<>();

  private record Step(Draft draft, Runnable work) {}

  Declaration(Request request, Rows base, Supplier<UUID> uuids) {
    this.request = request;
    this.base = base;
    this.rows = base.copy();
    this.uuids = uuids;
    this.shared =
        new Draft(this, "", new Draft.Rights("", "", false, false, true, Optional.empty()));
    this.implied = new ImpliedRows(shared);
    request.removed().forEach(entry -> remove(entry, entry.resource()));
    request.written().forEach(entry -> write(entry, entry.resource()));
  }

  @Override
  public void implyRule(String name) {
    implied.addRule(name);
  }

  /** Also updates the implied rows for changes that are committed already. */
  void follow(List<Change> committed) {
    earlier.addAll(committed);
    committed.stream()
        .flatMap(change -> ImpliedRows.networks(change, rows))
        .distinct()
        .forEach(this::implyNetwork);
  }

  @Override
  public void implyNetwork(String network) {
    implied.addNetwork(network); }

 @Override public void implyPorts(String network) { implied.addPorts(network); }

  private <R extends Message> void remove(Request.Entry entry, Resources.Typed<R> resource) {
    var former = resource.owner(base);
    var rights = new Draft.Rights(entry.owner(), former, false, false, false, Optional.empty());
    var draft = new Draft(this, entry.label(), rights);
    draft.later(
        Phase.REMOVAL,
        () -> {
          checkOwner(resource.subject(), former, entry.owner());
          resource.kind().delete(resource.wanted(), draft);
        });
  }

  private <R extends Message> void write(Request.Entry entry, Resources.Typed<R> resource) {
    var kind = resource.kind();
    var wanted = resource.wanted();
    var action = request.change().getAction();
    boolean exists = resource.exists(base);
    var former = resource.owner(base);
    var owner = entry.owner();
    boolean takesOver = request.change().getTakeOver();
    Optional<CommandFailure> frozen = Optional.empty();
    if (exists && action == Action.CREATE_IF_MISSING) {
      var why = kind.name(wanted) + " exists with other settings; --update changes them";
      frozen = Optional.of(CommandFailure.refused(Reason.EXISTS, why));
    } else if (owner.isEmpty() && !former.isEmpty() && !takesOver) {
      frozen = Optional.of(owned(resource.subject(), former));
    }
    boolean rebuilds =
        entry.replaces() || (!owner.isEmpty() && (owner.equals(former) || takesOver));
    var rights =
        new Draft.Rights(owner, former, request.change().getPrune(), rebuilds, false, frozen);
    var draft = new Draft(this, entry.label(), rights);
    kind.claim(wanted, base, claims);
    draft.later(
        kind.phase(),
        () -> {
          if (exists && action == Action.CREATE) {
            throw kind.taken(wanted);
          } else if (!exists && action == Action.UPDATE) {
            throw kind.absent(wanted, base);
          } else if (!owner.isEmpty()) {
            checkOwner(resource.subject(), former, owner);
          }
          kind.write(wanted, draft);
        });
  }

  @Override
  public void follow(Draft cause, Message dependent) {
    follow(cause, Resources.typed(dependent));
  }

  private <R extends Message> void follow(Draft cause, Resources.Typed<R> resource) {
    if (request.writes(resource.subject()) || !followed.add(resource.subject())) {
      return;
    }
    var former = resource.owner(base);
    var from = cause.rights();
    boolean own = former.equals(from.follows() ? from.former() : from.owner());
    var rights =
        new Draft.Rights("", former, false, own && from.rebuilds(), true, Optional.empty());
    var label =
        (cause.label().isEmpty() ? "" : cause.label() + ": ") + "it affects " + resource.subject();
    var draft = new Draft(this, label, rights);
    draft.later(
        resource.kind().phase(),
        () -> {
          if (resource.exists(rows)) {
            resource.kind().write(resource.wanted(), draft);
          }
        });
  }

  @Override
  public void checkOwner(String subject, String former, String owner) {
    if (!former.isEmpty() && !former.equals(owner) && !request.change().getTakeOver()) {
      throw owned(subject, former);
    }
  }

  private static CommandFailure owned(String subject, String owner) {
    return CommandFailure.refused(
        Reason.OWNED,
        "%s belongs to the owner \"%s\"; change it in that owner's file, or give --take-over"
            .formatted(subject, owner));
  }

  @Override
  public void schedule(Phase phase, Draft draft, Runnable work) {
    steps.computeIfAbsent(phase, any -> new ArrayDeque<>()).add(new Step(draft, work));
  }

  /** Carries out the change. */
  void run() {
    shared.later(
        Phase.IMPLIED,
        () -> implied.write(Stream.concat(earlier.stream(), changes.stream()).toList()));
    runSteps();
    rows.forget();
    boolean force = request.change().getForce();
    if (!force) {
      Openings.check(changes, shared);
    }
    notes.addAll(OtherClients.check(changes, base.unrecorded(), rows.snapshot(), force));
  }

  private void runSteps() {
    var previous = Phase.REMOVAL;
    while (!steps.isEmpty()) {
      var first = steps.firstEntry();
      var step = first.getValue().remove();
      if (first.getValue().isEmpty()) {
        steps.remove(first.getKey());
      }
      if (first.getKey() != previous) {
        rows.forget();
        previous = first.getKey();
      }
      try {
        step.work.run();
        flush();
      } catch (CommandFailure failure) {
        throw failure.at(step.draft.label());
      }
    }
  }

  private void flush() {
    if (!pending.isEmpty()) {
      var result = StateMachine.preview(rows.snapshot(), Edit.transaction(pending));
      if (result.outcome() instanceof Outcome.Refused refused) {
        throw CommandFailure.refused(refused.violations().get(0).toString());
      }
      pending.clear();
      changes.addAll(result.changes());
      rows.advance(result.snapshot(), result.changes());
    }
  }

  @Override
  public String put(Stored<?> old, Message row) {
    var uuid = old.exists() ? UUID.fromString(old.uuid()) : uuids.get();
    touched.put(uuid, Schema.rows().kind(row));
    if (!old.exists()) {
      created.add(uuid.toString());
    }
    difference(uuid, Optional.<Message>of(old.row()).filter(any -> old.exists()), row)
        .ifPresent(pending::add);
    return uuid.toString();
  }

  @Override
  public void delete(Stored<?> old) {
    var uuid = UUID.fromString(old.uuid());
    touched.put(uuid, Schema.rows().kind(old.row()));
    pending.add(Edit.delete(old.row().getClass(), uuid));
  }

  /** One operation for each row that differs in the end. Cascades are left to the store. */
  List<Operation> operations() {
    var operations = new ArrayList<Operation>();
    touched.forEach(
        (uuid, kind) -> {
          var before = base.snapshot().row(kind, uuid).map(Row::value);
          var after = rows.snapshot().row(kind, uuid).map(Row::value);
          if (after.isPresent()) {
            difference(uuid, before, after.get()).ifPresent(operations::add);
          } else if (before.isPresent()) {
            operations.add(Edit.delete(kind.type(), uuid));
          }
        });
    return operations;
  }

  private static Optional<Operation> difference(UUID uuid, Optional<Message> before, Message row) {
    var kind = Schema.rows().kind(row);
    var written = row.toBuilder();
    kind.columns().stream()
        .filter(column -> isDerived(kind, column))
        .forEach(column -> written.clearField(column.field()));
    if (before.isEmpty()) {
      return Optional.of(Edit.put(uuid, written.build()));
    }
    var fields =
        kind.columns().stream()
            .filter(column -> !Configuration.same(column, before.get(), row) && !isDerived(kind, column))
            .map(Column::name)
            .toArray(String[]::new);
    return fields.length == 0
        ? Optional.empty()
        : Optional.of(Edit.update(uuid, written.build(), fields));
  }

  /** The store gives out keys again, because other commits may take those of the copy. */
  static boolean isDerived(Kind kind, Column column) {
    return column.allocated().isPresent() || kind.unwritten().contains(column);
  }

  @Override
  public boolean creates(String uuid) {
    return created.contains(uuid);
  }

  /** The existing rows that the change writes or deletes. */
 Stream<Row> touchedRows() { return touched.entrySet().stream().flatMap(one -> base.snapshot().row(one.getValue(), one.getKey()).stream()); }

 boolean touches(UUID row) {
    return touched.containsKey(row);
  }

  Request request() {
    return request;
  }

  @Override
  public Rows base() {
    return base;
  }

  @Override
  public Rows rows() {
    return rows;
  }

  @Override
  public Claims claims() {
    return claims;
  }

  @Override
  public <T> T once(Class<T> type, String name, Supplier<T> first) {
    return type.cast(once.computeIfAbsent(List.of(type, name), any -> first.get()));
  }

  @Override
  public ResourceChange change() {
    return request.change();
  }

  @Override
  public boolean writes(String subject) {
    return request.writes(subject);
  }

  @Override
  public boolean names(String subject) {
    return request.names(subject);
  }

  @Override
  public Optional<Message> wanted(String subject) {
    return request.wanted(subject);
  }

  @Override
  public void note(String line) {
    notes.add(line);
  }

  /** Begins with the removals, but leaves out the one that a single command names. */
  List<String> notes() {
    var named =
        request.removed().stream()
            .filter(any -> request.change().getAction() == Action.DECLARE)
            .<Resources.Typed<?>>map(Request.Entry::resource);
    var dependents =
        ForeignRows.changedBy(changes, base.snapshot())
            .flatMap(row -> Resources.dependent(row.value()).stream())
            .filter(resource -> !request.names(resource.subject()));
    var removals =
        Stream.concat(named, dependents)
            .filter(resource -> !resource.exists(rows.unrecorded()))
            .map(resource -> "removes " + resource.subject())
            .distinct();
    return Stream.concat(removals, notes.stream()).toList();
  }
}
