package io.heddle.analysis.reach;

import io.heddle.analysis.reach.network.Cause;
import io.heddle.analysis.reach.network.Party;
import io.heddle.analysis.reach.network.PortClass;
import io.heddle.analysis.reach.network.PortEnd;
import io.heddle.engine.Reads;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Names sets of ports by the groups and switches that they fill. */
final class PortNames {
  /** Number of names from which ports are only counted. */
  private static final int LISTED = 5;

  /** Some ports in words, such as "group web". */
  record Name(String text, Set<UUID> ports) {}

  private final Reads network;
  private final Snapshot other;
  private final Map<RowIdentity, Name> known = new HashMap<>();
  private final Map<RowIdentity, Boolean> replaced = new HashMap<>();

  /**
   * @param other the snapshot on the other side of the change
   */
  PortNames(Reads network, Snapshot other) {
    this.other = other;
    this.network = network;
  }

  /** Returns names that together stand for exactly these ports. */
  List<Name> of(Set<UUID> ports) {
    var names = new ArrayList<Name>();
    var left = new HashSet<UUID>();
    var outside = new HashSet<UUID>();
    var containers = new HashSet<RowIdentity>();
    for (var port : ports) {
      var of = PortClass.of(port, network);
      if (of.type().isOutside()) {
        outside.add(port);
      } else {
        left.add(port);
        of.identity().groups().forEach(group -> containers.add(Cause.row(PortGroup.class, group)));
        containers.add(Cause.row(LogicalSwitch.class, of.logicalSwitch()));
      }
    }
    var vms = Set.copyOf(left);
    // "group" and "network" sort before "switch", so they name the ports that fill both.
    var filled =
        containers.stream()
            .filter(row -> !replaced.computeIfAbsent(row, this::isReplaced))
            .map(row -> known.computeIfAbsent(row, this::container))
            .filter(
                name ->
                    vms.containsAll(name.ports())
                        && (name.ports().size() > 1 || name.text().startsWith("group")))
            .sorted(
                Comparator.<Name>comparingInt(name -> -name.ports().size())
                    .thenComparing(Name::text));
    filled.forEachOrdered(
        name -> {
          if (left.removeAll(name.ports())) {
            names.add(name);
          }
        });
    left.stream()
        .map(port -> new Name("port " + network.ask(new PortEnd.Of(port)).name(), Set.of(port)))
        .sorted(Comparator.comparing(Name::text))
        .forEach(names::add);
    var result =
        new ArrayList<>(
            names.size() > LISTED
                ? List.of(
                    new Name(vms.size() + " ports, such as " + names.get(0).text() + ",", vms))
                : names);
    if (!outside.isEmpty()) {
      result.add(new Name("outside", outside));
    }
    return result;
  }

  /**
   * Whether the change gives a group or switch only other ports, as after a renamed port. Its name
   * would then both gain and lose the same access.
   */
  private boolean isReplaced(RowIdentity id) {
    var column = id.kind().type() == PortGroup.class ? "port_groups" : "logical_switch";
    var others =
        other
            .streamRows(LogicalSwitchPort.class, column, id.uuid().toString())
            .filter(row -> row.as(LogicalSwitchPort.class).getType().isEmpty())
            .map(Row::uuid)
            .toList();
    return !others.isEmpty()
        && others.stream().noneMatch(known.computeIfAbsent(id, this::container).ports()::contains);
  }

  private Name container(RowIdentity id) {
    var party =
        id.kind().type() == PortGroup.class
            ? new Party.Group(id.uuid())
            : new Party.InSwitch(id.uuid(), false);
    var ports =
        party.parts(network).stream()
            .filter(part -> part.of().type() == PortClass.Type.VM)
            .flatMap(part -> network.related(PortClass.PORTS, part.of()).stream())
            .collect(Collectors.toUnmodifiableSet());
    return new Name(Cause.name(network.row(id.kind(), id.uuid()).orElseThrow()), ports);
  }
}
