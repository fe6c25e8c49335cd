package io.heddle.model.ovn.southbound;

import io.heddle.model.ovn.southbound.SouthboundTable.Release;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.AtomType;
import io.heddle.model.relation.BaseType;
import io.heddle.model.relation.BaseType.Reference;
import io.heddle.model.relation.BaseType.Strength;
import io.heddle.model.relation.ColumnType;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.TableSchema;
import io.vavr.collection.TreeMap;
import io.vavr.collection.TreeSet;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The complete schema of OVN_Southbound (ovn-sb(5)). It includes tables that are always empty,
 * because some clients refuse a server that lacks one.
 */
final class SouthboundSchema {
  private static final BaseType STRING = BaseType.STRING;
  private static final BaseType INTEGER = BaseType.INTEGER;
  private static final BaseType BOOLEAN = BaseType.BOOLEAN;
  private static final BaseType UUID = BaseType.UUID;
  private static final ColumnType PAIRS = ColumnType.map(STRING, STRING);

  /** The schema for clients, that of OVN 26.03. */
  static final DatabaseSchema DATABASE = database("21.8.0", Release.OVN_26_03);

  /** The schema of OVN 23.03, for the replay of old log entries. */
  static final DatabaseSchema FORMER = database("20.27.0", Release.OVN_23_03);

  private SouthboundSchema() {}

  private static DatabaseSchema database(String version, Release release) {
    return new DatabaseSchema(
        "OVN_Southbound",
        version,
        TreeMap.ofAll(tables(release), TableSchema::name, table -> table));
  }

