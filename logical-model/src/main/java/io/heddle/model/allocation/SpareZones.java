package io.heddle.model.allocation;

import io.heddle.model.replay.OldRule;
import io.heddle.model.schema.Schema;
import io.heddle.v1.Allocation;
import io.heddle.v1.Chassis;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Connection tracking zones that routers get besides the range of their column, from format version
 * 7 on. They are the upper part of the range for ports, which get none of them any more. A port
 * that got one earlier keeps it, and no router gets that zone meanwhile.
 */
final class SpareZones {
  static final int FIRST = 24_576;
  static final int COUNT = 16_384;

  private final PendingTransaction draft;
  private final BiPredicate<String, Integer> taken;

  /** The pools of the ports on each chassis; read when the first spare zone is needed. */
  private List<String> pools = List.of();

  /**
   * @param taken whether a number is in use in the pool with that name
   */
  SpareZones(PendingTransaction draft, BiPredicate<String, Integer> taken) {
    this.draft = draft;
    this.taken = taken;
  }

  boolean areFor(Allocation allocation) {
    return allocation.getPool().equals("nat_zone") && !draft.rules().has(OldRule.NO_RESERVED_ZONES);
  }

  static boolean contain(int zone) {
    return zone >= FIRST && zone < FIRST + COUNT;
  }

  /** Whether this is a spare zone that no port has. */
  boolean offer(int zone) {
    if (!contain(zone)) {
      return false;
    }
    if (pools.isEmpty()) {
      var hosts = draft.rows(Schema.rows().kind(Chassis.class));
      pools = hosts.stream().map(host -> "zone/" + host.uuid()).toList();
    }
    return pools.stream().noneMatch(pool -> taken.test(pool, zone));
  }
}
