package io.heddle.kubernetes.store;

import com.google.common.collect.Lists;
import com.google.protobuf.Message;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.model.observation.ObservationOptions;
import io.heddle.model.observation.PolicyIsolation;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.OnDelete;
import io.heddle.v1.Operation;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The operations that turn stored rows into the desired ones. Their order lets no forbidden packet
 * pass if they are divided into several transactions.
 */
final class RowDifference {
  private static final Kind PORTS = Schema.rows().kind(LogicalSwitchPort.class);
  private static final Kind ACLS = Schema.rows().kind(Acl.class);

  /** An operation with the row that it is for. */
  record Step(UUID uuid, Kind kind, Operation operation) {}

  private final DesiredRows desired;
  private final Snapshot snapshot;
  private final Set<UUID> refused;
  private final Set<UUID> unisolated;
  private final Map<Kind, List<Step>> puts = new HashMap<>();
  private final Map<UUID, List<String>> changedPorts = new LinkedHashMap<>();
  private final NewPods pods;
  private final Map<Kind, List<Row>> deletes = new HashMap<>();
  private final Map<Row, Row> kept = new HashMap<>();

  /**
   * @param refused rows that must not be written
   * @param unisolated ports that must not join a group of isolated pods
   */
  RowDifference(
      DesiredRows desired,
      Snapshot snapshot,
      Set<UUID> refused,
      Set<UUID> unisolated,
      Map<UUID, Kind> rows) {
    this.unisolated = unisolated;
    this.desired = desired;
    this.snapshot = snapshot;
    this.refused = refused;
    this.pods = new NewPods(snapshot);
    rows.forEach(this::compare);
  }

  /** Returns the obsolete rows that stay, each with a row of another client that depends on it. */
  Map<Row, Row> kept() {
    return kept;
  }

  /**
   * @param atomic the number of operations that fit into one transaction
   */
  List<Step> steps(int atomic) {
    var steps = new ArrayList<Step>();
    // First, because a pod's successor may have the same name.
    deletes.getOrDefault(PORTS, List.of()).forEach(row -> deletePort(row, steps));
    int size =
        puts.values().stream().mapToInt(List::size).sum()
            + pods.size()
            + deletes.values().stream().mapToInt(List::size).sum();
    for (var kind : OwnedRows.KINDS) {
      if (kind.equals(ACLS) && size > atomic) {
        changedPorts.forEach((uuid, groups) -> joinGroups(uuid, groups, steps));
      }
      steps.addAll(puts.getOrDefault(kind, List.of()));
      if (kind.equals(ACLS)) {
        pods.takeUrgentAcls(steps);
      }
    }
    pods.takeRest(steps);
    for (var kind : Lists.reverse(OwnedRows.KINDS)) {
      if (!kind.equals(PORTS)) {
        deletes.getOrDefault(kind, List.of()).forEach(row -> steps.add(delete(row)));
      }
    }
    return steps;
  }

  private void compare(UUID uuid, Kind kind) {
    var stored = snapshot.row(kind, uuid);
    var wanted = desired.find(uuid);
    if (refused.contains(uuid)) {
      // The former version of a rule may accept more than the refused one.
      stored
          .filter(row -> row.value() instanceof Acl acl && !acl.getAction().equals("drop"))
          .ifPresent(this::obsolete);
    } else if (wanted.isEmpty()) {
      stored.filter(OwnedRows::isOwned).ifPresent(this::obsolete);
    } else {
      var value = wanted.get().value();
      if (stored.isEmpty() || !wanted.get().share(value, stored.get().value())) {
        var row =
            complete(kind, unisolated.contains(uuid) ? unisolated(uuid, value) : value, stored);
        if (stored.filter(old -> old.value().equals(row)).isEmpty()) {
          put(new Step(uuid, kind, Edit.put(uuid, row)), row, stored.isEmpty());
        }
      }
    }
  }

  private void put(Step step, Message row, boolean isNew) {
    if (row instanceof LogicalSwitchPort port) {
      if (isNew && isOfPod(step.uuid())) {
        pods.addPort(step, port);
        return;
      }
      pods.occupy(port.getPortGroupsList());
      changedPorts.put(step.uuid(), port.getPortGroupsList());
    } else if (isNew && row instanceof Acl acl && pods.addAcl(step, acl)) {
      return;
    }
    puts.computeIfAbsent(step.kind(), kind -> new ArrayList<>()).add(step);
  }

  /** Returns the groups of isolated pods that a stored port is about to join. */
  static List<String> newIsolation(UUID port, DesiredRows desired, Snapshot snapshot) {
    var stored = snapshot.get(LogicalSwitchPort.class, port);
    if (stored.isEmpty() || !(desired.row(port).orElse(null) instanceof LogicalSwitchPort wanted)) {
      return List.of();
    }
    return wanted.getPortGroupsList().stream()
        .filter(group -> !stored.get().getPortGroupsList().contains(group))
        .filter(
            group ->
                desired.row(UUID.fromString(group)).orElse(null) instanceof PortGroup row
                    && PolicyIsolation.isGroup(row))
        .toList();
  }

  private Message unisolated(UUID uuid, Message wanted) {
    var port = (LogicalSwitchPort) wanted;
    var groups = new ArrayList<>(port.getPortGroupsList());
    groups.removeAll(newIsolation(uuid, desired, snapshot));
    return port.toBuilder().clearPortGroups().addAllPortGroups(groups).build();
  }