  private static Stream<TableSchema> tables(Release release) {
    return Stream.of(
            newer("ACL_ID").column("id", one(between(0, 32767))),
            newer("Advertised_MAC_Binding")
                .index("datapath", "logical_port", "ip", "mac")
                .column("datapath", one(strong("Datapath_Binding")))
                .column("external_ids", PAIRS)
                .column("ip", one(STRING))
                .column("logical_port", one(strong("Port_Binding")))
                .column("mac", one(STRING)),
            newer("Advertised_Route")
                .index("datapath", "logical_port", "ip_prefix", "tracked_port")
                .column("datapath", one(strong("Datapath_Binding")))
                .column("external_ids", PAIRS)
                .column("ip_prefix", one(STRING))
                .column("logical_port", one(strong("Port_Binding")))
                .column("tracked_port", optional(strong("Port_Binding"))),
            newer("ECMP_Nexthop")
                .index("nexthop", "port")
                .column("datapath", one(strong("Datapath_Binding")))
                .column("external_ids", PAIRS)
                .column("mac", one(STRING))
                .column("nexthop", one(STRING))
                .column("port", one(strong("Port_Binding"))),
            newer("Learned_Route")
                .index("datapath", "logical_port", "ip_prefix", "nexthop")
                .column("datapath", one(strong("Datapath_Binding")))
                .column("external_ids", PAIRS)
                .column("ip_prefix", one(STRING))
                .column("logical_port", one(strong("Port_Binding")))
                .column("nexthop", one(STRING)),
            root("Address_Set")
                .index("name")
                .column("addresses", any(STRING))
                .column("name", one(STRING)),
            root("BFD")
                .index("logical_port", "dst_ip", "src_port", "disc")
                .column("detect_mult", one(INTEGER))
                .column("disc", one(INTEGER))
                .column("dst_ip", one(STRING))
                .column("external_ids", PAIRS)
                .column("logical_port", one(STRING))
                .column("min_rx", one(INTEGER))
                .column("min_tx", one(INTEGER))
                .newer("chassis_name", one(STRING))
                .column("options", PAIRS)
                .column("src_port", one(between(49152, 65535)))
                .column("status", one(oneOf("down", "init", "up", "admin_down"))),
            root("Chassis")
                .index("name")
                .column("encaps", some(strong("Encap")))
                .column("external_ids", PAIRS)
                .column("hostname", one(STRING))
                .column("name", one(STRING))
                .column("nb_cfg", one(INTEGER))
                .column("other_config", PAIRS)
                .column("transport_zones", any(STRING))
                .column("vtep_logical_switches", any(STRING)),
            root("Chassis_Private")
                .index("name")
                .column("chassis", optional(weak("Chassis")))
                .column("external_ids", PAIRS)
                .column("name", one(STRING))
                .column("nb_cfg", one(INTEGER))
                .column("nb_cfg_timestamp", one(INTEGER)),
            root("Chassis_Template_Var")
                .index("chassis")
                .column("chassis", one(STRING))
                .column("variables", PAIRS),
            table("Connection")
                .index("target")
                .column("external_ids", PAIRS)
                .column("inactivity_probe", optional(INTEGER))
                .passing("is_connected", one(BOOLEAN))
                .column("max_backoff", optional(atLeast(1000)))
                .column("other_config", PAIRS)
                .column("read_only", one(BOOLEAN))
                .column("role", one(STRING))
                .passing("status", PAIRS)
                .column("target", one(STRING)),
            root("Controller_Event")
                .column("chassis", optional(weak("Chassis")))
                .column("event_info", PAIRS)
                .column("event_type", one(oneOf("empty_lb_backends")))
                .column("seq_num", one(INTEGER)),
            root("DHCP_Options")
                .column("code", one(between(0, 254)))
                .column("name", one(STRING))
                .column(
                    "type",
                    one(
                        oneOf(
                            "bool",
                            "uint8",
                            "uint16",
                            "uint32",
                            "ipv4",
                            "static_routes",
                            "str",
                            "host_id",
                            "domains"))),
            root("DHCPv6_Options")
                .column("code", one(between(0, 254)))
                .column("name", one(STRING))
                .column(
                    "type",
                    one(oneOf("ipv6", "str", "mac", "domain")),
                    one(oneOf("ipv6", "str", "mac"))),
            root("DNS")
                .column("datapaths", some(strong("Datapath_Binding")))
                .column("external_ids", PAIRS)
                .newer("options", PAIRS)
                .column("records", PAIRS),
            root("Datapath_Binding")
                .index("tunnel_key")
                .column("external_ids", PAIRS)
                .column("load_balancers", any(UUID))
                .newer("nb_uuid", optional(UUID))
                .column("tunnel_key", one(between(1, 16777215)))
                .newer("type", optional(oneOf("logical-switch", "logical-router"))),
            table("Encap")
                .index("type", "ip")
                .column("chassis_name", one(STRING))
                .column("ip", one(STRING))
                .column("options", PAIRS)
                .column(
                    "type", one(oneOf("geneve", "vxlan")), one(oneOf("geneve", "stt", "vxlan"))),
            root("FDB")
                .index("mac", "dp_key")
                .column("dp_key", one(between(1, 16777215)))
                .column("mac", one(STRING))
                .column("port_key", one(between(1, 16777215)))
                .newer("timestamp", one(INTEGER)),
            table("Gateway_Chassis")
                .index("name")
                .column("chassis", optional(weak("Chassis")))
                .column("external_ids", PAIRS)
                .column("name", one(STRING))
                .column("options", PAIRS)
                .column("priority", one(between(0, 32767))),
            table("HA_Chassis")
                .column("chassis", optional(weak("Chassis")))
                .column("external_ids", PAIRS)
                .column("priority", one(between(0, 32767))),
            root("HA_Chassis_Group")
                .index("name")
                .column("external_ids", PAIRS)
                .column("ha_chassis", any(strong("HA_Chassis")))
                .column("name", one(STRING))
                .column("ref_chassis", any(weak("Chassis"))),
            root("IGMP_Group")
                .index("address", "datapath", "chassis")
                .column("address", one(STRING))
                .column("chassis", optional(weak("Chassis")))
                .newer("chassis_name", one(STRING))
                .column("datapath", optional(weak("Datapath_Binding")))
                .column("ports", any(weak("Port_Binding")))
                .newer("protocol", one(STRING)),
            root("IP_Multicast")
                .index("datapath")
                .column("datapath", one(weak("Datapath_Binding")))
                .column("enabled", optional(BOOLEAN))
                .column("eth_src", one(STRING))
                .column("idle_timeout", optional(INTEGER))
                .column("ip4_src", one(STRING))
                .column("ip6_src", one(STRING))
                .column("querier", optional(BOOLEAN))
                .column("query_interval", optional(INTEGER))
                .column("query_max_resp", optional(INTEGER))
                .column("seq_no", one(INTEGER))
                .column("table_size", optional(INTEGER)),
            root("Load_Balancer")
                .column("datapath_group", optional(strong("Logical_DP_Group")))
                .column("datapaths", any(strong("Datapath_Binding")))
                .column("external_ids", PAIRS)
                .newer("lr_datapath_group", optional(strong("Logical_DP_Group")))
                .newer("ls_datapath_group", optional(strong("Logical_DP_Group")))
                .column("name", one(STRING))
                .column("options", PAIRS)
                .column("protocol", optional(oneOf("tcp", "udp", "sctp")))
                .column("vips", PAIRS),
            table("Logical_DP_Group").column("datapaths", any(weak("Datapath_Binding"))),
            root("Logical_Flow")
                .column("actions", one(STRING))
                .column("controller_meter", optional(STRING))
                .column("external_ids", PAIRS)
                .newer("flow_desc", optional(STRING))
                .column("logical_datapath", optional(strong("Datapath_Binding")))
                .column("logical_dp_group", optional(strong("Logical_DP_Group")))
                .column("match", one(STRING))
                .column("pipeline", one(oneOf("ingress", "egress")))
                .column("priority", one(between(0, 65535)))
                .column("table_id", one(between(0, 33)), one(between(0, 32)))
                .column("tags", PAIRS),
            root("MAC_Binding")
                .index("logical_port", "ip")
                .column("datapath", one(strong("Datapath_Binding")))
                .column("ip", one(STRING))
                .column("logical_port", one(STRING))
                .column("mac", one(STRING))
                .column("timestamp", one(INTEGER)),
            root("Meter")
                .index("name")
                .column("bands", some(strong("Meter_Band")))
                .column("name", one(STRING))
                .column("unit", one(oneOf("kbps", "pktps"))),
            table("Meter_Band")
                .column("action", one(oneOf("drop")))
                .column("burst_size", one(between(0, 4294967295L)))
                .column("rate", one(between(1, 4294967295L))),
            root("Mirror")
                .index("name")
                .column("external_ids", PAIRS)
                .column(
                    "filter",
                    one(oneOf("from-lport", "to-lport", "both")),
                    one(oneOf("from-lport", "to-lport")))
                .column("index", one(INTEGER))
                .column("name", one(STRING))
                .column("sink", one(STRING))
                .column(
                    "type",
                    one(oneOf("gre", "erspan", "local", "lport")),
                    one(oneOf("gre", "erspan"))),
            root("Multicast_Group")
                .index("datapath", "tunnel_key")
                .index("datapath", "name")
                .column("datapath", one(strong("Datapath_Binding")))
                .column("name", one(STRING))
                .column("ports", any(weak("Port_Binding")))
                .column("tunnel_key", one(between(32768, 65535))),
            root("Port_Binding")
                .index("datapath", "tunnel_key")
                .index("logical_port")
                .column("additional_chassis", any(weak("Chassis")))
                .column("additional_encap", any(weak("Encap")))
                .column("chassis", optional(weak("Chassis")))
                .column("datapath", one(strong("Datapath_Binding")))
                .column("encap", optional(weak("Encap")))
                .column("external_ids", PAIRS)
                .column("gateway_chassis", any(strong("Gateway_Chassis")))
                .column("ha_chassis_group", optional(strong("HA_Chassis_Group")))
                .column("logical_port", one(STRING))
                .column("mac", any(STRING))
                .newer("mirror_port", optional(STRING))
                .column("mirror_rules", any(weak("Mirror")))
                .column("nat_addresses", any(STRING))
                .column("options", PAIRS)
                .column("parent_port", optional(STRING))
                .column("port_security", any(STRING))
                .column("requested_additional_chassis", any(weak("Chassis")))
                .column("requested_chassis", optional(weak("Chassis")))
                .column("tag", optional(between(1, 4095)))
                .column("tunnel_key", one(between(1, 32767)))
                .column("type", one(STRING))
                .column("up", optional(BOOLEAN))
                .column("virtual_parent", optional(STRING)),
            root("Port_Group")
                .index("name")
                .column("name", one(STRING))
                .column("ports", any(STRING)),
            root("RBAC_Permission")
                .column("authorization", any(STRING))
                .column("insert_delete", one(BOOLEAN))
                .column("table", one(STRING))
                .column("update", any(STRING)),
            root("RBAC_Role")
                .column("name", one(STRING))
                .column("permissions", ColumnType.map(STRING, weak("RBAC_Permission"))),
            root("SB_Global")
                .single()
                .column("connections", any(strong("Connection")))
                .column("external_ids", PAIRS)
                .column("ipsec", one(BOOLEAN))
                .column("nb_cfg", one(INTEGER))
                .column("options", PAIRS)
                .column("ssl", optional(strong("SSL"))),
            table("SSL")
                .single()
                .column("bootstrap_ca_cert", one(BOOLEAN))
                .column("ca_cert", one(STRING))
                .column("certificate", one(STRING))
                .column("external_ids", PAIRS)
                .column("private_key", one(STRING))
                .column("ssl_ciphers", one(STRING))
                .newer("ssl_ciphersuites", one(STRING))
                .column("ssl_protocols", one(STRING)),
            root("Service_Monitor")
                .index("logical_port", "ip", "port", "protocol")
                .column("external_ids", PAIRS)
                .newer("chassis_name", one(STRING))
                .newer("ic_learned", one(BOOLEAN))
                .column("ip", one(STRING))
                .column("logical_port", one(STRING))
                .newer("logical_input_port", one(STRING))
                .newer("mac", one(STRING))
                .column("options", PAIRS)
                .column("port", one(between(0, 65535)))
                .column(
                    "protocol",
                    optional(oneOf("tcp", "udp", "icmp")),
                    optional(oneOf("tcp", "udp")))
                .newer("remote", one(BOOLEAN))
                .column("src_ip", one(STRING))
                .column("src_mac", one(STRING))
                .column("status", optional(oneOf("online", "offline", "error")))
                .newer(
                    "type",
                    optional(oneOf("load-balancer", "network-function", "logical-switch-port"))),
            root("Static_MAC_Binding")
                .index("logical_port", "ip")
                .column("datapath", one(strong("Datapath_Binding")))
                .column("ip", one(STRING))
                .column("logical_port", one(STRING))
                .column("mac", one(STRING))
                .column("override_dynamic_mac", one(BOOLEAN)))
        .filter(table -> table.isKnown(release))
        .map(table -> table.schema(release));
  }

