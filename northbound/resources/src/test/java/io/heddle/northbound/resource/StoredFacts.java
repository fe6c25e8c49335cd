package io.heddle.northbound.resource;

import com.google.errorprone.annotations.FormatMethod;
import com.google.protobuf.Message;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.Address;
import io.heddle.model.schema.SelectedRows;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.Dns;
import io.heddle.v1.Guard;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.Qos;
import io.heddle.v1.StaticRoute;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/** Reads from stored rows what a {@link RandomFile} promises besides access. */
record StoredFacts(Snapshot rows, Set<String> facts) {
  static Set<String> of(Snapshot rows) {
    var stored = new StoredFacts(rows, new TreeSet<>());
    rows.values(LogicalSwitchPort.class)
        .filter(port -> !port.getName().startsWith("their"))
        .forEach(stored::add);
    rows.values(LogicalSwitch.class).forEach(stored::add);
    rows.values(LogicalRouter.class)
        .filter(router -> router.containsOptions("mac_binding_age_threshold"))
        .forEach(router -> stored.add("router %s ages its neighbours", router.getName()));
    rows.values(Nat.class)
        .filter(nat -> nat.getLogicalIp().matches("10\\.\\d\\.1\\.15\\d"))
        .forEach(nat -> stored.add("the outside reaches %s", nat.getLogicalIp()));
    rows.values(Qos.class)
        .forEach(
            limit ->
                stored.add(
                    "%s has the %s rate %d",
                    stored.named(limit.getMatch().split("\"", -1)[1]),
                    limit.getDirection().equals("from-lport")
                            && limit.getMatch().startsWith("inport")
                        ? "egress"
                        : "ingress",
                    limit.getBandwidthOrThrow("rate")));
    rows.values(StaticRoute.class)
        .filter(route -> route.getIpPrefix().startsWith("172."))
        .forEach(
            route ->
                stored.add(
                    "router %s sends %s to %s",
                    stored.get(LogicalRouter.class, route.getLogicalRouter()).getName(),
                    route.getIpPrefix(),
                    stored.holder(route.getNexthop())));
    rows.values(Acl.class)
        .filter(Acl::getLog)
        .forEach(acl -> stored.add("rule %s logs", acl.getName()));
    rows.values(Guard.class)
        .forEach(
            guard ->
                stored.add(
                    "guard %s keeps %s of %s from %s",
                    guard.getName(),
                    guard.getMatch(),
                    guard.getFrom(),
                    stored.named(guard.getTo().replace("port:", ""))));
    rows.values(AddressSet.class)
        .filter(set -> set.getName().startsWith("reserved_"))
        .forEach(set -> stored.add("%s is reserved", set.getAddresses(0)));
    return stored.facts;
  }

  private void add(LogicalSwitchPort port) {
    if (port.hasTag()) {
      add(
          "%s is in VLAN %d",
          get(LogicalSwitch.class, port.getLogicalSwitch()).getName(), port.getTag());
    }
    if (port.hasDhcpv4Options()) {
      add("%s has DHCP", named(port.getName()));
    }
    SelectedRows.addresses(port)
        .filter(Address::isIpv4)
        .skip(1)
        .forEach(address -> add("%s also has %s", named(port.getName()), address));
    VirtualPort.parents(port).stream()
        .flatMap(parent -> VirtualPort.parent(port, parent, rows).stream())
        .forEach(
            parent ->
                add("%s shares %s", named(parent.name()), VirtualPort.address(port).orElseThrow()));
  }

  private void add(LogicalSwitch network) {
    network.getOtherConfigMap().entrySet().stream()
        .filter(option -> option.getKey().startsWith("mcast_"))
        .forEach(
            option ->
                add("switch %s has %s=%s", network.getName(), option.getKey(), option.getValue()));
    network.getDnsRecordsList().stream()
        .flatMap(uuid -> get(Dns.class, uuid).getRecordsMap().entrySet().stream())
        .filter(entry -> !entry.getKey().endsWith(".arpa"))
        .forEach(
            entry ->
                add(
                    "%s resolves %s to %s",
                    network.getName(), entry.getKey(), holder(entry.getValue().split(" ", -1)[0])));
  }

  @FormatMethod
  private void add(String format, Object... values) {
    facts.add(String.format(format, values));
  }

  private <T extends Message> T get(Class<T> type, String uuid) {
    return rows.get(type, UUID.fromString(uuid)).orElseThrow();
  }

  private String named(String row) {
    return rows.byName(LogicalSwitchPort.class, row)
        .orElseThrow()
        .getExternalIdsOrThrow("heddle-port");
  }

  /** The port with an address, or else the address. */
  private String holder(String address) {
    return rows.values(LogicalSwitchPort.class)
        .filter(
            port ->
                !port.getName().startsWith("their")
                    && SelectedRows.addresses(port).anyMatch(Addresses.parse(address)::equals))
        .findFirst()
        .map(port -> named(port.getName()))
        .orElse(address);
  }
}
