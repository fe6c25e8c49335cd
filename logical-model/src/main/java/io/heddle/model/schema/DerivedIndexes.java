package io.heddle.model.schema;

import com.google.protobuf.Message;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.Encap;
import io.heddle.v1.HaChassisGroup;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.PortBinding;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Indexes whose values are computed from a row, so that no search reads all rows for a setting. */
public final class DerivedIndexes {
  /** The index of switch ports that have a type, by "SWITCH,TYPE". */
  public static final String TYPE_IN_SWITCH = "type in switch";

  /** The index of switch ports of type "router", by this option. */
  public static final String ROUTER_PORT = "router-port";

  /** The index of the ports of switches and routers, by "OWNER,TUNNEL_KEY". */
  public static final String PORT_KEY = "port key";

  /** The index of router ports and NAT rows by their MAC addresses, in canonical form. */
  public static final String MAC = "MAC address";

  /** The index of port bindings by "CHASSIS,PORT". */
  public static final String CLAIM = "claim";

  /** The index of ACLs that log their packets, by {@code acl_key}. */
  public static final String LOG_KEY = "log key";

  /** The index of switch ports that have a {@code router_zone}, all with the value "". */
  public static final String ROUTER_ZONES = "router zones";

  /** The index of routers that have {@code options:ct-zone-limit}, all with the value "". */
  public static final String ZONE_LIMITS = "zone limits";

  /** The index of routers by this option. */
  public static final String ROUTER_CHASSIS = "chassis";

  /**
   * The index of router ports that have {@code options:requested-chassis}, all with the value "".
   */
  public static final String TRANSIT = "transit";

  /** The switches whose option of this name is true, under the empty value. */
  public static final String OBSERVED = "observe";

  /** The index of chassis by this key of {@code other_config}, in lower case. */
  public static final String REMOTE = "is-remote";

  /** The index of chassis by this key of {@code external_ids}. */
  public static final String DIALECT = "tunnel-dialect";

  /** The index of tunnel endpoints by this option. */
  public static final String TUNNEL_PORTS = "tunnel_ports";

  /** The same; endpoints without the option have the value "true". */
  public static final String CHECKSUMS = "csum";

  /**
   * The index of router ports, NAT rows, load balancers and routers by their own addresses,
   * external addresses, VIPs and forced source addresses, in canonical form.
   */
  public static final String ADDRESS = "address";

  /** The value in {@link #ADDRESS} of load balancers with a variable in a VIP's address. */
  public static final String VARIABLE = "^";

  /**
   * The index of the rows of resources by "KEY=VALUE", for the {@link #MARK_KEYS} in their
   * external_ids.
   */
  static final String MARKS = "marks";

  static final List<String> MARK_KEYS =
      Stream.of("uplink", "router", "network", "port", "rule", "peer", "service")
          .map("heddle-"::concat)
          .toList();

  private DerivedIndexes() {}

