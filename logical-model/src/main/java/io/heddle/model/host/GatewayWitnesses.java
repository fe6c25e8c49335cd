package io.heddle.model.host;

import io.heddle.model.schema.RowSource;
import io.heddle.v1.LostGateway;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Chooses the hosts by which a gateway tells whether it or the other gateways are cut off. One
 * answer suffices. A witness that the gateways have lost stays watched, and the next host joins.
 */
public final class GatewayWitnesses {
  /** Witnesses that are not known to be lost. Without a controller, all but one may fail. */
  public static final int WORKING = 3;

  /** Limit on all witnesses of a gateway. */
  public static final int MOST = 32;

  private GatewayWitnesses() {}

  /**
   * Returns the witnesses, and reads no later host.
   *
   * @param hosts those that are no gateways and that the gateway has tunnels to, ordered by key
   */
  public static List<UUID> among(Stream<UUID> hosts, RowSource rows) {
    var witnesses = new ArrayList<UUID>();
    var next = hosts.limit(MOST).iterator();
    for (int working = 0; working < WORKING && next.hasNext(); ) {
      witnesses.add(next.next());
      working += isLost(witnesses.getLast(), rows) ? 0 : 1;
    }
    return List.copyOf(witnesses);
  }

  /** Whether several hosts miss a host. A single one may be cut off itself. */
  static boolean isLost(UUID host, RowSource rows) {
    return rows.index(LostGateway.class, "gateway", host.toString()).size() > 1;
  }
}
