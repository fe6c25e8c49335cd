package io.heddle.model.allocation;

import io.heddle.model.replay.OldRule;
import io.heddle.v1.Allocation;

/**
 * Numbers within the range of a pool that no row is given. A row that has one keeps it.
 *
 * @param first the lowest of these numbers
 */
record ReservedNumbers(int first, int count) {
  private static final ReservedNumbers NONE = new ReservedNumbers(0, 0);

  /** The connection tracking zones that ovn-kubernetes uses on the external bridge of each node. */
  private static final ReservedNumbers ZONES = new ReservedNumbers(64_000, 5);

  private static final ReservedNumbers OF_ROUTERS =
      new ReservedNumbers(SpareZones.FIRST, SpareZones.COUNT);

  static ReservedNumbers of(Allocation allocation, PendingTransaction draft) {
    if (draft.rules().has(OldRule.NO_RESERVED_ZONES)) {
      return NONE;
    }
    return switch (allocation.getPool()) {
      case "nat_zone" -> ZONES;
      case "zone" -> OF_ROUTERS;
      default -> NONE;
    };
  }

  boolean contains(int number) {
    return number >= first && number < first + count;
  }
}
