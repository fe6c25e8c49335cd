package io.heddle.model.gateway;

import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.model.state.Change;
import io.heddle.v1.Chassis;
import java.util.UUID;

/**
 * Hosts that an operator wants to switch off. A drained host is the last choice for each role that
 * another host can take, and keeps the others. The leader moves the roles in {@linkplain DrainStage
 * stages}.
 */
public final class Drain {
  /** The kind of the problems about the ports that still need a drained host. */
  public static final String PROBLEMS = "Drain";

  // Keys in external_ids with which release 0.5.0 has stored a drain. They count until the leader
  // has converted them, which needs the new format.
  private static final String OLD_MOVED = "drained";
  private static final String OLD_SILENT = "handing-over";

  private Drain() {}

  public static boolean is(Chassis chassis) {
    return DrainStage.of(chassis).hasMoved() || has(chassis, OLD_MOVED);
  }

  /** Whether the gateways that share ports with the chassis must not announce these ports. */
  public static boolean handsOver(Chassis chassis) {
    return DrainStage.of(chassis).isSilent() || has(chassis, OLD_SILENT);
  }

  public static boolean hasOldKeys(Chassis chassis) {
    return has(chassis, OLD_MOVED) || has(chassis, OLD_SILENT);
  }

  /**
   * Converts a row that {@link #hasOldKeys} into the stage with the same flows. An interrupted
   * drain continues if the roles have moved, and is otherwise withdrawn.
   */
  public static Chassis withoutOldKeys(Chassis chassis) {
    var moved = handsOver(chassis) ? DrainStage.HANDING_OVER : DrainStage.ANNOUNCING;
    return (is(chassis) ? moved : DrainStage.PREPARING)
        .in(chassis)
        .setDrain(chassis.getDrain() || has(chassis, OLD_MOVED))
        .removeExternalIds(OLD_MOVED)
        .removeExternalIds(OLD_SILENT)
        .build();
  }

  /** Whether a chassis is drained, if it exists. */
  public static boolean is(UUID chassis, RowSource rows) {
    return rows.row(Chassis.class, chassis).filter(Drain::is).isPresent();
  }

  /** Whether a change begins or ends the drain of a chassis. */
  public static boolean isToggledBy(Change change) {
    return change.kind().type() == Chassis.class
        && change.before().filter(Drain::is).isPresent()
            != change.after().filter(Drain::is).isPresent();
  }

  private static boolean has(Chassis chassis, String key) {
    return chassis.getExternalIdsOrDefault(key, "").equalsIgnoreCase("true");
  }

  private static boolean is(Row chassis) {
    return is(chassis.as(Chassis.class));
  }
}
