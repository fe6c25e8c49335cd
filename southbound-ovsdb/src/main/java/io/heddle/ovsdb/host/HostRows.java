package io.heddle.ovsdb.host;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.heddle.ovsdb.wire.RowValues;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/** The rows of a host's Open_vSwitch database, with the columns that Heddle uses. */
public final class HostRows {
  /** Monitored columns by table. */
  public static final Map<String, Set<String>> COLUMNS =
      ImmutableMap.<String, Set<String>>builder()
          .put(
              "Open_vSwitch",
              Set.of(
                  "external_ids",
                  "other_config",
                  "datapath_types",
                  "iface_types",
                  "ovs_version",
                  "manager_options",
                  "next_cfg",
                  "cur_cfg",
                  "datapaths"))
          .put(
              "Bridge",
              Set.of(
                  "name",
                  "ports",
                  "controller",
                  "protocols",
                  "fail_mode",
                  "datapath_type",
                  "datapath_id",
                  "other_config",
                  "external_ids"))
          .put(
              "Port",
              Set.of(
                  "name", "interfaces", "external_ids", "tag", "vlan_mode", "other_config", "qos"))
          .put(
              "Interface",
              Set.of(
                  "name",
                  "type",
                  "options",
                  "external_ids",
                  "ofport",
                  "ofport_request",
                  "bfd",
                  "bfd_status",
                  "error",
                  "mac",
                  "mtu_request",
                  "mtu",
                  "status",
                  "admin_state",
                  "link_speed"))
          .put(
              "Controller",
              Set.of(
                  "target",
                  "inactivity_probe",
                  "max_backoff",
                  "controller_rate_limit",
                  "controller_burst_limit",
                  "controller_queue_size",
                  "type",
                  "external_ids"))
          .put("Manager", Set.of("target", "inactivity_probe", "max_backoff", "external_ids"))
          .put(
              "Datapath",
              Set.of("capabilities", "ct_zones", "ct_zone_default_limit", "external_ids"))
          .put("CT_Zone", Set.of("limit", "timeout_policy", "external_ids"))
          .put("QoS", Set.of("queues", "other_config", "external_ids"))
          .put("Queue", Set.of("other_config", "external_ids"))
          .put(PrefixTables.TABLE, Set.of("prefixes", "external_ids"))
          .put(SampleExport.SETS, Set.of("id", "bridge", "ipfix"))
          .put(SampleExport.EXPORTERS, Set.of("targets", "other_config"))
          .buildOrThrow();

  /** The part of {@link #COLUMNS} with the host's name, settings and managers. */
  public static final Map<String, Set<String>> IDENTITY =
      Map.copyOf(Maps.filterKeys(COLUMNS, Set.of("Open_vSwitch", "Manager")::contains));

  private HostRows() {}

  /**
   * The database's root row.
   *
   * @param datapaths UUIDs of Datapath rows by datapath type; empty if the version of Open vSwitch
   *     lacks that table
   * @param requested next_cfg, which clients raise with their changes
   * @param applied cur_cfg, the newest such number whose changes ovs-vswitchd has applied
   */
  public record OpenVSwitch(
      UUID uuid,
      Map<String, String> externalIds,
      Map<String, String> otherConfig,
      Set<String> datapathTypes,
      Set<String> interfaceTypes,
      String version,
      Set<UUID> managers,
      Optional<Map<String, String>> datapaths,
      long requested,
      long applied) {
    static OpenVSwitch of(UUID uuid, RowValues row) {
      return new OpenVSwitch(
          uuid,
          row.map("external_ids"),
          row.map("other_config"),
          row.texts("datapath_types"),
          row.texts("iface_types"),
          shownVersion(row),
          row.references("manager_options"),
          row.columns().containsKey("datapaths")
              ? Optional.of(row.map("datapaths"))
              : Optional.empty(),
          row.number("next_cfg").orElse(0),
          row.number("cur_cfg").orElse(0));
    }

    /** The row without the numbers that every transaction raises. */
    OpenVSwitch settings() {
      return new OpenVSwitch(
          uuid,
          externalIds,
          otherConfig,
          datapathTypes,
          interfaceTypes,
          version,
          managers,
          datapaths,
          0,
          0);
    }
  }

