package io.heddle.northbound.resource.rule;

import com.google.protobuf.Message;
import io.heddle.model.change.ChangeLimits;
import io.heddle.model.change.ForeignRows;
import io.heddle.model.gateway.RouterClaims;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.v1.Acl;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.PortGroup;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the rows that give access to an owner's ports without that owner's {@link Consent}. */
public final class AddedAccess {
  private final Rows rows;
  private final String owner;

  /** The owner's ports by the UUID of their router and their address. */
  private final Map<List<Object>, Port> byAddress = new HashMap<>();

  private AddedAccess(Rows rows, String owner) {
    this.rows = rows;
    this.owner = owner;
    for (var stored : rows.all(LogicalSwitchPort.class)) {
      if (stored.owner().equals(owner) && !stored.id(Mark.PORT).isEmpty()) {
        var port = new Port(stored);
        var gateway =
            rows.first(LogicalRouterPort.getDefaultInstance(), Mark.NETWORK, port.network());
        Stream.concat(port.addresses().stream(), port.virtualIps().stream())
            .forEach(own -> byAddress.put(List.of(gateway.row().getLogicalRouter(), own), port));
      }
    }
  }

  /** Names these rules, floating IPs, services and rows of other clients. */
  public static List<String> of(Rows rows, String owner) {
    var added = new AddedAccess(rows, owner);
    return Stream.of(
            added.others(Acl.class, added::opens),
            added.others(Nat.class, added::translates),
            added.others(LogicalSwitch.class, added::peers),
            added.others(LoadBalancer.class, added::balances))
        .flatMap(names -> names)
        .distinct()
        .sorted()
        .limit(ChangeLimits.FOREIGN_ROWS)
        .toList();
  }

  private <T extends Message> Stream<String> others(Class<T> type, Predicate<Stored<T>> adds) {
    return rows.all(type).stream()
        .filter(row -> !row.owner().equals(owner) && !Implied.has(row.row()) && adds.test(row))
        .map(row -> called(type, row));
  }

  private String called(Class<? extends Message> type, Stored<?> row) {
    if (row.row() instanceof LogicalSwitch) {
      return "peering of network " + row.id(Mark.NETWORK);
    } else if (!row.id(Mark.RULE).isEmpty()) {
      return "rule " + row.id(Mark.RULE);
    } else if (!row.id(Mark.SERVICE).isEmpty()) {
      return "service " + row.id(Mark.SERVICE);
    } else if (row.row() instanceof Nat nat && !row.id(Mark.PORT).isEmpty()) {
      return "floating IP " + nat.getExternalIp() + " of port " + row.id(Mark.PORT);
    }
    return ForeignRows.called(rows.snapshot().row(type, UUID.fromString(row.uuid())).orElseThrow());
  }

  private boolean opens(Stored<Acl> acl) {
    if (Rule.restricts(acl.row())) {
      return false;
    } else if (!acl.id(Mark.PORT).isEmpty()) {
      return lacksConsent(Party.ports(Mark.PORT, acl.id(Mark.PORT), rows).stream(), acl);
    }
    return parents(LogicalSwitch.class, acl.row().getSwitchesList())
            .anyMatch(parent -> lacksConsent(parent, acl))
        || parents(PortGroup.class, acl.row().getPortGroupsList())
            .anyMatch(group -> opensGroup(group, acl));
  }

  /** A port accepts the rules of its network's owner by joining the network. */
  private boolean opensGroup(Stored<PortGroup> group, Stored<Acl> acl) {
    if (!group.id(Mark.NETWORK).isEmpty()) {
      var blank = LogicalSwitch.getDefaultInstance();
      return lacksConsent(rows.first(blank, Mark.NETWORK, group.id(Mark.NETWORK)), acl);
    }
    return group.owner().equals(owner)
        ? lacksConsent(group, acl)
        : lacksConsent(Groups.members(group, rows), acl);
  }

  private <T extends Message> Stream<Stored<T>> parents(Class<T> type, List<String> uuids) {
    return uuids.stream()
        .map(
            uuid ->
                new Stored<>(uuid, rows.snapshot().get(type, UUID.fromString(uuid)).orElseThrow()));
  }

  private boolean peers(Stored<LogicalSwitch> network) {
    return network.words(Network.PEERS).stream()
        .anyMatch(
            peer ->
                lacksConsent(
                    rows.first(LogicalSwitch.getDefaultInstance(), Mark.NETWORK, peer), network));
  }

  private boolean translates(Stored<Nat> nat) {
    var row = nat.row();
    return !row.getType().equals("snat")
        && leadsTo(row.getRoutersList().stream(), List.of(row.getLogicalIp()), nat);
  }

  private boolean balances(Stored<LoadBalancer> service) {
    var routers = RouterClaims.routersOf(UUID.fromString(service.uuid()), rows.snapshot());
    return leadsTo(routers.map(UUID::toString), service.row().getVipsMap().values(), service);
  }

  private boolean leadsTo(Stream<String> routers, Collection<String> inside, Stored<?> row) {
    var addresses = Addresses.in(inside);
    return lacksConsent(
        routers
            .flatMap(router -> addresses.stream().map(own -> byAddress.get(List.of(router, own))))
            .filter(Objects::nonNull),
        row);
  }

  private boolean lacksConsent(Stream<Port> ports, Stored<?> row) {
    return ports.anyMatch(
        port ->
            lacksConsent(port.stored(), row) && !Consent.isGivenByNetwork(port, row.owner(), rows));
  }

  private boolean lacksConsent(Stored<?> own, Stored<?> row) {
    return own.owner().equals(owner) && !Consent.isGiven(own, row.owner());
  }
}
