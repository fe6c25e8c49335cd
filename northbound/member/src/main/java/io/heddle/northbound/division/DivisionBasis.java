package io.heddle.northbound.division;

import com.google.common.collect.Maps;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.RareBranch;
import io.heddle.runtime.Threshold;
import io.heddle.v1.Division;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * All that the next {@link Division} depends on besides the rows.
 *
 * @param members the members that may own hosts; at least one
 * @param reports of the members that have reported lately
 * @param rush present while a {@link HostRush} lasts. Loads are then not evened out, and its hosts
 *     wait for their owners
 */
record DivisionBasis(
    Set<String> members,
    Map<String, ServingMembers.Report> reports,
    Optional<HostRush.Hosts> rush) {
  /** The weight of every member. */
  private static final int WHOLE = 100;

  /** Returns the next division, which is the present one unless a member or an owner changes. */
  Division next(Division present, Snapshot network) {
    boolean lost = !members.containsAll(present.getSharesMap().keySet());
    var shares = Maps.toMap(members, member -> WHOLE);
    var before = Ownership.divided("", 0, present);
    var hash = Ownership.divided("", 0, shares);
    var hosts =
        RemoteChassis.others(network).stream()
            .map(
                row -> {
                  var owner = before.owner(row.name()).filter(members::contains);
                  return new OwnerChoice.Host(
                      row.name(),
                      OwnerChoice.cost(row, network),
                      owner,
                      hash.owner(row.name()).orElseThrow(),
                      candidates(row, owner));
                })
            .toList();
    // Further moves would prolong a failover.
    var owners =
        OwnerChoice.of(hosts, members, lost ? 0 : Threshold.MOVED_HOSTS.of(OwnerChoice.MOVES));
    return shares.equals(present.getSharesMap())
            && hosts.stream()
                .allMatch(host -> host.owner().equals(Optional.of(owners.get(host.name()))))
        ? present
        : Division.newBuilder().putAllShares(shares).putAllOwners(owners).build();
  }

  private NavigableSet<String> candidates(Row chassis, Optional<String> owner) {
    if (owner.isEmpty()) {
      var connected = members(report -> report.isConnected(chassis));
      return connected.isEmpty() ? new TreeSet<>(members) : connected;
    }
    boolean cutOff = owner.map(reports::get).filter(report -> report.hasLost(chassis)).isPresent();
    if (rush.isPresent() && (!cutOff || rush.get().include(chassis))) {
      return new TreeSet<>(Set.of(owner.get()));
    }
    var able = members(report -> report.canTake(chassis));
    if (!cutOff || able.isEmpty()) {
      able.add(owner.get());
    } else {
      RareBranch.OWNER_CUT_OFF.reach();
    }
    return able;
  }

  private NavigableSet<String> members(Predicate<ServingMembers.Report> wanted) {
    var found = new TreeSet<>(members);
    found.removeIf(member -> !reports.containsKey(member) || !wanted.test(reports.get(member)));
    return found;
  }
}
