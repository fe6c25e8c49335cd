package io.heddle.framework.pipeline;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.model.schema.FormatVersion;
import io.heddle.v1.ClusterVersion;
import java.util.List;

/**
 * Whether UDP and SCTP connections follow changes of NAT rules and back ends. An older member that
 * takes over a host would remove their declarations, and so end valid connections.
 */
public record MovingConnections() implements Query<Boolean> {
  /** UDP and SCTP, whose clients may keep their port however long they get no reply. */
  public static final List<Integer> PROTOCOLS = List.of(17, 132);

  @Override
  public Boolean answer(Reads network) {
    return network
        .values(ClusterVersion.class)
        .anyMatch(row -> row.getVersion() >= FormatVersion.MOVING_CONNECTIONS);
  }
}
