package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Reads;
import io.heddle.model.schema.RowIdentity;
import java.util.function.Function;

/**
 * A test that packets must pass on their way.
 *
 * @param cause tells what happens to one packet
 */
public record Condition(Estimate passing, Function<PacketSet, Cause> cause) {
  /**
   * A condition of one row.
   *
   * @param drops what the row does with packets that fail, such as "drops it"
   * @param doubts why the others may fail
   */
  static Condition of(
      Estimate passing, RowIdentity row, String drops, String doubts, Reads network) {
    return new Condition(
        passing,
        packet -> {
          var role = Cause.role(passing, packet, Cause.Role.CARRIES);
          var verb =
              role == Cause.Role.DROPS ? drops : role == Cause.Role.DOUBTS ? doubts : "passes it";
          return Cause.of(role, row, verb, network);
        });
  }

  /** The same explanations for another set of packets, and the given one where they differ. */
  Condition replaced(Estimate now, Condition otherwise) {
    return new Condition(
        now,
        packet -> {
          var role = Cause.Role.CARRIES;
          boolean same = Cause.role(now, packet, role) == Cause.role(passing, packet, role);
          return (same ? cause : otherwise.cause).apply(packet);
        });
  }

  /** The same for some packets; all others pass. */
  Condition onlyFor(PacketSet packets) {
    return new Condition(
        passing.or(Estimate.exactly(packets.not())),
        packet ->
            packet.overlaps(packets)
                ? cause.apply(packet)
                : cause.apply(packet).as(Cause.Role.CARRIES));
  }
}
