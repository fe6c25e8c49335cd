package io.heddle.northbound.resource;

import com.google.protobuf.Message;
import io.heddle.model.schema.ModelLimits;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.nat.FloatingIps;
import io.heddle.northbound.resource.network.Networks;
import io.heddle.northbound.resource.rule.Rules;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.v1.GuardResource;
import io.heddle.v1.NetworkResource;
import io.heddle.v1.PortResource;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ResourceChange.Action;
import io.heddle.v1.RuleResource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The resources that a change writes and removes: each once, and in the order of the work. */
final class Request {
  private final ResourceChange change;
  private final Rows base;
  private final Map<String, Entry> written = new LinkedHashMap<>();
  private final Map<String, Entry> removed = new LinkedHashMap<>();

  private final List<RawRows.Entry> rows = new ArrayList<>();
  private final Set<String> prunedGuards = new TreeSet<>();
  private final Mistakes mistakes;

  /** The names of the pruned ports that are up. */
  private final List<String> pruned = new ArrayList<>();

  /**
   * @param label begins error messages, unless it is empty
   * @param replaces whether the resource is among the absent ones too
   */
  record Entry(Resources.Typed<?> resource, String label, String owner, boolean replaces) {}

  Request(ResourceChange change, Rows base) {
    this.change = change;
    this.base = base;
    this.mistakes = new Mistakes(change);
    check();
    var action = change.getAction();
    if (deletes(change)) {
      read("resources", change.getResourcesList(), one -> remove(one, action == Action.DELETE));
    } else {
      read("resources", FloatingIps.withVersions(change.getResourcesList(), base), this::write);
    }
    read("absent", change.getAbsentList(), one -> remove(one, false));
    if (!prunedOwners().isEmpty() && !RawRows.copyResources(rows)) {
      Resources.kinds().flatMap(kind -> kind.remains(base)).forEach(this::prune);
    }
    refuseRunning(pruned.stream());
  }

  /**
   * @param ports those that pruning would remove although they are up
   */
  void refuseRunning(Stream<String> ports) {
    try {
      Dependents.refuse(
          "pruning would remove ports that are up",
          ports.filter(any -> !change.getForce()),
          "check the file's owner, and list them in absent or give --force");
    } catch (CommandFailure failure) {
      mistakes.add(failure);
    }
  }

  /** The mistakes so far. The later steps of the change add theirs. */
  Mistakes mistakes() {
    return mistakes;
  }

  static boolean deletes(ResourceChange change) {
    return change.getAction() == Action.DELETE || change.getAction() == Action.DELETE_IF_PRESENT;
  }

  private void check() {
    if (change.getAction() == Action.UNRECOGNIZED) {
      throw CommandFailure.invalid("this release does not know the action");
    }
    if (change.getResourcesCount() + change.getAbsentCount() > ResourceCommit.RESOURCES) {
      throw CommandFailure.invalid(
          "one change has at most " + ResourceCommit.RESOURCES + " resources; divide it");
    }
    if (prunedOwners().contains("")) {
      throw CommandFailure.invalid("prune needs an owner");
    }
    if (change.getAction() != Action.DECLARE
        && (!change.getOwner().isEmpty()
            || change.getAbsentCount() > 0
            || change.getPrunedOwnersCount() > 0)) {
      throw CommandFailure.invalid("owner, prune and absent need the action DECLARE");
    }
  }

  private void read(String field, List<Resource> resources, Consumer<Entry> reader) {
    boolean alone = change.getResourcesCount() + change.getAbsentCount() == 1;
    for (int i = 0; i < resources.size(); i++) {
      var one = resources.get(i);
      var label = Fields.given(one.getSource()).orElse(alone ? "" : field + "[" + i + "]");
      var name = "";
      try {
        if (one.hasRow() && change.getAction() == Action.DECLARE) {
          rows.add(new RawRows.Entry(one.getRow(), label, owner(one), field.equals("absent")));
          continue;
        }
        var typed = Resources.typed(one);
        label = label.isEmpty() ? "" : label + " (" + typed.called() + ")";
        name = Mistakes.name(typed);
        reader.accept(new Entry(typed, label, owner(one), false));
      } catch (CommandFailure failure) {
        mistakes.add(failure.at(label));
        mistakes.addName(name);
      }
    }
  }

