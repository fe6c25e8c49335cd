package io.heddle.northbound.migration;

import static io.heddle.northbound.migration.CaveatConditions.isOn;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.model.ovn.DeliberateDifference;
import io.heddle.model.relation.Atom;
import io.heddle.northbound.migration.follower.OvnNetwork;
import io.heddle.northbound.ovsdb.client.DatabaseRow;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the rows of OVN's network whose values allow a {@link DeliberateDifference} to occur.
 * Whether it does also depends on the traffic. ovn-differences.txt has the text for each condition.
 */
final class LossConditions {
  private static final String SWITCH = "Logical_Switch";
  private static final String PORT = "Logical_Switch_Port";
  private static final String ROUTER = "Logical_Router";
  private static final String ROUTER_PORT = "Logical_Router_Port";
  private static final String GROUP = "Port_Group";
  private static final String LOCALNET = "localnet";
  private static final String RESIDENT = "reside-on-redirect-chassis";

  private static final Pattern NEGATED_SET = Pattern.compile("!= *\\$([\\w.]+)");

  private final OvnNetwork network;

  /** The switch of each switch port. */
  private final Map<UUID, UUID> switches = new HashMap<>();

  /** The ACLs of each switch, with those of its ports' groups. */
  private final SetMultimap<UUID, DatabaseRow> acls = HashMultimap.create();

  /** The switches with a localnet port. */
  private final Set<UUID> providers = new HashSet<>();

  /** The switch that each router port leads to, by the port's name. */
  private final Map<String, UUID> attached = new HashMap<>();

  /** The names of the router ports that are only on gateways. */
  private final Set<String> onGateways = new HashSet<>();

  LossConditions(OvnNetwork network) {
    this.network = network;
    rows(SWITCH).forEach(this::addSwitch);
    rows(GROUP).forEach(this::addGroup);
    rows(ROUTER)
        .flatMap(
            router -> routerPorts(router).filter(port -> isCentral(router) || hasGateways(port)))
        .forEach(port -> onGateways.add(port.text("name")));
  }

  private void addSwitch(DatabaseRow row) {
    acls.putAll(row.uuid(), referenced(row, "acls", "ACL").toList());
    for (var port : ports(row).toList()) {
      switches.put(port.uuid(), row.uuid());
      if (is(port, LOCALNET)) {
        providers.add(row.uuid());
      } else if (is(port, "router")) {
        attached.put(port.entry("options", "router-port"), row.uuid());
      }
    }
  }

  private void addGroup(DatabaseRow row) {
    var own = referenced(row, "acls", "ACL").toList();
    row.references("ports").stream()
        .filter(switches::containsKey)
        .map(switches::get)
        .distinct()
        .forEach(in -> acls.putAll(in, own));
  }

  /** Returns the rows that a loss concerns. */
  Stream<DatabaseRow> concerned(DeliberateDifference loss) {
    return switch (loss.rows()) {
      case DeliberateDifference.NOT_IN_ROWS -> Stream.of();
      case "NEGATED_EMPTY_SETS" -> negatingEmptySets();
      case "DISTRIBUTED_SERVICES" ->
          rows(ROUTER).filter(row -> !isCentral(row) && hasUncertainServices(row));
      case "TRANSLATED_WITHOUT_GATEWAY" ->
          rows(ROUTER)
              .filter(row -> gatewayPorts(row) == 0 && vlanPorts(row).findAny().isPresent())
              .filter(row -> hasAny(row, "nat") || balancesAlone(row));
      case "ROUTED_VLANS" -> rows(ROUTER).flatMap(this::vlanPorts);
      case "NAT_BESIDE_ROUTED_VLANS" ->
          rows(ROUTER).filter(row -> hasAny(row, "nat") && vlanPorts(row).findAny().isPresent());
      case "ADDED_IPV6_ROUTES" -> rows(ROUTER).filter(this::addsIpv6Routes);
      case "RESIDENT_PORTS" ->
          rows(ROUTER_PORT)
              .filter(
                  row -> isOn(row, "options", RESIDENT) && !onGateways.contains(row.text("name")));
      case "SEVERAL_GATEWAY_PORTS" ->
          rows(ROUTER)
              .filter(row -> (hasAny(row, "nat") || balances(row)) && gatewayPorts(row) > 1);
      case "SEVERAL_RELAYS" -> adjacentRelays();
      case "TAGGED_REJECTS" -> switchesWith("vlan-passthru").filter(row -> has(row, "reject"));
      case "TAGGED_FILTERS" ->
          switchesWith("vlan-passthru")
              .filter(
                  row ->
                      acls.containsKey(row.uuid())
                          || ports(row).anyMatch(port -> hasAny(port, "port_security")));
      case "IPV6_ON_KERNELS" ->
          hasKernels()
              ? rows(ROUTER_PORT)
                  .filter(row -> texts(row, "networks").anyMatch(text -> text.contains(":")))
              : Stream.of();
      case "MIRRORED_PARENTS" ->
          rows(PORT)
              .filter(row -> hasAny(row, "parent_name"))
              .map(row -> row.text("parent_name"))
              .distinct()
              .flatMap(name -> network.northbound().find(PORT, name).stream())
              .filter(row -> hasAny(row, "mirror_rules"));
      case "LEARNING" -> rows(PORT).filter(CaveatConditions::learns);
      case "MOVING_IN_PROVIDER_NETWORKS" ->
          providers()
              .flatMap(this::ports)
              .filter(port -> port.entry("options", "requested-chassis").contains(","));
      case "SEVERAL_PROVIDER_NETWORKS" ->
          providers().filter(row -> ports(row).filter(port -> is(port, LOCALNET)).count() > 1);
      default -> throw new IllegalArgumentException("no condition for " + loss);
    };
  }