  private boolean isOfPod(UUID row) {
    return desired
        .owner(row)
        .flatMap(DesiredRows.Owner::subject)
        .filter(subject -> subject.id().kind() == ObjectKind.POD)
        .isPresent();
  }

  /** Adds the columns that Heddle fills, and references to the rows of other clients. */
  private Message complete(Kind kind, Message wanted, Optional<Row> stored) {
    if (stored.isEmpty() && refused.isEmpty()) {
      return wanted;
    }
    var row = wanted.toBuilder();
    var old = stored.map(Row::value).orElse(kind.prototype());
    for (var column : kind.columns()) {
      if (DesiredRow.isFilledByHeddle(column)) {
        if (!column.isDefault(old)) {
          column.write(row, column.value(old));
        }
      } else if (column.references().isPresent() && !column.required()) {
        var references = references(column, wanted, old);
        if (column.isRepeated()) {
          row.setField(column.field(), references);
        } else if (!references.isEmpty()) {
          row.setField(column.field(), references.get(0));
        }
      }
    }
    if (row instanceof LogicalSwitch.Builder own) {
      // Operators set this with "heddlectl observe --start --switch".
      Optional.ofNullable(((LogicalSwitch) old).getOtherConfigMap().get(ObservationOptions.OBSERVE))
          .ifPresent(value -> own.putOtherConfig(ObservationOptions.OBSERVE, value));
    }
    return row.build();
  }

  private List<String> references(Column column, Message wanted, Message stored) {
    var kind = Schema.rows().kind(column.references().orElseThrow()).orElseThrow();
    var references = new LinkedHashSet<>(texts(column, wanted));
    // One refused load balancer must not keep all others out of their group.
    if (kind.type() == LoadBalancer.class && !refused.isEmpty()) {
      references.removeIf(
          text ->
              refused.contains(UUID.fromString(text))
                  && snapshot.row(kind, UUID.fromString(text)).isEmpty());
    }
    var before = texts(column, stored);
    if (!ownedOnly(column)) {
      before.stream()
          .filter(text -> !references.contains(text))
          .filter(text -> isForeign(snapshot.row(kind, UUID.fromString(text))))
          .forEach(references::add);
    }
    return references.equals(Set.copyOf(before)) ? before : List.copyOf(references);
  }

  /** The watcher itself puts QoS rules into foreign switches, so it also takes them out. */
  private static boolean ownedOnly(Column column) {
    return column.name().equals("switches");
  }

  private static List<String> texts(Column column, Message row) {
    return column.isDefault(row) ? List.of() : column.texts(row);
  }

  private static boolean isForeign(Optional<Row> row) {
    return row.filter(one -> !OwnedRows.isOwned(one)).isPresent();
  }

  private void obsolete(Row row) {
    dependent(row)
        .ifPresentOrElse(
            other -> kept.put(row, other),
            () -> deletes.computeIfAbsent(row.kind(), k -> new ArrayList<>()).add(row));
  }

  /** Finds a foreign row that would be deleted with this one, or prevent its deletion. */
  private Optional<Row> dependent(Row row) {
    if (row.kind().equals(PORTS)) {
      return Optional.empty();
    }
    return Schema.rows().references(row.kind()).stream()
        .filter(by -> by.column().onDelete() != OnDelete.REMOVE && !by.from().observed())
        .flatMap(
            by ->
                snapshot
                    .index(new IndexKey(by.from(), by.column().name(), row.uuid().toString()))
                    .stream()
                    .flatMap(uuid -> snapshot.row(by.from(), uuid).stream()))
        .flatMap(other -> foreignBehind(other).stream())
        .findFirst();
  }

  /** An owned row counts if it is obsolete too, but must stay for a foreign one. */
  private Optional<Row> foreignBehind(Row row) {
    if (!OwnedRows.isOwned(row)) {
      return Optional.of(row);
    }
    return desired.find(row.uuid()).isEmpty() ? dependent(row) : Optional.empty();
  }

  private void deletePort(Row port, List<Step> steps) {
    steps.add(delete(port));
    NodeChassis.of(port, snapshot)
        .ifPresent(chassis -> steps.add(new Step(port.uuid(), PORTS, delete(chassis).operation())));
  }

  private static Step delete(Row row) {
    return new Step(row.uuid(), row.kind(), Edit.delete(row.kind().type(), row.uuid()));
  }

  /**
   * Puts an existing port into its new groups before the ACLs change, and leaves it in the old. It
   * becomes isolated only afterwards, when the ACLs of its policies admit their packets.
   */
  private void joinGroups(UUID uuid, List<String> wanted, List<Step> steps) {
    var stored = snapshot.get(LogicalSwitchPort.class, uuid);
    if (stored.isPresent()) {
      var groups = new LinkedHashSet<>(stored.get().getPortGroupsList());
      var later = newIsolation(uuid, desired, snapshot);
      if (groups.addAll(wanted.stream().filter(group -> !later.contains(group)).toList())) {
        var row = LogicalSwitchPort.newBuilder().addAllPortGroups(groups).build();
        steps.add(new Step(uuid, PORTS, Edit.update(uuid, row, "port_groups")));
      }
    }
  }
}
