package io.heddle.model.host;

import io.heddle.model.net.BridgeMappings;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.model.schema.Uuids;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A switch port that leads to a physical network (ovn-nb(5)): of type "localnet" on all chassis
 * that are connected to this network, or of type "l2gateway" on one of them.
 *
 * @param network the network's name in {@link BridgeMappings}
 * @param tag the VLAN of the switch's frames in that network; empty for untagged frames
 * @param outerTag the type of the tag, "802.1q" or "802.1ad", if frames may have another tag behind
 *     it or the type is not the usual one
 * @param chassis name of the only chassis; empty for all
 */
public record ProviderPort(
    String name,
    String network,
    OptionalInt tag,
    Optional<String> outerTag,
    Optional<String> chassis,
    String mark) {
  public static final String LOCALNET = "localnet";
  public static final String L2GATEWAY = "l2gateway";
  private static final String USUAL_TAG = "802.1q";
  private static final Set<String> TYPES = Set.of(LOCALNET, L2GATEWAY);

  /** Keys with which OVN marks the patch ports of such ports in external_ids. */
  public static final Set<String> MARKS = Set.of(mark(LOCALNET), mark(L2GATEWAY));

  private static String mark(String type) {
    return "ovn-" + type + "-port";
  }

  public static boolean is(LogicalSwitchPort port) {
    return TYPES.contains(port.getType());
  }

  /** The ports that are enabled and name a network. */
  public static List<ProviderPort> all(RowSource rows) {
    return Stream.of(LOCALNET, L2GATEWAY)
        .flatMap(type -> rows.streamRows(LogicalSwitchPort.class, "type", type))
        .map(row -> row.as(LogicalSwitchPort.class))
        .filter(port -> !port.hasEnabled() || port.getEnabled())
        .map(port -> of(port, rows))
        .filter(port -> !port.network().isEmpty())
        .toList();
  }

  /**
   * Returns the type of the port's tag; empty if {@code options:ethtype} is invalid. Neutron uses
   * the spelling of older versions of OVN, with 802.11.
   */
  public static Optional<String> tagType(LogicalSwitchPort row) {
    var text = row.getOptionsOrDefault("ethtype", USUAL_TAG).toLowerCase(Locale.ROOT);
    return Optional.of(text.replace("802.11", "802.1"))
        .filter(Set.of(USUAL_TAG, "802.1ad")::contains);
  }

  private static Optional<String> outerTag(LogicalSwitchPort row, RowSource rows) {
    boolean nested =
        Uuids.parse(row.getLogicalSwitch())
            .flatMap(uuid -> rows.row(LogicalSwitch.class, uuid))
            .map(of -> of.as(LogicalSwitch.class).getOtherConfigOrDefault("vlan-passthru", ""))
            .filter("true"::equalsIgnoreCase)
            .isPresent();
    return Optional.of(tagType(row).orElse(USUAL_TAG))
        .filter(type -> row.hasTag() && (nested || !type.equals(USUAL_TAG)));
  }

  private static ProviderPort of(LogicalSwitchPort row, RowSource rows) {
    boolean everywhere = row.getType().equals(LOCALNET);
    return new ProviderPort(
        row.getName(),
        row.getOptionsOrDefault("network_name", ""),
        row.hasTag() ? OptionalInt.of(row.getTag()) : OptionalInt.empty(),
        outerTag(row, rows),
        everywhere
            ? Optional.empty()
            : Optional.of(row.getOptionsOrDefault("l2gateway-chassis", "")),
        mark(row.getType()));
  }

  /** Whether a chassis should have the port, if it is connected to the network. */
  public boolean isFor(Row of) {
    var row = of.as(Chassis.class);
    return chassis
        .filter(name -> !name.equals(row.getName()) && !name.equals(row.getHostname()))
        .isEmpty();
  }
}
