package io.heddle.model.host;

import io.heddle.model.schema.RowSource;
import io.heddle.v1.LostHost;
import java.util.UUID;

/** Hosts that have no controller and forward nothing, by their {@link LostHost} rows. */
public final class LostHosts {
  private LostHosts() {}

  public static boolean contain(UUID chassis, RowSource rows) {
    return !rows.index(LostHost.class, "chassis", chassis.toString()).isEmpty();
  }
}
