package io.heddle.model.cluster;

import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.Division;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * Spreads the gateways of many routers evenly among the members. Such a chassis has flows for each
 * of its routers, so it can cost its owner as much as a hundred other hosts.
 */
public final class LargeGateways {
  /** The rows {@link GatewayChassis} and {@link HaChassis} that make a chassis a large gateway. */
  public static final int ROWS = 32;

  /** Limit on the gateways that are spread. The hash divides further ones evenly enough. */
  public static final int MOST = 64;

  private final Set<String> names = new TreeSet<>();

  /**
   * Finds the large gateways. One stays large while any row names it, so it does not move back and
   * forth.
   */
  public LargeGateways(Snapshot network) {
    if (FormatVersion.of(network) < FormatVersion.SPREAD_GATEWAYS) {
      return;
    }
    var known = Ownership.of(network, "", false).gateways();
    var found = new TreeSet<String>();
    for (var chassis : network.rows(Chassis.class).values()) {
      var name = chassis.name();
      if (rows(name, network) >= (known.containsKey(name) ? 1 : ROWS)) {
        found.add(name);
      }
    }
    found.stream()
        .sorted(Comparator.comparing(name -> !known.containsKey(name)))
        .limit(MOST)
        .forEach(names::add);
  }

  /**
   * Returns the division with owners for these gateways. A gateway leaves a member with a share
   * only for one that has at least two gateways fewer, or because it is no longer large.
   *
   * @param takes whether a member (first) may get a chassis (second) now
   */
  public Division spread(Division division, BiPredicate<String, String> takes) {
    var members = new TreeSet<>(division.getSharesMap().keySet());
    if (members.isEmpty()) {
      return division;
    }
    var hashed = Ownership.divided("", 0, division.toBuilder().clearGateways().build());
    var owners = new TreeMap<>(division.getGatewaysMap());
    owners.values().retainAll(members);
    owners
        .keySet()
        .removeIf(
            name -> !names.contains(name) && takes.test(hashed.owner(name).orElseThrow(), name));
    // Those of a lost member move anyway, so they go first and no other one has to.
    var order = names.stream().sorted(Comparator.comparing(owners::containsKey)).toList();
    order.forEach(name -> owners.computeIfAbsent(name, absent -> hashed.owner(name).orElseThrow()));
    for (var name : order) {
      members.stream()
          .filter(member -> load(owners, member) + 1 < load(owners, owners.get(name)))
          .filter(member -> takes.test(member, name))
          .min(Comparator.comparingInt(member -> load(owners, member)))
          .ifPresent(member -> owners.put(name, member));
    }
    return division.toBuilder().clearGateways().putAllGateways(owners).build();
  }

  /** Counts the rows that name a chassis as a gateway. */
  static int rows(String chassis, Snapshot network) {
    return network.index(GatewayChassis.class, "chassis_name", chassis).size()
        + network.index(HaChassis.class, "chassis_name", chassis).size();
  }

  private static int load(Map<String, String> owners, String member) {
    return Collections.frequency(owners.values(), member);
  }
}
