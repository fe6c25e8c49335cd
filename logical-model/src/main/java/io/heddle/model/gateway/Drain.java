package io.heddle.model.gateway;

import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.model.state.Change;
import io.heddle.v1.Chassis;
import java.util.UUID;

/**
 * Hosts that an operator wants to switch off. A drained host is the last choice for each role that
 * another host can take, and keeps the others.
 */
public final class Drain {
  /** The key in {@code external_ids} of a chassis; "true" drains it. */
  public static final String KEY = "drained";

  /**
   * The key of a chassis whose drain is about to begin or end. While it is "true", the gateways
   * that share ports with the chassis do not announce these ports.
   */
  public static final String HANDOVER = "handing-over";

  /** The beginning of the problems about the roles that a drained host keeps. */
  public static final String INCOMPLETE = "is drained, but";

  private Drain() {}

  public static boolean is(Chassis chassis) {
    return chassis.getExternalIdsOrDefault(KEY, "").equalsIgnoreCase("true");
  }

  public static boolean handsOver(Chassis chassis) {
    return chassis.getExternalIdsOrDefault(HANDOVER, "").equalsIgnoreCase("true");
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

  private static boolean is(Row chassis) {
    return is(chassis.as(Chassis.class));
  }
}
