package io.heddle.framework.topology;

import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * What packets carry about the groups of their port; see {@link GroupSets}.
 *
 * @param number that of the set of groups; 0 if the port is in none
 * @param flags its wide groups
 * @param wide the groups whose rules match a flag instead of the number
 */
public record GroupSet(long number, List<WideGroup> flags, Map<UUID, WideGroup> wide) {
  static final GroupSet NONE = new GroupSet(0, List.of(), Map.of());

  /** The number of the scope in which the rules of one of these groups apply to the port. */
  long scopeIn(UUID group) {
    return wide.containsKey(group) ? wide.get(group).set() : number;
  }
}
