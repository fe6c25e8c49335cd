package io.heddle.model.bgp;

import io.heddle.v1.LogicalSwitch;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The settings by which a switch joins a VXLAN fabric. The keys of {@code other_config} are those
 * of ovn-nb(5), except that OVN leaves route targets to FRR.
 *
 * @param targets the route targets of its routes, sent and received; empty if they follow from the
 *     VNI
 * @param announcesMacs whether the MAC addresses of its VMs are announced
 * @param announcesIps whether their IP addresses are
 * @param prefersLearnedMacs whether MAC addresses that the switch has learned go before routes
 * @param prefersBindings whether the MAC bindings of routers go before routes
 */
public record EvpnSwitch(
    int vni,
    List<Long> targets,
    boolean announcesMacs,
    boolean announcesIps,
    boolean prefersLearnedMacs,
    boolean prefersBindings) {
  public static final String VNI = "dynamic-routing-vni";

  /** Route targets of one switch. */
  public static final int MOST_TARGETS = 16;

  private static final String REDISTRIBUTE = "dynamic-routing-redistribute";
  private static final String TARGETS = "evpn-route-targets";
  private static final int LAST_VNI = 0xff_ffff;

  /** Empty if the switch has no VNI, or if that or its route targets are invalid. */
  public static Optional<EvpnSwitch> of(LogicalSwitch row) {
    if (!row.containsOtherConfig(VNI) || fault(row).isPresent()) {
      return Optional.empty();
    }
    var announced = words(row, REDISTRIBUTE);
    return Optional.of(
        new EvpnSwitch(
            Integer.parseInt(row.getOtherConfigOrThrow(VNI)),
            words(row, TARGETS).stream().flatMap(t -> EvpnCommunities.target(t).stream()).toList(),
            announced.contains("fdb"),
            announced.contains("ip"),
            isTrue(row, "dynamic-routing-fdb-prefer-local"),
            isTrue(row, "dynamic-routing-arp-prefer-local")));
  }

  /** Why a switch with a VNI cannot join, worded for operators. */
  public static Optional<String> fault(LogicalSwitch row) {
    var vni = row.getOtherConfigOrDefault(VNI, "");
    if (!vni.matches("[0-9]{1,8}") || Integer.parseInt(vni) > LAST_VNI) {
      return Optional.of("other_config:" + VNI + " is invalid; set a number up to " + LAST_VNI);
    }
    var targets = words(row, TARGETS);
    boolean valid =
        targets.size() <= MOST_TARGETS
            && targets.stream().allMatch(target -> EvpnCommunities.target(target).isPresent());
    return valid
        ? Optional.empty()
        : Optional.of(
            "other_config:%s is invalid; list at most %d such as 65000:100, separated by commas"
                .formatted(TARGETS, MOST_TARGETS));
  }

  /** What is wrong with settings that the switch can do without. */
  public static Optional<String> flaw(LogicalSwitch row) {
    return Set.of("fdb", "ip").containsAll(words(row, REDISTRIBUTE))
        ? Optional.empty()
        : Optional.of("other_config:" + REDISTRIBUTE + " has unknown words; set fdb, ip or fdb,ip");
  }

  /** Whether it announces no machines, so that its VNI is for routers (type 5). */
  public boolean isRouted() {
    return !announcesMacs && !announcesIps;
  }

  /** The route targets of the switch's routes, if Heddle has this AS number. */
  public List<Long> targets(long as) {
    return targets.isEmpty() ? List.of(EvpnCommunities.target(as, vni)) : targets;
  }

  private static List<String> words(LogicalSwitch row, String key) {
    return words(row.getOtherConfigOrDefault(key, ""));
  }

  /** The elements of a list with commas. */
  static List<String> words(String text) {
    return Stream.of(text.split(",", -1))
        .map(String::strip)
        .filter(word -> !word.isEmpty())
        .toList();
  }

  private static boolean isTrue(LogicalSwitch row, String key) {
    return row.getOtherConfigOrDefault(key, "").equalsIgnoreCase("true");
  }
}
