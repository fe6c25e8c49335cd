package io.heddle.northbound.resource;

import com.google.protobuf.Message;
import io.heddle.model.change.ForeignRows;
import io.heddle.model.schema.OwnerMarks;
import io.heddle.model.state.Change;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.draft.WholeChange;
import io.heddle.northbound.resource.rule.Openings;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.value.Claims;
import io.heddle.v1.Acl;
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
  private final Claims claims = new Claims();
  private final Map<List<?>, Object> once = new HashMap<>();
  private final Set<String> followed = new HashSet<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private final TreeMap<Phase, Deque<Step>> steps = new TreeMap<>();

  private final Edits edits;

  /** For the rows and checks that belong to no single resource. */
  private final Draft shared;

  private final ImpliedRows implied;
  private final List<Change> earlier = new ArrayList<>();

  private final Mistakes mistakes;

  /** The resources that the change writes, removes or follows. */
  private final Map<Draft, Resources.Typed<?>> resources = new LinkedHashMap<>();

  private record Step(Draft draft, Runnable work) {}

  Declaration(Request request, Rows base, Supplier<UUID> uuids) {
    this.request = request;
    this.mistakes = request.mistakes();
    this.base = base;
    this.rows = base.copy();
    this.edits = new Edits(base, rows, uuids);
    this.shared =
        new Draft(this, "", new Draft.Rights("", "", false, false, true, Optional.empty()));
    this.implied = new ImpliedRows(shared);
    request.removed().forEach(entry -> remove(entry, entry.resource()));
    request.written().forEach(entry -> write(entry, entry.resource()));
    shared.later(Phase.ROWS, new RawRows(this, mistakes)::write);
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
    implied.addNetwork(network);
  }

  @Override
  public void implyTargets(List<Stored<Acl>> acls) {
    acls.forEach(acl -> implied.addTarget(acl.row()));
  }

  @Override
  public void implyPorts(String network) {
    implied.addPorts(network);
  }

  private <R extends Message> void remove(Request.Entry entry, Resources.Typed<R> resource) {
    var former = resource.owner(base);
    var rights = new Draft.Rights(entry.owner(), former, false, false, false, Optional.empty());
    var draft = draft(resource, entry.label(), rights);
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
    } else if (owner.isEmpty()) {
      frozen = owned(resource.subject(), former, owner);
    }
    boolean rebuilds =
        entry.replaces() || (!owner.isEmpty() && (owner.equals(former) || takesOver));
    var rights =
        new Draft.Rights(
            owner, former, request.prunedOwners().contains(owner), rebuilds, false, frozen);
    var draft = draft(resource, entry.label(), rights);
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
    var draft = draft(resource, label, rights);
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
    owned(subject, former, owner)
        .ifPresent(
            refusal -> {
              throw refusal;
            });
  }

  private Draft draft(Resources.Typed<?> resource, String label, Draft.Rights rights) {
    var draft = new Draft(this, label, rights);
    resources.put(draft, resource);
    return draft;
  }

  private Optional<CommandFailure> owned(String subject, String former, String owner) {
    return OwnerMarks.conflict(former, owner)
        .filter(_ -> !request.change().getTakeOver())
        .map(
            why ->
                CommandFailure.refused(
                    Reason.OWNED,
                    subject + " " + why + "; change it in that owner's file, or give --take-over"));
  }

  @Override
  public void schedule(Phase phase, Draft draft, Runnable work) {
    steps.computeIfAbsent(phase, any -> new ArrayDeque<>()).add(new Step(draft, work));
  }

  /** Carries out the change. */
  void run() {
    shared.later(
        Phase.IMPLIED,
        () -> implied.write(Stream.concat(earlier.stream(), edits.changes().stream()).toList()));
    runSteps();
    rows.forget();
    boolean force = request.change().getForce();
    if (!force) {
      Openings.check(edits.changes(), shared);
    }
    var owners = Request.owners(request.change());
    notes.addAll(
        OtherClients.check(
            edits.changes(),
            base.unrecorded(),
            rows.snapshot(),
            row -> edits.isRaw(row.uuid()) || owners.contains(OwnerMarks.of(row)),
            force));
  }

  private void runSteps() {
    var previous = Phase.REMOVAL;
    var failed = new HashSet<Draft>();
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
      // Implied rows need all resources, and have no mistakes of their own.
      boolean useless = mistakes.any() && previous == Phase.IMPLIED;
      if (!useless && !failed.contains(step.draft) && !succeeds(step, previous)) {
        failed.add(step.draft);
      }
    }
    mistakes.report();
  }

  private boolean succeeds(Step step, Phase phase) {
    try {
      step.work.run();
      edits.flush();
      return true;
    } catch (CommandFailure failure) {
      edits.discard();
      var resource = resources.get(step.draft);
      if (step.draft.rights().follows()) {
        if (!mistakes.any()) {
          mistakes.add(failure.at(step.draft.label()));
        }
      } else if (phase.compareTo(Phase.ROWS) < 0) {
        mistakes.add(failure.at(step.draft.label()), resource);
      } else if (!mistakes.any()
          || (failure.reason() != Reason.NOT_FOUND && !mistakes.concern(resource))) {
        mistakes.addConsequence(failure, step.draft.label());
      }
      return false;
    }
  }

  Map<Draft, Resources.Typed<?>> resources() {
    return resources;
  }

  /**
   * The rules and floating IPs whose rows have changed, although the request does not name them.
   */
  Stream<Resources.Typed<?>> dependents() {
    return ForeignRows.changedBy(edits.changes(), base.snapshot())
        .filter(row -> !edits.isRaw(row.uuid()))
        .flatMap(row -> Resources.dependent(row.value()).stream())
        .filter(resource -> !request.names(resource.subject()));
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
    var deleted =
        edits
            .rawChanges()
            .filter(change -> change.after().isEmpty())
            .map(change -> "removes " + ForeignRows.called(change.before().orElseThrow()));
    var removals =
        Stream.concat(named, dependents())
            .filter(resource -> !resource.exists(rows.unrecorded()))
            .map(resource -> "removes " + resource.subject())
            .distinct();
    return Stream.of(removals, deleted, notes.stream()).flatMap(lines -> lines).toList();
  }

  @Override
  public String put(Stored<?> old, Message row) {
    return edits.put(old, row);
  }

  @Override
  public void delete(Stored<?> old) {
    edits.delete(old);
  }

  @Override
  public boolean creates(String uuid) {
    return edits.creates(uuid);
  }

  Edits edits() {
    return edits;
  }
}