  static List<Index> of(Kind kind) {
    var all = new ArrayList<Index>();
    if (kind.type() == LogicalSwitchPort.class) {
      all.add(RequestedChassis.index(kind));
    }
    new Declared<>(LogicalSwitchPort.class, kind, all)
        .marked(LogicalSwitchPort::getExternalIdsMap)
        .by(
            TYPE_IN_SWITCH,
            row -> row.getType().isEmpty() ? "" : row.getLogicalSwitch() + "," + row.getType())
        .by(
            ROUTER_PORT,
            row -> row.getType().equals("router") ? row.getOptionsOrDefault(ROUTER_PORT, "") : "")
        .by(PORT_KEY, row -> portKey(row.getLogicalSwitch(), row.getTunnelKey()))
        .having(ROUTER_ZONES, row -> row.getRouterZone() != 0);
    new Declared<>(LogicalSwitch.class, kind, all)
        .marked(LogicalSwitch::getExternalIdsMap)
        .having(
            OBSERVED, row -> row.getOtherConfigOrDefault(OBSERVED, "").equalsIgnoreCase("true"));
    new Declared<>(LogicalRouterPort.class, kind, all)
        .marked(LogicalRouterPort::getExternalIdsMap)
        .byEach(ADDRESS, row -> addresses(row.getNetworksList()))
        .by(PORT_KEY, row -> portKey(row.getLogicalRouter(), row.getTunnelKey()))
        .by(MAC, row -> AddressText.mac(row.getMac()).map(Address::toString).orElse(""))
        .having(TRANSIT, row -> row.containsOptions("requested-chassis"));
    new Declared<>(LogicalRouter.class, kind, all)
        .marked(LogicalRouter::getExternalIdsMap)
        .having(ZONE_LIMITS, row -> row.containsOptions("ct-zone-limit"))
        .by(ROUTER_CHASSIS, row -> row.getOptionsOrDefault(ROUTER_CHASSIS, ""))
        .byEach(ADDRESS, DerivedIndexes::forcedSources);
    new Declared<>(Nat.class, kind, all)
        .marked(Nat::getExternalIdsMap)
        .byEach(ADDRESS, row -> addresses(List.of(row.getExternalIp())))
        .by(MAC, row -> AddressText.mac(row.getExternalMac()).map(Address::toString).orElse(""));
    new Declared<>(LoadBalancer.class, kind, all)
        .marked(LoadBalancer::getExternalIdsMap)
        .byEach(ADDRESS, DerivedIndexes::vips);
    new Declared<>(Acl.class, kind, all)
        .marked(Acl::getExternalIdsMap)
        .by(LOG_KEY, row -> row.getLog() ? "" + row.getAclKey() : "");
    new Declared<>(PortBinding.class, kind, all)
        .by(CLAIM, row -> row.getChassis() + "," + row.getLogicalPort());
    new Declared<>(Chassis.class, kind, all)
        .by(REMOTE, row -> row.getOtherConfigOrDefault(REMOTE, "").toLowerCase(Locale.ROOT))
        .by(DIALECT, row -> row.getExternalIdsOrDefault(DIALECT, ""));
    new Declared<>(Encap.class, kind, all)
        .by(TUNNEL_PORTS, row -> row.getOptionsOrDefault(TUNNEL_PORTS, ""))
        .by(CHECKSUMS, row -> row.getOptionsOrDefault(CHECKSUMS, "true"));
    new Declared<>(LoadBalancerGroup.class, kind, all).marked(LoadBalancerGroup::getExternalIdsMap);
    new Declared<>(PortGroup.class, kind, all).marked(PortGroup::getExternalIdsMap);
    new Declared<>(DhcpOptions.class, kind, all).marked(DhcpOptions::getExternalIdsMap);
    new Declared<>(HaChassisGroup.class, kind, all).marked(HaChassisGroup::getExternalIdsMap);
    return all;
  }

  private static List<String> marks(Map<String, String> ids) {
    return ids.isEmpty()
        ? List.of()
        : MARK_KEYS.stream().filter(ids::containsKey).map(key -> key + "=" + ids.get(key)).toList();
  }

  private static String portKey(String owner, int key) {
    return key == 0 ? "" : owner + "," + key;
  }

  private static List<String> vips(LoadBalancer row) {
    return row.getVipsMap().keySet().stream()
        .map(AddressText::withoutPort)
        .flatMap(
            vip ->
                vip.contains(VARIABLE) ? Stream.of(VARIABLE) : AddressText.canonical(vip).stream())
        .distinct()
        .toList();
  }

  private static List<String> forcedSources(LogicalRouter row) {
    return addresses(
        Stream.of("lb_force_snat_ip", "dnat_force_snat_ip")
            .filter(row::containsOptions)
            .flatMap(option -> Stream.of(row.getOptionsOrThrow(option).split("[\\s,]+", -1)))
            .toList());
  }

  /** Leaves out prefix lengths, and texts that are no address. */
  private static List<String> addresses(List<String> networks) {
    return networks.stream()
        .flatMap(network -> AddressText.canonical(network.split("/", -1)[0]).stream())
        .distinct()
        .toList();
  }

  /** Adds indexes to a list if the kind has this type. */
  private record Declared<T extends Message>(Class<T> type, Kind kind, List<Index> all) {
    Declared<T> byEach(String name, Function<T, List<String>> values) {
      if (kind.type() == type) {
        all.add(new Index(kind, name, row -> values.apply(type.cast(row))));
      }
      return this;
    }

    /** Leaves out the rows with an empty value. */
    Declared<T> by(String name, Function<T, String> value) {
      return byEach(name, value.andThen(text -> text.isEmpty() ? List.of() : List.of(text)));
    }

    Declared<T> marked(Function<T, Map<String, String>> ids) {
      return byEach(MARKS, ids.andThen(DerivedIndexes::marks));
    }

    Declared<T> having(String name, Predicate<T> setting) {
      return byEach(name, row -> setting.test(row) ? List.of("") : List.of());
    }
  }
}
