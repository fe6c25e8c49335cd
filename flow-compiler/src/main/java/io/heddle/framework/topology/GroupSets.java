package io.heddle.framework.topology;

import com.google.common.collect.ImmutableSet;
import com.google.common.hash.Hashing;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * The sets of port groups that ports are in. Ports that are in the same groups have the same
 * number, so that flows for a group grow with the number of such sets and not with the number of
 * ports.
 */
final class GroupSets {
  private GroupSets() {}

  private record NameOf(UUID group) implements Query<String> {
    @Override
    public String answer(Reads network) {
      return network.get(PortGroup.class, group).orElseThrow().getName();
    }
  }

  /** The groups of a port. */
  static List<UUID> of(LogicalSwitchPort row) {
    if (row.getPortGroupsCount() == 0) {
      return List.of();
    } else if (row.getPortGroupsCount() == 1) {
      return List.of(UUID.fromString(row.getPortGroups(0)));
    }
    var groups = new UUID[row.getPortGroupsCount()];
    for (int i = 0; i < groups.length; i++) {
      groups[i] = UUID.fromString(row.getPortGroups(i));
    }
    Arrays.sort(groups);
    return groups.length == 2 && !groups[0].equals(groups[1])
        ? List.of(groups)
        : ImmutableSet.copyOf(groups).asList();
  }

  /**
   * The number of a port's set of groups; 0 if it is in none. It is derived from names, so that a
   * network has the same flows after it was restored.
   *
   * @param datapath key of the switch if the port leads to a router or another switch; otherwise 0
   */
  static long number(List<UUID> groups, int datapath, Reads network) {
    return groups.isEmpty() ? 0 : network.ask(new NumberOf(groups, datapath));
  }

  private record NumberOf(List<UUID> groups, int datapath) implements Query<Long> {
    @Override
    public Long answer(Reads network) {
      var names = groups.stream().map(group -> network.ask(new NameOf(group))).sorted().toList();
      return Hashing.farmHashFingerprint64()
          .hashUnencodedChars(datapath + "@" + String.join("@", names))
          .asLong();
    }
  }
}