  private static String shownVersion(RowValues row) {
    var version = row.text("ovs_version");
    return version.matches("[\\w.+~-]{1,40}") ? version : "";
  }

  /**
   * A bridge.
   *
   * @param failMode "secure", "standalone" or empty if not set
   * @param datapathId 16 hexadecimal digits; empty until Open vSwitch runs the bridge
   */
  public record Bridge(
      UUID uuid,
      String name,
      Set<UUID> ports,
      Set<UUID> controllers,
      Set<String> protocols,
      String failMode,
      String datapathType,
      Optional<String> datapathId,
      Map<String, String> otherConfig,
      Map<String, String> externalIds) {
    static Bridge of(UUID uuid, RowValues row) {
      return new Bridge(
          uuid,
          row.text("name"),
          row.references("ports"),
          row.references("controller"),
          row.texts("protocols"),
          row.text("fail_mode"),
          row.text("datapath_type"),
          row.optionalText("datapath_id").filter(id -> id.matches("[0-9a-fA-F]{16}")),
          row.map("other_config"),
          row.map("external_ids"));
    }

    /** The row without its ports. */
    Bridge settings() {
      return new Bridge(
          uuid,
          name,
          Set.of(),
          controllers,
          protocols,
          failMode,
          datapathType,
          datapathId,
          otherConfig,
          externalIds);
    }
  }

  /**
   * A port of a bridge.
   *
   * @param tag the VLAN of an access port
   * @param outerTag the type of this tag, if the port adds it to frames that have one already
   * @param shaping the row of table QoS that applies to what the port sends
   */
  public record Port(
      UUID uuid,
      String name,
      Set<UUID> interfaces,
      Map<String, String> externalIds,
      OptionalInt tag,
      Optional<String> outerTag,
      Optional<UUID> shaping) {
    static Port of(UUID uuid, RowValues row) {
      return new Port(
          uuid,
          row.text("name"),
          row.references("interfaces"),
          row.map("external_ids"),
          number(row, "tag"),
          row.optionalText("vlan_mode")
              .filter("dot1q-tunnel"::equals)
              .map(mode -> row.map("other_config").getOrDefault("qinq-ethtype", "802.1ad")),
          row.references("qos").stream().findFirst());
    }
  }

  /**
   * An interface.
   *
   * @param ofport OpenFlow port number; empty if it has none, for example because Open vSwitch
   *     failed to create the interface
   * @param error why Open vSwitch failed to create the interface, or empty
   * @param mac the MAC address that Open vSwitch should set, or empty
   * @param isDown whether the interface is administratively down
   * @param speed bits per second, as the network card reports it
   * @param egress the interface by which the packets of a tunnel leave the host, or empty
   */
  public record Interface(
      UUID uuid,
      String name,
      String type,
      Map<String, String> options,
      Map<String, String> externalIds,
      OptionalInt ofport,
      OptionalInt ofportRequest,
      Map<String, String> bfd,
      Map<String, String> bfdStatus,
      String error,
      String mac,
      OptionalInt mtuRequest,
      boolean isDown,
      OptionalLong speed,
      OptionalInt mtu,
      String egress) {
    /** OFPP_MAX of OpenFlow 1.3, reduced to Open vSwitch's 16-bit port numbers. */
    private static final int LAST_OFPORT = 0xfeff;

    static Interface of(UUID uuid, RowValues row) {
      return new Interface(
          uuid,
          row.text("name"),
          row.text("type"),
          row.map("options"),
          row.map("external_ids"),
          ofport(row, "ofport"),
          ofport(row, "ofport_request"),
          row.map("bfd"),
          row.map("bfd_status"),
          row.text("error"),
          row.text("mac"),
          number(row, "mtu_request"),
          row.text("admin_state").equals("down"),
          row.number("link_speed"),
          number(row, "mtu"),
          row.map("status").getOrDefault("tunnel_egress_iface", ""));
    }

    /** The name of the logical port that the interface claims, or empty. */
    String logicalPort() {
      return externalIds.getOrDefault("iface-id", "");
    }

    private static OptionalInt ofport(RowValues row, String column) {
      return row.number(column).stream()
          .filter(n -> n > 0 && n <= LAST_OFPORT)
          .mapToInt(n -> (int) n)
          .findFirst();
    }
  }

