package io.heddle.northbound.migration.follower;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.Uuids;
import io.heddle.northbound.ovsdb.client.DatabaseRow;
import io.heddle.northbound.ovsdb.client.DatabaseRows;
import io.heddle.northbound.ovsdb.client.DatabaseRows.Changed;
import io.heddle.northbound.ovsdb.client.TableChoice;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The rows of OVN's two databases that a migration needs. Not thread-safe. */
public final class OvnNetwork {
  public static final String NORTHBOUND = "OVN_Northbound";
  public static final String SOUTHBOUND = "OVN_Southbound";

  static final String CHASSIS = "Chassis";
  static final String CHASSIS_PRIVATE = "Chassis_Private";
  static final String ENCAP = "Encap";
  static final String DATAPATH = "Datapath_Binding";
  static final String PORT = "Port_Binding";
  static final String MAC_BINDING = "MAC_Binding";
  static final String SERVICE_MONITOR = "Service_Monitor";
  static final String BFD = "BFD";
  static final String IGMP_GROUP = "IGMP_Group";
  static final String LOGICAL_FLOW = "Logical_Flow";

  /** The beginning of the name of a port's instance on its gateway. */
  static final String REDIRECT = "cr-";

  static final String GENEVE = "geneve";

  private static final Map<String, TableChoice> SOUTHBOUND_TABLES =
      Map.of(
          CHASSIS, TableChoice.ALL.by("name"),
          CHASSIS_PRIVATE, TableChoice.of("name", "chassis", "nb_cfg").by("name"),
          ENCAP, TableChoice.ALL,
          DATAPATH, TableChoice.of("tunnel_key", "nb_uuid", "external_ids"),
          PORT,
              TableChoice.of(
                      "logical_port",
                      "type",
                      "options",
                      "datapath",
                      "tunnel_key",
                      "parent_port",
                      "virtual_parent",
                      "chassis",
                      "additional_chassis",
                      "requested_chassis",
                      "encap",
                      "up")
                  .by("logical_port"),
          MAC_BINDING, TableChoice.of("logical_port", "ip", "mac").by("logical_port", "ip"),
          SERVICE_MONITOR, TableChoice.of("logical_port", "ip", "port", "protocol", "status"),
          BFD, TableChoice.of("logical_port", "dst_ip", "status"),
          IGMP_GROUP, TableChoice.of("address", "datapath", "chassis", "ports"),
          LOGICAL_FLOW,
              TableChoice.of("actions")
                  .where(
                      """
                      [["actions", "==", "ct_snat_in_czone;"], ["actions", "==", "ct_dnat_in_czone;"]]
                      """));

  /** All northbound tables. */
  public static final DatabaseRows.Choice NORTHBOUND_ROWS =
      table -> Optional.of(table.endsWith("_Port") ? TableChoice.ALL.by("name") : TableChoice.ALL);

  public static final DatabaseRows.Choice SOUTHBOUND_ROWS =
      table -> Optional.ofNullable(SOUTHBOUND_TABLES.get(table));

  /** For files, in which the many logical flows cannot be left out by a condition. */
  public static final DatabaseRows.Choice SOUTHBOUND_WITHOUT_FLOWS =
      table -> SOUTHBOUND_ROWS.apply(table).filter(choice -> !table.equals(LOGICAL_FLOW));

  private final DatabaseRows northbound;
  private final DatabaseRows southbound;

  /** The Datapath_Binding of each switch and router. */
  private final Map<UUID, DatabaseRow> datapaths = new HashMap<>();

  public OvnNetwork(DatabaseRows northbound, DatabaseRows southbound) {
    this.northbound = northbound;
    this.southbound = southbound;
    southbound.rows(DATAPATH).forEach(this::add);
  }

  /** Returns the network without keys and hosts. */
  public static OvnNetwork withoutSouthbound(DatabaseRows northbound) {
    return new OvnNetwork(northbound, DatabaseRows.none());
  }

  public DatabaseRows northbound() {
    return northbound;
  }

  public DatabaseRows southbound() {
    return southbound;
  }

  public Collection<DatabaseRow> chassis() {
    return southbound.rows(CHASSIS);
  }

  /** Takes note of a change of the southbound rows. */
  void follow(Changed change) {
    if (change.table().equals(DATAPATH)) {
      change.before().ifPresent(row -> owner(row).ifPresent(uuid -> datapaths.remove(uuid, row)));
      change.after().ifPresent(this::add);
    }
  }

  private void add(DatabaseRow datapath) {
    owner(datapath).ifPresent(uuid -> datapaths.put(uuid, datapath));
  }

  /** Returns the switch or router of a Datapath_Binding. Only OVN 25.09 and later have a column. */
  static Optional<UUID> owner(DatabaseRow datapath) {
    return datapath
        .reference("nb_uuid")
        .or(() -> Uuids.parse(datapath.entry("external_ids", "logical-switch")))
        .or(() -> Uuids.parse(datapath.entry("external_ids", "logical-router")));
  }

  /** Returns the Datapath_Binding of a switch or router. */
  Optional<DatabaseRow> datapath(UUID owner) {
    return Optional.ofNullable(datapaths.get(owner));
  }

  Optional<DatabaseRow> binding(String port) {
    return southbound.find(PORT, port);
  }

  Optional<String> chassisName(UUID chassis) {
    return southbound.row(CHASSIS, chassis).map(row -> row.text("name"));
  }

  /** Returns the Geneve endpoints of a chassis; the first is the one for ports that name none. */
  public List<DatabaseRow> geneve(DatabaseRow chassis) {
    return encaps(chassis)
        .filter(encap -> encap.text("type").equals(GENEVE))
        .sorted(
            Comparator.comparing(
                    (DatabaseRow e) -> !e.entry("options", "is_default").equals("true"))
                .thenComparing(encap -> encap.text("ip")))
        .toList();
  }

  Stream<DatabaseRow> encaps(DatabaseRow chassis) {
    return chassis.sortedReferences("encaps").stream()
        .flatMap(e -> southbound.row(ENCAP, e).stream());
  }

  /** Returns whether a chassis belongs to another availability zone. */
  public static boolean isOfOtherZone(DatabaseRow chassis) {
    return chassis.entry("other_config", RemoteChassis.KEY).equalsIgnoreCase("true");
  }
}
