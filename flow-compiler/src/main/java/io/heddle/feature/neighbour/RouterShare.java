package io.heddle.feature.neighbour;

import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.UUID;

/** One router's share of the common limits. Each set has its oldest element first. */
final class RouterShare {
  private final UUID router;
  final Set<Neighbour> sought = new LinkedHashSet<>();
  final Set<Neighbour> silent = new LinkedHashSet<>();
  final Set<Neighbour> bound = new LinkedHashSet<>();
  int packets;

  RouterShare(UUID router) {
    this.router = router;
  }

  UUID router() {
    return router;
  }

  boolean full() {
    return bound.size() >= NeighbourLimits.BINDINGS_PER_ROUTER;
  }

  boolean empty() {
    return sought.isEmpty() && silent.isEmpty() && bound.isEmpty();
  }
}
