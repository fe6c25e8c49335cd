package io.heddle.feature.multicast;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiPredicate;

/**
 * The known memberships and when their ports last reported them, which rows do not contain. For one
 * thread at a time. Times are nanoseconds of one clock.
 */
final class Memberships {
  /** A membership of a port in this switch. */
  record Known(UUID logicalSwitch, long heard) {}

  /** The groups of a switch that have one IP version. */
  private record Table(UUID logicalSwitch, boolean ipv6) {
    static Table of(UUID logicalSwitch, String address) {
      return new Table(logicalSwitch, address.contains(":"));
    }
  }

  private final Map<Membership, Known> all = new HashMap<>();

  /** The number of members of each group, by table and address. */
  private final Map<Table, Map<String, Integer>> groups = new HashMap<>();

  boolean contains(Membership membership) {
    return all.containsKey(membership);
  }

  /** Adds a membership, or notes a new report of it. */
  void heard(Membership membership, UUID logicalSwitch, long now) {
    remove(membership);
    all.put(membership, new Known(logicalSwitch, now));
    if (!membership.address().equals(Groups.QUERIERS)) {
      groups
          .computeIfAbsent(Table.of(logicalSwitch, membership.address()), s -> new HashMap<>())
          .merge(membership.address(), 1, Integer::sum);
    }
  }

  void remove(Membership membership) {
    Optional.ofNullable(all.remove(membership))
        .ifPresent(
            known ->
                groups.computeIfPresent(
                    Table.of(known.logicalSwitch(), membership.address()),
                    (s, members) -> {
                      members.computeIfPresent(
                          membership.address(), (group, count) -> count == 1 ? null : count - 1);
                      return members.isEmpty() ? null : members;
                    }));
  }

  boolean hasGroup(UUID logicalSwitch, String address) {
    return groups.getOrDefault(Table.of(logicalSwitch, address), Map.of()).containsKey(address);
  }

  /** Number of a switch's groups of one IP version. */
  long groups(UUID logicalSwitch, boolean ipv6) {
    return groups.getOrDefault(new Table(logicalSwitch, ipv6), Map.of()).size();
  }

  List<Membership> where(BiPredicate<Membership, Known> condition) {
    return all.entrySet().stream()
        .filter(e -> condition.test(e.getKey(), e.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** The switch in which the port was when it reported the membership. */
  UUID switchOf(Membership membership) {
    return all.get(membership).logicalSwitch();
  }

  boolean isEmpty() {
    return all.isEmpty();
  }
}
