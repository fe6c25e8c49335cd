package io.heddle.northbound.resource.rule;

import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.draft.ResourceKind;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.v1.Acl;
import io.heddle.v1.GroupResource;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Named sets of ports or addresses, for rules. */
public final class Groups implements ResourceKind<GroupResource> {
  @Override
  public Phase phase() {
    return Phase.GROUPS;
  }

  @Override
  public String name(GroupResource wanted) {
    return wanted.getName();
  }

  @Override
  public Stream<GroupResource> all(GroupResource selection, Rows rows) {
    return rows.all(PortGroup.class).stream()
        .filter(group -> !group.id(Mark.GROUP).isEmpty())
        .map(group -> describe(group, rows));
  }

  @Override
  public Optional<GroupResource> find(GroupResource wanted, Rows rows) {
    return row(rows, wanted.getName()).map(group -> describe(group, rows));
  }

  private static GroupResource describe(Stored<PortGroup> group, Rows rows) {
    return GroupResource.newBuilder()
        .setName(group.id(Mark.GROUP))
        .addAllAddresses(AddressLists.read(group, rows))
        .addAllSharedWith(Consent.sharedWith(group.row()))
        .addAllPorts(members(group, rows).map(Port::name).sorted().toList())
        .build();
  }

  /** The names of a port's groups. */
  public static Stream<String> of(LogicalSwitchPort port, Rows rows) {
    return port.getPortGroupsList().stream()
        .flatMap(uuid -> rows.snapshot().get(PortGroup.class, UUID.fromString(uuid)).stream())
        .flatMap(group -> Fields.given(Mark.GROUP.in(group)).stream());
  }

  /** Leaves out the ports of other clients. */
  static Stream<Port> members(Stored<PortGroup> group, Rows rows) {
    return rows.where(LogicalSwitchPort.class, "port_groups", group.uuid()).stream()
        .filter(port -> !port.id(Mark.PORT).isEmpty())
        .map(Port::new);
  }

  /** No index has the marks of groups, so this looks the row up by its possible names. */
  static Optional<Stored<PortGroup>> row(Rows rows, String name) {
    return Mark.GROUP.groupNames(name).stream()
        .flatMap(own -> rows.where(PortGroup.class, "name", own).stream())
        .filter(group -> !name.isEmpty() && group.id(Mark.GROUP).equals(name))
        .findFirst();
  }

  /** Returns the group of a network, or a group of the user, as it should be. */
  public static PortGroup.Builder rowFor(Stored<PortGroup> old, Mark mark, String name, Rows rows) {
    var names = mark.groupNames(name);
    var row = old.row().toBuilder().putExternalIds(mark.key(), name);
    if (names.contains(row.getName())) {
      return row;
    }
    boolean collides =
        rows.where(PortGroup.class, "name", names.get(0)).stream()
            .anyMatch(other -> !other.id(mark).isEmpty());
    return row.setName(names.get(collides ? 1 : 0));
  }

  /** The routers of the group's ports. */
  static List<String> routers(Stream<Port> ports, Rows rows) {
    return ports
        .map(Port::network)
        .distinct()
        .map(name -> Network.scope(rows, name))
        .distinct()
        .toList();
  }

  @Override
  public List<? extends Stored<?>> mainRows(GroupResource wanted, Rows rows) {
    var own = row(rows, wanted.getName());
    return own.isPresent() ? List.of(own.get()) : AddressLists.sets(rows).get(wanted.getName());
  }

  @Override
  public Stream<GroupResource> remains(GroupResource selection, Rows rows) {
    return Stream.concat(
            rows.withKey(PortGroup.class, Mark.GROUP.key()).stream()
                .map(group -> group.id(Mark.GROUP)),
            AddressLists.sets(rows).keySet().stream())
        .distinct()
        .map(name -> GroupResource.newBuilder().setName(name).build());
  }

  @Override
  public CommandFailure absent(GroupResource wanted, Rows rows) {
    return rows.absent(PortGroup.class, Mark.GROUP, wanted.getName());
  }

  @Override
  public CommandFailure taken(GroupResource wanted) {
    return Rows.taken("group", wanted.getName());
  }

  @Override
  public void write(GroupResource wanted, Draft draft) {
    var rows = draft.rows();
    var name = wanted.getName();
    var old = Stored.first(row(rows, name).stream().toList(), PortGroup.getDefaultInstance());
    if (!old.exists()) {
      Mark.GROUP.checkName(name);
      if (name.equals(Rules.ANY)) {
        throw CommandFailure.invalid("in rules, \"any\" means all addresses; choose another name");
      }
      rows.checkUnused(LogicalSwitch.class, name);
      Party.checkUnused(rows, name);
    }
    var row = rowFor(old, Mark.GROUP, name, rows);
    Consent.write(wanted.getSharedWithList(), row::putExternalIds, row::removeExternalIds, draft);
    boolean list = AddressLists.write(wanted.getAddressesList(), old, row, draft);
    var uuid = draft.save(old, row);
    var present = members(old, rows).toList();
    var ports =
        wanted.getPortsCount() == 0 && !draft.rights().exact()
            ? present
            : Fields.nonEmpty("ports", wanted.getPortsList()).stream()
                .distinct()
                .map(port -> Port.read(rows, port))
                .toList();
    if (list && !ports.isEmpty()) {
      throw CommandFailure.invalid("a group has ports or addresses, not both");
    }
    // Rules match the addresses of a group, which other ports may have behind another router.
    var routers = routers(ports.stream(), rows);
    if (routers.size() > 1) {
      throw CommandFailure.refused(
          "the ports are behind different routers: " + String.join(", ", routers));
    }
    var names = ports.stream().map(Port::name).collect(Collectors.toSet());
    for (var port : present) {
      if (!names.contains(port.name())) {
        var others =
            port.stored().row().getPortGroupsList().stream().filter(one -> !one.equals(uuid));
        draft.saveShared(
            port.stored(),
            port.stored().row().toBuilder().clearPortGroups().addAllPortGroups(others.toList()));
      }
    }
    var joining = new ArrayList<String>();
    for (var port : ports) {
      if (!port.stored().row().getPortGroupsList().contains(uuid)) {
        joining.add(port.name());
        draft.saveShared(port.stored(), port.stored().row().toBuilder().addPortGroups(uuid));
      }
    }
    Consent.checkMembers(name, joining, draft);
    if (draft.rights().exact()) {
      draft.whole().implyTargets(rows.where(Acl.class, "port_groups", uuid));
    }
    if (draft.changed() || draft.rights().follows()) {
      Rules.follow(draft, name, rows.where(Acl.class, "port_groups", uuid));
    }
  }

  @Override
  public void delete(GroupResource wanted, Draft draft) {
    var rows = draft.rows();
    for (var group : row(rows, wanted.getName()).stream().toList()) {
      LostAcls.checkGroup(draft, "group " + wanted.getName(), group.uuid());
      var acls = new ArrayList<>(rows.where(Acl.class, "port_groups", group.uuid()));
      // The store detaches the ACLs of other clients that have further parents.
      acls.removeIf(
          acl ->
              acl.id(Mark.RULE).isEmpty()
                  && acl.row().getSwitchesCount() + acl.row().getPortGroupsCount() > 1);
      Rules.deleteWithTarget(draft, acls);
      draft.delete(group);
    }
    AddressLists.sets(rows).get(wanted.getName()).forEach(draft::delete);
    Rules.refuseNaming(draft, Mark.GROUP, wanted.getName());
  }
}