  public record Controller(
      UUID uuid,
      String target,
      OptionalInt inactivityProbe,
      OptionalInt maxBackoff,
      OptionalInt rateLimit,
      OptionalInt burstLimit,
      OptionalInt queueSize,
      String type,
      Map<String, String> externalIds) {
    static Controller of(UUID uuid, RowValues row) {
      return new Controller(
          uuid,
          row.text("target"),
          number(row, "inactivity_probe"),
          number(row, "max_backoff"),
          number(row, "controller_rate_limit"),
          number(row, "controller_burst_limit"),
          number(row, "controller_queue_size"),
          row.text("type"),
          row.map("external_ids"));
    }
  }

  public record ManagerRow(
      UUID uuid,
      String target,
      OptionalInt inactivityProbe,
      OptionalInt maxBackoff,
      Map<String, String> externalIds) {
    static ManagerRow of(UUID uuid, RowValues row) {
      return new ManagerRow(
          uuid,
          row.text("target"),
          number(row, "inactivity_probe"),
          number(row, "max_backoff"),
          row.map("external_ids"));
    }
  }

  /**
   * What Open vSwitch reports about one datapath type, once it runs a bridge of that type.
   *
   * @param zones UUIDs of CT_Zone rows by connection tracking zone
   * @param limitsZones whether these rows have the column limit
   * @param hasDefaultLimit whether the operator has set a limit for all other zones
   */
  public record Datapath(
      UUID uuid,
      Map<String, String> capabilities,
      Map<String, String> zones,
      boolean limitsZones,
      boolean hasDefaultLimit,
      Map<String, String> externalIds) {
    static Datapath of(UUID uuid, RowValues row) {
      return new Datapath(
          uuid,
          row.map("capabilities"),
          row.map("ct_zones"),
          row.columns().containsKey("ct_zone_default_limit"),
          row.number("ct_zone_default_limit").isPresent(),
          row.map("external_ids"));
    }
  }

  /** A row of table CT_Zone. */
  public record Zone(
      UUID uuid, OptionalLong limit, boolean hasTimeouts, Map<String, String> externalIds) {
    static Zone of(UUID uuid, RowValues row) {
      return new Zone(
          uuid,
          row.number("limit"),
          !row.references("timeout_policy").isEmpty(),
          row.map("external_ids"));
    }
  }

  /**
   * A row of table QoS.
   *
   * @param queues UUIDs of Queue rows by queue ID
   */
  public record Shaping(
      UUID uuid,
      Map<String, String> queues,
      Map<String, String> otherConfig,
      Map<String, String> externalIds) {
    static Shaping of(UUID uuid, RowValues row) {
      return new Shaping(uuid, row.map("queues"), row.map("other_config"), row.map("external_ids"));
    }
  }

  /** A queue of one or more {@link Shaping} rows. */
  public record Queue(UUID uuid, Map<String, String> otherConfig, Map<String, String> externalIds) {
    static Queue of(UUID uuid, RowValues row) {
      return new Queue(uuid, row.map("other_config"), row.map("external_ids"));
    }
  }

  private static OptionalInt number(RowValues row, String column) {
    return row.number(column).stream()
        .filter(n -> n >= 0 && n <= Integer.MAX_VALUE)
        .mapToInt(n -> (int) n)
        .findFirst();
  }
}
