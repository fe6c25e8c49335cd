package io.heddle.model.gateway;

import io.heddle.model.net.WatchPort;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A BFD session by which a gateway watches another one over one provider network or VLAN. The owner
 * of the host numbers its sessions, and reports them in {@code Chassis.other_config}.
 *
 * @param number takes the place of a key in {@link WatchPort#linkSession}
 * @param peer chassis_key of the other gateway
 * @param heard whether the session has ever been up. Otherwise the two may not be in the same
 *     physical network at all, as when each host has an uplink bridge of its own
 */
public record GatewayLink(int number, int peer, Path path, boolean heard) {
  /** The beginning of the names of these sessions, as interfaces and in the chassis' row. */
  public static final String PREFIX = "heddle-link";

  private static final Pattern ENTRY =
      Pattern.compile(
          PREFIX + "(\\d{1,4}) peer=(\\d{1,4}) heard=(true|false) vlan=(\\d{1,4}) network=(.*)",
          Pattern.DOTALL);

  /**
   * A provider network, or one of its VLANs.
   *
   * @param vlan 0 for untagged frames
   */
  public record Path(String network, int vlan) {
    public static Path of(LogicalSwitchPort uplink) {
      return new Path(uplink.getOptionsOrDefault("network_name", ""), uplink.getTag());
    }
  }

  /** The reported sessions of a chassis, by number. */
  public static List<GatewayLink> of(Chassis chassis) {
    return chassis.getOtherConfigMap().entrySet().stream()
        .filter(entry -> entry.getKey().startsWith(PREFIX))
        .flatMap(entry -> parse(entry).stream())
        .sorted(Comparator.comparingInt(GatewayLink::number))
        .toList();
  }

  private static Optional<GatewayLink> parse(Map.Entry<String, String> entry) {
    var parts = ENTRY.matcher(entry.getKey() + " " + entry.getValue());
    return parts.matches() && Integer.parseInt(parts.group(1)) <= WatchPort.MOST_OVER_LINK
        ? Optional.of(
            new GatewayLink(
                Integer.parseInt(parts.group(1)),
                Integer.parseInt(parts.group(2)),
                new Path(parts.group(5), Integer.parseInt(parts.group(4))),
                Boolean.parseBoolean(parts.group(3))))
        : Optional.empty();
  }

  /** The name of its interface, and its key in {@code other_config}. */
  public String name() {
    return PREFIX + number;
  }

  /** Its value in {@code other_config}. */
  public String text() {
    return "peer=" + peer + " heard=" + heard + " vlan=" + path.vlan + " network=" + path.network;
  }
}
