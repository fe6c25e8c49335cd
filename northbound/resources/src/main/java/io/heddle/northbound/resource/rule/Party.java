package io.heddle.northbound.resource.rule;

import io.heddle.model.net.Prefix;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A port, group or network that a rule names.
 *
 * @param selector its ports in a match
 * @param parent the UUID of the switch or port group that holds its ACLs
 * @param network empty for a group
 * @param router its {@link Network#scope}; empty for a group without ports
 * @param ends its addresses
 */
public record Party(
    Mark sort,
    String name,
    String selector,
    String parent,
    Optional<Network> network,
    String router,
    List<Rule.Peer> ends) {
  static Party read(Rows rows, String name) {
    return rows.cached(Party.class, name, () -> lookUp(rows, name));
  }

  /** Like {@link #read}, but refuses a list of addresses. */
  static Party withPorts(Rows rows, String name) {
    var party = read(rows, name);
    if (party.isList(rows)) {
      throw CommandFailure.refused(
          "group "
              + name
              + " has addresses and no ports, so it can only be the other end of a rule");
    }
    return party;
  }

  boolean isList(Rows rows) {
    return sort == Mark.GROUP && Groups.row(rows, name).filter(AddressLists::isList).isPresent();
  }

  /** Empty if there is none, or if other clients have deleted some of its rows. */
  static Optional<Party> find(Rows rows, String name) {
    try {
      return Optional.of(read(rows, name));
    } catch (CommandFailure absent) {
      return Optional.empty();
    }
  }

  static Mark sortOfTarget(Acl acl) {
    return Stream.of(Mark.PORT, Mark.GROUP)
        .filter(sort -> !sort.in(acl).isEmpty())
        .findFirst()
        .orElse(Mark.NETWORK);
  }

  /** The name of the target of a rule's ACL. */
  public static String target(Acl acl) {
    return sortOfTarget(acl).in(acl);
  }

  private static Party lookUp(Rows rows, String name) {
    if (!rows.where(LogicalSwitch.class, "name", name).isEmpty()) {
      var network = Network.read(rows, name);
      var selector = "@" + network.group(rows).row().getName();
      return in(
          rows,
          network,
          Mark.NETWORK,
          name,
          selector,
          network.gateways().stream().map(Gateway::subnet));
    }
    if (!rows.marked(LogicalSwitchPort.class, Mark.PORT, name).isEmpty()) {
      var port = Port.read(rows, name);
      var network = Network.read(rows, port.network());
      return in(
          rows,
          network,
          Mark.PORT,
          name,
          '"' + port.ifaceId() + '"',
          port.addresses().stream().map(Prefix::host));
    }
    var group =
        Groups.row(rows, name)
            .orElseThrow(
                () ->
                    CommandFailure.refused(
                        Reason.NOT_FOUND,
                        "there is no network or port "
                            + name
                            + ", and no such group; heddlectl resources shows their names"));
    var row = group.row().getName();
    var router = Groups.routers(Groups.members(group, rows), rows).stream().findFirst().orElse("");
    var ends = List.of(Rule.Peer.ofGroup(row, false), Rule.Peer.ofGroup(row, true));
    return new Party(
        Mark.GROUP,
        name,
        "@" + row,
        group.uuid(),
        Optional.empty(),
        router,
        AddressLists.ends(group, ends));
  }

  private static Party in(
      Rows rows, Network network, Mark sort, String name, String selector, Stream<Prefix> subnets) {
    var ends = subnets.map(Rule.Peer::of).toList();
    var scope = network.router().isEmpty() ? Network.scope(rows, network.name()) : network.router();
    return new Party(sort, name, selector, network.uuid(), Optional.of(network), scope, ends);
  }

  /** Whether its ports can have addresses of this IP version. */
  boolean speaks(boolean ipv6) {
    return network.map(own -> Gateway.ofVersion(own.gateways(), ipv6).isPresent()).orElse(true);
  }

  /** Whether the two may have ports in one network. */
  boolean mayShareLink(Party other) {
    return network.isEmpty() || other.network.isEmpty() || parent.equals(other.parent);
  }

  /** Makes it the target of an ACL. */
  Acl.Builder attach(Acl.Builder acl) {
    network.ifPresent(own -> acl.putExternalIds(Mark.NETWORK.key(), own.name()));
    return hold(acl).putExternalIds(sort.key(), name);
  }

  /** Makes its switch or port group the only parent of an ACL. */
  Acl.Builder hold(Acl.Builder acl) {
    acl.clearSwitches().clearPortGroups();
    return network.isPresent() ? acl.addSwitches(parent) : acl.addPortGroups(parent);
  }

  /** The ACLs of resources that have this target. */
  static List<Stored<Acl>> acls(Mark sort, String name, Rows rows) {
    var near =
        sort == Mark.GROUP
            ? Groups.row(rows, name).stream()
                .flatMap(group -> rows.where(Acl.class, "port_groups", group.uuid()).stream())
            : rows.marked(Acl.class, sort, name).stream();
    return near.filter(acl -> sortOfTarget(acl.row()) == sort && acl.id(sort).equals(name))
        .toList();
  }

  public static List<Port> ports(Mark sort, String name, Rows rows) {
    return sort == Mark.GROUP
        ? Groups.row(rows, name).stream().flatMap(group -> Groups.members(group, rows)).toList()
        : rows.marked(LogicalSwitchPort.class, sort, name).stream().map(Port::new).toList();
  }

  /** Refuses the name of a port or group, because rules could not tell them apart. */
  public static void checkUnused(Rows rows, String name) {
    if (!rows.marked(LogicalSwitchPort.class, Mark.PORT, name).isEmpty()) {
      throw CommandFailure.refused(
          Reason.EXISTS, "a port is called " + name + "; choose another name");
    }
    if (Groups.row(rows.unrecorded(), name).isPresent()) {
      throw CommandFailure.refused(
          Reason.EXISTS, "a group is called " + name + "; choose another name");
    }
  }
}