  private String owner(Resource one) {
    var owner = Fields.given(change.getOwner()).orElse(one.getOwner());
    if (!one.getOwner().isEmpty() && !one.getOwner().equals(owner) && !change.getTakeOver()) {
      throw CommandFailure.invalid(
          "it names the owner \"%s\", but the file has \"%s\"".formatted(one.getOwner(), owner));
    }
    if (owner.length() > ModelLimits.OWNER_LENGTH) {
      throw CommandFailure.invalid(
          "the owner has more than " + ModelLimits.OWNER_LENGTH + " characters");
    }
    return owner;
  }

  private void write(Entry entry) {
    if (change.getAction() == Action.DECLARE
        && !prunedOwners().contains(entry.owner)
        && entry.resource.wanted() instanceof RuleResource rule
        && rule.getName().isEmpty()) {
      throw CommandFailure.invalid(
          "without pruning, a rule needs a name, so that an edit replaces it; add \"name: %s\""
              .formatted(new Rules().name(rule)));
    }
    written.merge(entry.resource.subject(), entry, this::combine);
  }

  /** A second mention may add fields, such as the uplink of a network. A rule has no parts. */
  private Entry combine(Entry first, Entry second) {
    Message one = first.resource.wanted();
    Message other = second.resource.wanted();
    var both = one.toBuilder();
    var given = one.getAllFields();
    boolean agree =
        change.getAction() != Action.CREATE
            && first.owner.equals(second.owner)
            && (!(one instanceof RuleResource) || one.equals(other));
    for (var field : other.getAllFields().entrySet()) {
      agree &= given.getOrDefault(field.getKey(), field.getValue()).equals(field.getValue());
      both.setField(field.getKey(), field.getValue());
    }
    if (!agree) {
      throw CommandFailure.invalid("occurs twice; the first is " + first.label);
    }
    return new Entry(Resources.typed(both.build()), first.label, first.owner, false);
  }

  private void remove(Entry entry, boolean required) {
    if (keeps(entry.resource.subject())) {
      return;
    }
    var selected = entry.resource.selected(base);
    if (required && selected.isEmpty()) {
      throw entry.resource.absent(base);
    }
    for (var one : selected) {
      if (!keeps(one.subject())) {
        removed.putIfAbsent(one.subject(), new Entry(one, entry.label, entry.owner, false));
      }
    }
  }

  /** A resource in both lists changes in place, so that all that depends on it stays. */
  private boolean keeps(String subject) {
    return written.computeIfPresent(
            subject, (any, old) -> new Entry(old.resource, old.label, old.owner, true))
        != null;
  }

  private void prune(Resources.Typed<?> present) {
    var subject = present.subject();
    var owner = names(subject) ? "" : present.owner(base.unrecorded());
    if (prunedOwners().contains(owner) && !mistakes.mayBeUnread(Mistakes.name(present))) {
      removed.put(subject, new Entry(present, "pruning " + subject, owner, false));
      if (present.wanted() instanceof PortResource port && port.getUp()) {
        pruned.add(port.getName());
      } else if (present.wanted() instanceof GuardResource guard) {
        prunedGuards.add(guard.getName());
      }
    }
  }

  List<String> prunedOwners() {
    return change.getPrune() ? List.of(change.getOwner()) : change.getPrunedOwnersList();
  }

  /** The guards that pruning removes. They still check the change. */
  Set<String> prunedGuards() {
    return prunedGuards;
  }

  List<RawRows.Entry> rows() {
    return rows;
  }

  /** The owners whose files the change comes from. */
  static List<String> owners(ResourceChange change) {
    return change.getOwner().isEmpty() ? change.getPrunedOwnersList() : List.of(change.getOwner());
  }

  ResourceChange change() {
    return change;
  }

  /**
   * @param subject such as "port vm1"
   */
  boolean writes(String subject) {
    return written.containsKey(subject);
  }

  /** Whether the change writes or removes a resource by its own wish. */
  boolean names(String subject) {
    return writes(subject) || removed.containsKey(subject);
  }

  /** The requested fields of a resource, if the change writes it. */
  Optional<Message> wanted(String subject) {
    return Optional.ofNullable(written.get(subject)).map(entry -> entry.resource.wanted());
  }

  /** Networks that create a router come before those that share it. */
  List<Entry> written() {
    return written.values().stream()
        .sorted(
            Comparator.comparing(
                entry ->
                    entry.resource.wanted() instanceof NetworkResource network
                        && !Networks.createsRouter(network)))
        .toList();
  }

  /** Dependents come first. */
  List<Entry> removed() {
    return removed.values().stream()
        .sorted(Comparator.comparing((Entry entry) -> entry.resource.kind().phase()).reversed())
        .toList();
  }
}
