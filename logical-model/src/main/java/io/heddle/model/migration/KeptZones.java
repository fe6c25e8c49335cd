package io.heddle.model.migration;

import io.heddle.model.schema.RowSource;
import io.heddle.v1.KeptZone;
import java.util.Optional;
import java.util.UUID;

/** Reads the rows {@link KeptZone}. The constants are the values of their field {@code use}. */
public final class KeptZones {
  public static final String CONTAINER = "container";
  public static final String TRANSLATIONS = "translations";
  public static final String DESTINATIONS = "destinations";

  private KeptZones() {}

  /** Returns the zone that a router or a container has kept on a chassis. */
  public static Optional<Integer> of(UUID chassis, UUID user, String use, RowSource rows) {
    return rows.streamRows(KeptZone.class, "chassis,user,use", chassis + "," + user + "," + use)
        .map(row -> row.as(KeptZone.class).getZone())
        .findFirst();
  }
}
