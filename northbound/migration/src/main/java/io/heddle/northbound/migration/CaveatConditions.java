package io.heddle.northbound.migration;

import static java.util.Map.entry;

import io.heddle.model.ovn.OvnCaveats;
import io.heddle.model.relation.Atom;
import io.heddle.northbound.migration.follower.OvnNetwork;
import io.heddle.northbound.ovsdb.client.DatabaseRow;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides by a row's values whether one of the {@link OvnCaveats} concerns it. Without a condition
 * here, a caveat concerns the rows that set its column, or its key to something else than "false".
 */
final class CaveatConditions {
  private static final String PORT = "Logical_Switch_Port";

  /**
   * Caveats that the compiler reports as problems where they apply, or another caveat or a loss
   * includes.
   */
  static final Set<String> COVERED =
      Set.of(
          "Address_Set addresses",
          "BFD min_rx",
          "BFD min_tx",
          "BFD status",
          "Gateway_Chassis priority",
          "HA_Chassis priority",
          "Load_Balancer protocol",
          "Logical_Router nat",
          "Logical_Router_Policy match",
          "Logical_Router_Port options:reside-on-redirect-chassis",
          "Logical_Router_Static_Route output_port",
          "Logical_Switch_Port mirror_rules",
          "Logical_Switch_Port port_security",
          "Logical_Switch_Port type:external",
          "Logical_Switch_Port type:virtual",
          "Mirror_Rule match",
          "NAT logical_port",
          "NB_Global options:default_acl_drop",
          "QoS match",
          "QoS priority");

  /**
   * Caveats about values that Heddle imports or accepts in addition, so that a move changes
   * nothing.
   */
  static final Set<String> UNCHANGED =
      Set.of(
          "Forwarding_Group vip",
          "Logical_Switch_Port tag",
          "Logical_Switch_Port up",
          "NB_Global options:acl_ct_translation",
          "NB_Global options:mac_prefix");

  static final Map<String, BiPredicate<CaveatConditions, DatabaseRow>> CONDITIONS =
      Map.ofEntries(
          entry(
              "ACL action",
              (all, row) -> Set.of("allow-related", "reject").contains(row.text("action"))),
          entry("ACL match", (all, row) -> all.namesGuest(row.text("match"))),
          entry(
              "ACL options",
              (all, row) -> all.userspace && isOn(row, "options", "persist-established")),
          entry("DNS options", (all, row) -> isOn(row, "options", "ovn-owned")),
          entry("Forwarding_Group child_port", CaveatConditions::hasDisabledChild),
          entry("Load_Balancer vips", (all, row) -> all.userspace && isSet(row, "vips")),
          entry(
              "Logical_Router options:chassis",
              (all, row) -> "".equals(row.map("options").get("chassis"))),
          entry("Logical_Router_Port enabled", (all, row) -> isDisabled(row)),
          entry(
              "Logical_Router_Static_Route options:origin",
              (all, row) -> all.routeTables && row.entry("options", "origin").equals("connected")),
          entry(
              "Logical_Switch other_config:broadcast-arps-to-all-routers",
              (all, row) -> isOff(row, "other_config", "broadcast-arps-to-all-routers")),
          entry("Logical_Switch other_config:fdb_age_threshold", CaveatConditions::learnsForEver),
          entry(
              "Logical_Switch_Port options:requested-chassis",
              (all, row) -> row.entry("options", "requested-chassis").contains(",")),
          entry(
              "Logical_Switch_Port type:localnet",
              (all, row) -> all.severalNetworks.contains(row.uuid())),
          entry("Meter bands", (all, row) -> row.references("bands").size() > 1),
          entry("Meter fair", (all, row) -> row.isTrue("fair") && all.limitsProtocols(row)),
          entry(
              "NAT gateway_port",
              (all, row) ->
                  isSet(row, "gateway_port") && all.ofGatewayRouters.contains(row.uuid())),
          entry("NAT type", (all, row) -> !row.text("type").equals("dnat_and_snat")),
          entry(
              "Port_Group ports",
              (all, row) ->
                  isSet(row, "acls") && all.ports(row).anyMatch(CaveatConditions::isGuest)));

