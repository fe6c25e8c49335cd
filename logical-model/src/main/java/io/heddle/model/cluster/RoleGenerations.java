package io.heddle.model.cluster;

import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.RoleGeneration;
import io.heddle.v1.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/**
 * Generation IDs of OpenFlow role requests (OpenFlow 1.3.5 section 6.3.6). A switch remembers the
 * latest ID and rejects earlier ones, by their signed distance. The IDs are derived from a
 * snapshot, like {@link Ownership}, and grow with the log. So the switch itself rejects a member
 * that does not know yet that it lost the chassis.
 *
 * <p>A switch may remember a later ID than this cluster has reached. Then the owner of the chassis
 * writes to the log how far ahead the switch is, and all members continue from there. Only the log
 * can distinguish a switch that is ahead from an owner that is behind, so no member does this by
 * itself.
 */
public final class RoleGenerations {
  private RoleGenerations() {}

  /** Returns the generation ID of the members' role requests for this chassis. */
  public static long of(Snapshot snapshot, Ownership ownership, UUID chassis) {
    long ahead =
        row(snapshot, chassis).map(row -> row.as(RoleGeneration.class).getAhead()).orElse(0L);
    return ownership.epoch() + ahead;
  }

  /**
   * Returns a transaction that continues right after a generation ID. It fails if another member
   * owns the chassis by now, or if the cluster has continued from another ID in the meantime.
   *
   * @param latest the ID that the switch remembers
   */
  public static Transaction surpass(
      Snapshot snapshot, Ownership ownership, UUID chassis, long latest) {
    var current = row(snapshot, chassis);
    var uuid = current.map(Row::uuid).orElseGet(() -> first(chassis));
    long version = current.map(Row::version).orElse(0L);
    var row =
        RoleGeneration.newBuilder()
            .setChassis(chassis.toString())
            .setAhead(latest + 1 - ownership.epoch())
            .build();
    return Edit.observation(Edit.put(uuid, row)).toBuilder()
        .addPreconditions(ownership.unchanged(snapshot))
        .addPreconditions(Edit.unchanged(RoleGeneration.class, uuid, version))
        .build();
  }

  private static Optional<Row> row(Snapshot snapshot, UUID chassis) {
    return snapshot.streamRows(RoleGeneration.class, "chassis", chassis.toString()).findFirst();
  }

  /** The row of a chassis has the same UUID whichever member writes it first. */
  private static UUID first(UUID chassis) {
    return UUID.nameUUIDFromBytes(("RoleGeneration " + chassis).getBytes(StandardCharsets.UTF_8));
  }
}
