package io.heddle.northbound.division;

import com.google.common.collect.Maps;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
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
 */
record DivisionBasis(Set<String> members, Map<String, ServingMembers.Report> reports) {
  /**
   * The weight of every member. Older releases raise the weight of a returning member to it in
   * steps.
   */
  private static final int WHOLE = 100;

  /** Returns the next division, which is the present one unless a member or an owner changes. */
  Division next(Division present, Snapshot network) {
    boolean lost = !members.containsAll(present.getSharesMap().keySet());
    var shares = Maps.toMap(members, member -> WHOLE);
    var before = Ownership.divided("", 0, present);
    if (FormatVersion.of(network) < FormatVersion.EXPLICIT_OWNERS) {
      // Older members know only the hash, so all hosts of a returning member move together.
      var whole = present.toBuilder().clearShares().putAllShares(shares).build();
      var kept = Maps.filterKeys(present.getSharesMap(), members::contains);
      var without = present.toBuilder().clearShares().putAllShares(kept).build();
      return kept.isEmpty() || !isEarly(without, whole, network) ? whole : without;
    }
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
    var owners = OwnerChoice.of(hosts, members, lost ? 0 : OwnerChoice.MOVES);
    return shares.equals(present.getSharesMap())
            && hosts.stream()
                .allMatch(host -> host.owner().equals(Optional.of(owners.get(host.name()))))
        ? present
        : Division.newBuilder().putAllShares(shares).putAllOwners(owners).build();
  }

  private NavigableSet<String> candidates(Row chassis, Optional<String> owner) {
    var connected = members(report -> report.isConnected(chassis));
    if (owner.isEmpty()) {
      return connected.isEmpty() ? new TreeSet<>(members) : connected;
    }
    boolean cutOff = owner.map(reports::get).filter(report -> report.hasLost(chassis)).isPresent();
    if (cutOff && connected.isEmpty()) {
      // The host is down, and may as well return to any member.
      return with(owner.get(), members(ServingMembers.Report::current));
    }
    var able = members(report -> report.canTake(chassis));
    return cutOff && !able.isEmpty() ? able : with(owner.get(), able);
  }

  private static NavigableSet<String> with(String owner, NavigableSet<String> others) {
    others.add(owner);
    return others;
  }

  private NavigableSet<String> members(Predicate<ServingMembers.Report> wanted) {
    var found = new TreeSet<>(members);
    found.removeIf(member -> !reports.containsKey(member) || !wanted.test(reports.get(member)));
    return found;
  }

  /** Whether a host would move to a member that lags, or lose the connection with its owner. */
  private boolean isEarly(Division from, Division to, Snapshot network) {
    var before = Ownership.divided("", 0, from);
    var after = Ownership.divided("", 0, to);
    var lagging = members(report -> !report.current());
    return lagging.stream().anyMatch(member -> from.getSharesOrDefault(member, 0) < WHOLE)
        || RemoteChassis.others(network).stream()
            .anyMatch(row -> isMissing(row, after) && !isMissing(row, before));
  }

  private boolean isMissing(Row chassis, Ownership owners) {
    return owners
        .owner(chassis.name())
        .map(reports::get)
        .filter(report -> !report.isConnected(chassis))
        .isPresent();
  }
}
