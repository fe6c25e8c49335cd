package io.heddle.framework.topology;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.observation.PolicyIsolation;
import io.heddle.model.schema.FormatVersion;
import io.heddle.v1.PortGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The port groups whose ports are in very many different {@link GroupSets sets of groups}. Each has
 * a flag in packets, so its rules have their flows once and not for each set.
 *
 * <p>The flags are fixed like the numbers of tables. Packets keep them across connection tracking,
 * so a flag that moved to another group would let the new flows misjudge packets in flight.
 */
public enum WideGroup {
  PODS(KubernetesMarks.PODS),
  ISOLATED_INGRESS(PolicyIsolation.INGRESS.group()),
  ISOLATED_EGRESS(PolicyIsolation.EGRESS.group());

  private static final WideGroup[] ALL = values();

  private final String groupName;

  WideGroup(String groupName) {
    this.groupName = groupName;
  }

  /**
   * The wide groups of a network.
   *
   * @param groups by the UUIDs of their rows
   * @param inUse whether rules match their flags. During a rolling upgrade, ports set the flags
   *     before any rule depends on them
   */
  public record Present(Map<UUID, WideGroup> groups, boolean inUse) {
    private static final Present NONE = new Present(Map.of(), false);

    public static Present in(Reads network) {
      return network.ask(new Search());
    }

    /** Empty unless rules match the flag of this group. */
    public Optional<WideGroup> used(UUID group) {
      return inUse ? Optional.ofNullable(groups.get(group)) : Optional.empty();
    }
  }

  private record Search() implements Query<Present> {
    @Override
    public Present answer(Reads network) {
      var groups = new HashMap<UUID, WideGroup>();
      for (var wide : ALL) {
        network
            .index(PortGroup.class, "name", wide.groupName)
            .forEach(uuid -> groups.put(uuid, wide));
      }
      return groups.isEmpty()
          ? Present.NONE
          : new Present(Map.copyOf(groups), FormatVersion.of(network) >= FormatVersion.VERSION);
    }
  }

  /** The group with this {@link #set} number; empty for the number of a set of groups. */
  public static Optional<WideGroup> ofSet(long set) {
    return set > 0 && set <= ALL.length ? Optional.of(ALL[(int) set - 1]) : Optional.empty();
  }

  /** The number of the scope and the layer of all its VMs. No packet carries it. */
  long set() {
    return ordinal() + 1L;
  }

  /**
   * Whether the number of a port's set of groups includes this group. Those numbers are released,
   * and they stay the same when a pod becomes isolated.
   */
  public boolean isInNumber() {
    return this == PODS;
  }
}
