package io.heddle.framework.topology;

import com.google.common.hash.Hashing;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.runtime.Recent;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The sets of port groups that ports are in. Ports that are in the same groups have the same
 * number, so that flows for a group grow with the number of such sets and not with the number of
 * ports.
 */
final class GroupSets {
  /** Ports share lists of up to so many groups. */
  private static final int FEW = 16;

  private static final Recent<List<UUID>> RECENT = new Recent<>();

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
    }
    var groups = new TreeSet<UUID>();
    row.getPortGroupsList().forEach(group -> groups.add(UUID.fromString(group)));
    return groups.size() > FEW ? List.copyOf(groups) : RECENT.shared(List.copyOf(groups));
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