  private boolean has(DatabaseRow logicalSwitch, String action) {
    return acls.get(logicalSwitch.uuid()).stream()
        .anyMatch(acl -> acl.text("action").equals(action));
  }

  private Stream<DatabaseRow> negatingEmptySets() {
    var empty =
        rows("Address_Set")
            .filter(row -> !hasAny(row, "addresses"))
            .map(row -> row.text("name"))
            .collect(Collectors.toSet());
    return rows("ACL")
        .filter(acl -> !drops(acl))
        .filter(
            acl ->
                NEGATED_SET
                    .matcher(acl.text("match"))
                    .results()
                    .anyMatch(set -> empty.contains(set.group(1))));
  }

  /** The ports of a router in provider networks that OVN has on all hosts. */
  private Stream<DatabaseRow> vlanPorts(DatabaseRow router) {
    return routerPorts(router)
        .filter(port -> providers.contains(attached.get(port.text("name"))))
        .filter(
            port -> !onGateways.contains(port.text("name")) && !isOn(port, "options", RESIDENT));
  }

  /** The ports of multicast routers that share their switch or link with another one. */
  private Stream<DatabaseRow> adjacentRelays() {
    return rows(ROUTER)
        .filter(row -> isOn(row, "options", "mcast_relay"))
        .flatMap(this::routerPorts)
        .collect(Collectors.groupingBy(this::link))
        .values()
        .stream()
        .filter(ports -> ports.size() > 1)
        .flatMap(List::stream);
  }

  /** Returns the same text for all router ports in one switch, and for two peers. */
  private String link(DatabaseRow port) {
    var name = port.text("name");
    return attached.containsKey(name)
        ? attached.get(name).toString()
        : Collections.max(List.of(name, port.text("peer")));
  }

  private boolean addsIpv6Routes(DatabaseRow router) {
    return referenced(router, "nat", "NAT")
        .anyMatch(
            nat -> isOn(nat, "options", "add_route") && nat.text("external_ip").contains(":"));
  }

  private long gatewayPorts(DatabaseRow router) {
    return routerPorts(router).filter(port -> onGateways.contains(port.text("name"))).count();
  }

  private boolean balances(DatabaseRow row) {
    return hasAny(row, "load_balancer")
        || referenced(row, "load_balancer_group", "Load_Balancer_Group")
            .anyMatch(group -> hasAny(group, "load_balancer"));
  }

  private boolean hasUncertainServices(DatabaseRow router) {
    var ports = routerPorts(router).collect(Collectors.partitioningBy(LossConditions::hasGateways));
    return new UncertainServices(network, router, ports.get(true), ports.get(false)).exist();
  }

  /** Whether a router has load balancers that some of its clients do not get from their switch. */
  private boolean balancesAlone(DatabaseRow router) {
    Predicate<DatabaseRow> lacks =
        row ->
            Stream.of("load_balancer", "load_balancer_group")
                .anyMatch(column -> !row.references(column).containsAll(router.references(column)));
    return balances(router)
        && routerPorts(router)
            .anyMatch(
                port ->
                    hasAny(port, "peer")
                        || Optional.ofNullable(attached.get(port.text("name")))
                            .flatMap(to -> network.northbound().row(SWITCH, to))
                            .filter(lacks)
                            .isPresent());
  }

  private boolean hasKernels() {
    return network.chassis().isEmpty()
        || network.chassis().stream()
            .anyMatch(row -> !row.entry("other_config", "datapath-type").equals("netdev"));
  }

  private Stream<DatabaseRow> providers() {
    return rows(SWITCH).filter(row -> providers.contains(row.uuid()));
  }

  private Stream<DatabaseRow> switchesWith(String setting) {
    return rows(SWITCH).filter(row -> isOn(row, "other_config", setting));
  }

  private Stream<DatabaseRow> rows(String table) {
    return network.northbound().rows(table).stream();
  }

  private Stream<DatabaseRow> ports(DatabaseRow switchOrGroup) {
    return referenced(switchOrGroup, "ports", PORT);
  }

  private Stream<DatabaseRow> routerPorts(DatabaseRow router) {
    return referenced(router, "ports", ROUTER_PORT);
  }

  private Stream<DatabaseRow> referenced(DatabaseRow row, String column, String table) {
    return row.references(column).stream()
        .flatMap(uuid -> network.northbound().row(table, uuid).stream());
  }

  private static boolean drops(DatabaseRow acl) {
    return Set.of("drop", "reject").contains(acl.text("action"));
  }

  private static boolean is(DatabaseRow port, String type) {
    return port.text("type").equals(type);
  }

  private static boolean isCentral(DatabaseRow router) {
    return !router.entry("options", "chassis").isEmpty();
  }

  private static boolean hasGateways(DatabaseRow routerPort) {
    return hasAny(routerPort, "gateway_chassis", "ha_chassis_group");
  }

  private static boolean hasAny(DatabaseRow row, String... columns) {
    return Stream.of(columns).anyMatch(column -> CaveatConditions.isSet(row, column));
  }

  private static Stream<String> texts(DatabaseRow row, String column) {
    return row.get(column).keys().stream().map(atom -> ((Atom.Text) atom).value());
  }
}
