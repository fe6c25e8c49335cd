package io.heddle.feature.l3;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.model.net.Address;
import io.heddle.v1.Bfd;
import java.util.UUID;

/**
 * The parts of a BFD session's state that routes depend on, so that other changes do not affect
 * them.
 */
public record SessionState(UUID session) implements Query<SessionState.Verdict> {
  public record Verdict(Address peer, boolean up) {}

  @Override
  public Verdict answer(Reads network) {
    var row = network.get(Bfd.class, session).orElseThrow();
    return new Verdict(
        Neighbour.of(row.getLogicalPort(), row.getDstIp()).ip(), row.getStatus().equals("up"));
  }
}