  /** A table whose rows are deleted with the last reference to them. */
  private static SouthboundTable table(String name) {
    return new SouthboundTable(name, false, Release.OVN_23_03);
  }

  private static SouthboundTable root(String name) {
    return new SouthboundTable(name, true, Release.OVN_23_03);
  }

  /** A table that OVN 26.03 has and OVN 23.03 lacks. */
  private static SouthboundTable newer(String name) {
    return new SouthboundTable(name, true, Release.OVN_26_03);
  }

  private static ColumnType one(BaseType key) {
    return ColumnType.scalar(key);
  }

  private static ColumnType optional(BaseType key) {
    return ColumnType.optional(key);
  }

  private static ColumnType any(BaseType key) {
    return ColumnType.set(key);
  }

  /** A set with at least one element. */
  private static ColumnType some(BaseType key) {
    return new ColumnType(key, Optional.empty(), 1, ColumnType.UNLIMITED);
  }

  private static BaseType atLeast(long least) {
    return between(least, Long.MAX_VALUE);
  }

  private static BaseType between(long least, long most) {
    return new BaseType.Integers(least, most);
  }

  private static BaseType oneOf(String... texts) {
    return new BaseType.OneOf(AtomType.STRING, TreeSet.ofAll(Stream.of(texts).map(Atom::of)));
  }

  private static BaseType strong(String table) {
    return new BaseType.Uuids(Optional.of(new Reference(table, Strength.STRONG)));
  }

  private static BaseType weak(String table) {
    return new BaseType.Uuids(Optional.of(new Reference(table, Strength.WEAK)));
  }
}