  private final OvnNetwork network;
  private final boolean userspace;
  private final boolean routeTables;

  /** The quoted names of the ports whose frames enter by another port. */
  private final List<String> guests;

  /** The localnet ports of switches with more than one. */
  private final Set<UUID> severalNetworks;

  /** The NAT rules of routers with options:chassis. */
  private final Set<UUID> ofGatewayRouters;

  CaveatConditions(OvnNetwork network) {
    this.network = network;
    this.userspace =
        network.chassis().stream()
            .anyMatch(row -> row.entry("other_config", "datapath-type").equals("netdev"));
    this.routeTables =
        rows("Logical_Router_Port").anyMatch(row -> !row.entry("options", "route_table").isEmpty());
    this.guests =
        rows(PORT)
            .filter(CaveatConditions::isGuest)
            .map(row -> '"' + row.text("name") + '"')
            .toList();
    this.severalNetworks =
        rows("Logical_Switch")
            .map(
                row ->
                    ports(row)
                        .filter(port -> port.text("type").equals("localnet"))
                        .map(DatabaseRow::uuid)
                        .toList())
            .filter(ports -> ports.size() > 1)
            .flatMap(List::stream)
            .collect(Collectors.toSet());
    this.ofGatewayRouters =
        rows("Logical_Router")
            .filter(row -> !row.entry("options", "chassis").isEmpty())
            .flatMap(row -> row.references("nat").stream())
            .collect(Collectors.toSet());
  }

  /**
   * @param subject "TABLE COLUMN" or "TABLE COLUMN:KEY"
   */
  boolean apply(String subject, DatabaseRow row) {
    if (COVERED.contains(subject) || UNCHANGED.contains(subject)) {
      return false;
    } else if (CONDITIONS.containsKey(subject)) {
      return CONDITIONS.get(subject).test(this, row);
    }
    var words = subject.split("[ :]", 3);
    return words.length == 2
        ? isSet(row, words[1]) && !row.get(words[1]).containsKey(Atom.of(false))
        : row.get(words[1]).containsKey(Atom.of(words[2])) && !isOff(row, words[1], words[2]);
  }

  static boolean isSet(DatabaseRow row, String column) {
    return row.table()
        .column(column)
        .filter(c -> !c.type().initial().equals(row.get(column)))
        .isPresent();
  }

  private Stream<DatabaseRow> rows(String table) {
    return network.northbound().rows(table).stream();
  }

  /** The ports of a switch or a port group. */
  private Stream<DatabaseRow> ports(DatabaseRow row) {
    return row.references("ports").stream()
        .flatMap(uuid -> network.northbound().row(PORT, uuid).stream());
  }

  private boolean namesGuest(String match) {
    return guests.stream().anyMatch(match::contains);
  }

  private boolean hasDisabledChild(DatabaseRow group) {
    return rows(PORT)
        .anyMatch(
            port ->
                isDisabled(port)
                    && group.get("child_port").containsKey(Atom.of(port.text("name"))));
  }

  private boolean limitsProtocols(DatabaseRow meter) {
    return rows("Copp").anyMatch(row -> row.map("meters").containsValue(meter.text("name")));
  }

  private boolean learnsForEver(DatabaseRow logicalSwitch) {
    return logicalSwitch.entry("other_config", "fdb_age_threshold").isEmpty()
        && ports(logicalSwitch).anyMatch(CaveatConditions::learns);
  }

  /** OVN learns MAC addresses at ports with "unknown", and at localnet ports only on request. */
  static boolean learns(DatabaseRow port) {
    return port.get("addresses").containsKey(Atom.of("unknown"))
        && (port.text("type").isEmpty() || isOn(port, "options", "localnet_learn_fdb"));
  }

  private static boolean isGuest(DatabaseRow port) {
    return Set.of("virtual", "external").contains(port.text("type"));
  }

  private static boolean isDisabled(DatabaseRow row) {
    return row.get("enabled").containsKey(Atom.of(false));
  }

  static boolean isOn(DatabaseRow row, String column, String key) {
    return row.entry(column, key).equalsIgnoreCase("true");
  }

  private static boolean isOff(DatabaseRow row, String column, String key) {
    return row.entry(column, key).equalsIgnoreCase("false");
  }
}
