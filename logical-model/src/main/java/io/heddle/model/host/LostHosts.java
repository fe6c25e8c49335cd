package io.heddle.model.host;

import io.heddle.model.schema.RowSource;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LostHost;
import io.heddle.v1.PortBinding;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Hosts that have no controller and forward nothing, by their {@link LostHost} rows. */
public final class LostHosts {
  private LostHosts() {}

  public static boolean contain(UUID chassis, RowSource rows) {
    return !rows.index(LostHost.class, "chassis", chassis.toString()).isEmpty();
  }

  /**
   * Returns the names of the ports whose host a change marks as lost, or as no longer lost.
   *
   * @param after the snapshot after the change
   */
  public static Set<String> affected(Snapshot after, Change change) {
    if (change.kind().type() != LostHost.class) {
      return Set.of();
    }
    var claimed =
        change
            .sides()
            .map(row -> row.as(LostHost.class).getChassis())
            .flatMap(chassis -> after.values(PortBinding.class, "chassis", chassis))
            .map(PortBinding::getLogicalPort);
    return PortClaims.withDependents(claimed.collect(Collectors.toSet()), after);
  }
}
