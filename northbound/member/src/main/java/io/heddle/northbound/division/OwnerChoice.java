package io.heddle.northbound.division;

import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.RareBranch;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.PortBinding;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Chooses the owners of hosts, as a pure function. Each host goes to the candidate with the least
 * load. Its present owner has a bonus, so a host moves only for a clear gain, and repeated choices
 * come to rest.
 *
 * <p>For a large host, only the load of other large ones counts. Otherwise a returning member would
 * get all gateways, and leave most sessions with the other members.
 */
final class OwnerChoice {
  /** Limit on the hosts that one division takes from members that still serve. */
  static final int MOVES = 100;

  /** The cost of a host's connections. Each port costs 1, and so does each router of a gateway. */
  private static final int HOST = 10;

  /** The bonus of the present owner, as a part of the mean load. */
  private static final double TOLERANCE = 0.1;

  /**
   * The bonus of the member that the hash names. New hosts begin there, and a few are not worth
   * moving.
   */
  private static final int HASHED = 10 * HOST;

  /**
   * @param owner the present owner, unless it is lost
   * @param hashed the member that would own a host of this name without a row
   * @param candidates the members that may own it; at least one
   */
  record Host(
      String name,
      int cost,
      Optional<String> owner,
      String hashed,
      NavigableSet<String> candidates) {
    boolean mayStay() {
      return owner.filter(candidates::contains).isPresent();
    }
  }

  /** The costs of each member's hosts: of all, and of those that exceed the tolerance. */
  private record Loads(int tolerance, Map<String, Integer> all, Map<String, Integer> large) {
    void add(String member, Host host, int sign) {
      all.merge(member, sign * host.cost(), Integer::sum);
      large.merge(member, host.cost() > tolerance ? sign * host.cost() : 0, Integer::sum);
    }

    Map<String, Integer> seenBy(Host host) {
      return host.cost() > tolerance ? large : all;
    }
  }

  /** Hosts without service come first. Small hosts come last, because they even out the rest. */
  private static final Comparator<Host> ORDER =
      Comparator.comparing(Host::mayStay)
          .thenComparingInt(host -> -host.cost())
          .thenComparing(Host::name);

  private OwnerChoice() {}

  static int cost(Row chassis, Snapshot network) {
    return HOST
        + network.index(PortBinding.class, "chassis", chassis.uuid().toString()).size()
        + network.index(GatewayChassis.class, "chassis_name", chassis.name()).size()
        + network.index(HaChassis.class, "chassis_name", chassis.name()).size();
  }

  /**
   * Returns the owner of each host, by its name.
   *
   * @param budget limit on the hosts that move, besides those of lost owners
   */
  static Map<String, String> of(List<Host> hosts, Set<String> members, int budget) {
    int tolerance =
        HOST + (int) (TOLERANCE * hosts.stream().mapToInt(Host::cost).sum() / members.size());
    var loads = new Loads(tolerance, new HashMap<>(), new HashMap<>());
    hosts.forEach(host -> host.owner().ifPresent(owner -> loads.add(owner, host, 1)));
    var owners = new TreeMap<String, String>();
    int moves = 0;
    for (var host : hosts.stream().sorted(ORDER).toList()) {
      host.owner().ifPresent(owner -> loads.add(owner, host, -1));
      var best = best(host, loads.seenBy(host), tolerance);
      var present = host.owner().orElse(best);
      var chosen = !best.equals(present) && moves++ < budget ? best : present;
      loads.add(chosen, host, 1);
      owners.put(host.name(), chosen);
    }
    if (moves > budget) {
      RareBranch.MOVE_POSTPONED.reach();
    }
    return owners;
  }

  private static String best(Host host, Map<String, Integer> loads, int tolerance) {
    return Collections.min(
        host.candidates(),
        Comparator.comparingInt(
            member ->
                loads.getOrDefault(member, 0)
                    - (host.owner().equals(Optional.of(member)) ? tolerance : 0)
                    - (host.hashed().equals(member) ? HASHED : 0)));
  }
}
