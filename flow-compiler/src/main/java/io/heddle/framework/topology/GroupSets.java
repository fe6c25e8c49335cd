package io.heddle.framework.topology;

import com.google.common.hash.Hashing;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.runtime.Recent;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
  private static final Recent<List<WideGroup>> FLAGS = new Recent<>();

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
   * Describes a port's groups. Numbers are derived from names, so that a network has the same flows
   * after it was restored.
   *
   * @param datapath key of the switch if the port leads to a router or another switch; otherwise 0.
   *     No group is wide for such a port
   */
  static GroupSet set(List<UUID> groups, int datapath, Reads network) {
    return groups.isEmpty() ? GroupSet.NONE : network.ask(new SetOf(groups, datapath));
  }

  private record SetOf(List<UUID> groups, int datapath) implements Query<GroupSet> {
    @Override
    public GroupSet answer(Reads network) {
      var present = WideGroup.Present.in(network);
      var flags = EnumSet.noneOf(WideGroup.class);
      var names = new ArrayList<String>(groups.size());
      for (var group : groups) {
        var wide = Optional.ofNullable(datapath == 0 ? present.groups().get(group) : null);
        wide.ifPresent(flags::add);
        if (!present.inUse() || wide.map(WideGroup::isInNumber).orElse(true)) {
          names.add(network.ask(new NameOf(group)));
        }
      }
      Collections.sort(names);
      long number =
          Hashing.farmHashFingerprint64()
              .hashUnencodedChars(datapath + "@" + String.join("@", names))
              .asLong();
      return new GroupSet(
          number,
          FLAGS.shared(List.copyOf(flags)),
          present.inUse() && !flags.isEmpty() ? present.groups() : Map.of());
    }
  }
}
