package io.heddle.model.schema;

import com.google.protobuf.Message;
import io.heddle.model.net.AddressText;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Indexes whose values are computed from a row, so that no search reads all rows for a setting. */
public final class DerivedIndexes {
  /** The index of switch ports of type "router", by the UUID of their switch. */
  public static final String ROUTER_LINKS = "router links";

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

  private DerivedIndexes() {}

  static List<Index> of(Kind kind) {
    if (kind.type() == LogicalSwitchPort.class) {
      return List.of(
          RequestedChassis.index(kind),
          new Index(kind, ROUTER_LINKS, row -> linkedSwitch((LogicalSwitchPort) row)),
          having(kind, ROUTER_ZONES, row -> ((LogicalSwitchPort) row).getRouterZone() != 0));
    }
    if (kind.type() == LogicalSwitch.class) {
      return List.of(
          having(
              kind,
              OBSERVED,
              row ->
                  ((LogicalSwitch) row)
                      .getOtherConfigOrDefault(OBSERVED, "")
                      .equalsIgnoreCase("true")));
    }
    if (kind.type() == LogicalRouterPort.class) {
      return List.of(
          new Index(kind, ADDRESS, row -> addresses(((LogicalRouterPort) row).getNetworksList())),
          having(
              kind,
              TRANSIT,
              row -> ((LogicalRouterPort) row).containsOptions("requested-chassis")));
    }
    if (kind.type() == Nat.class) {
      return List.of(
          new Index(kind, ADDRESS, row -> addresses(List.of(((Nat) row).getExternalIp()))));
    }
    if (kind.type() == LoadBalancer.class) {
      return List.of(new Index(kind, ADDRESS, row -> vips((LoadBalancer) row)));
    }
    if (kind.type() == Chassis.class) {
      return List.of(
          by(
              kind,
              REMOTE,
              row -> ((Chassis) row).getOtherConfigOrDefault(REMOTE, "").toLowerCase(Locale.ROOT)),
          by(kind, DIALECT, row -> ((Chassis) row).getExternalIdsOrDefault(DIALECT, "")));
    }
    if (kind.type() == Encap.class) {
      return List.of(
          by(kind, TUNNEL_PORTS, row -> ((Encap) row).getOptionsOrDefault(TUNNEL_PORTS, "")),
          by(kind, CHECKSUMS, row -> ((Encap) row).getOptionsOrDefault(CHECKSUMS, "true")));
    }
    return kind.type() == LogicalRouter.class
        ? List.of(
            having(
                kind, ZONE_LIMITS, row -> ((LogicalRouter) row).containsOptions("ct-zone-limit")),
            by(
                kind,
                ROUTER_CHASSIS,
                row -> ((LogicalRouter) row).getOptionsOrDefault(ROUTER_CHASSIS, "")),
            new Index(kind, ADDRESS, row -> forcedSources((LogicalRouter) row)))
        : List.of();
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

  private static List<String> linkedSwitch(LogicalSwitchPort port) {
    return port.getType().equals("router") ? List.of(port.getLogicalSwitch()) : List.of();
  }

  /** Leaves out the rows with an empty value. */
  private static Index by(Kind kind, String name, Function<Message, String> value) {
    return new Index(
        kind, name, row -> Stream.of(value.apply(row)).filter(text -> !text.isEmpty()).toList());
  }

  private static Index having(Kind kind, String name, Predicate<Message> setting) {
    return new Index(kind, name, row -> setting.test(row) ? List.of("") : List.of());
  }
}
