package io.heddle.feature.dns;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.v1.LogicalSwitch;
import java.util.UUID;

/** Whether a switch has Dns rows, so that the controller reads the queries that enter it. */
public record HasNames(UUID logicalSwitch) implements Query<Boolean> {
  static final Domain<UUID> SWITCHES =
      Domain.rows(LogicalSwitch.class, row -> row.getDnsRecordsCount() > 0);

  @Override
  public Boolean answer(Reads network) {
    return network.get(LogicalSwitch.class, logicalSwitch).orElseThrow().getDnsRecordsCount() > 0;
  }
}
