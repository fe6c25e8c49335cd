package io.heddle.model.gateway;

import io.heddle.model.net.Address;
import io.heddle.model.schema.RowSource;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The reasons for learned routes to avoid the next hops behind a router's port.
 *
 * @param port the reason that applies to all of them
 * @param lost the neighbours that do not answer BFD
 */
public record ExitState(Hindrance port, Set<Address> lost) {
  /** A route uses only its next hops with the least of these, so it always keeps one. */
  public enum Hindrance {
    NONE,
    /** The port's gateway is drained, but still forwards. */
    DRAINED,
    /** The gateway has failed, or no watched neighbour answers. */
    EXIT_DOWN,
    NEIGHBOUR_DOWN
  }

  public static final ExitState WORKING = new ExitState(Hindrance.NONE, Set.of());

  /**
   * @param routerPort its name
   * @param gateway the chassis on which packets pass it now
   * @param failed tests whether a chassis has failed
   */
  public static ExitState of(
      String routerPort, Optional<UUID> gateway, Predicate<UUID> failed, RowSource rows) {
    var lost = WatchedExits.lostNeighbours(routerPort, rows);
    if (gateway.filter(failed).isPresent() || WatchedExits.isCutOff(routerPort, rows)) {
      return new ExitState(Hindrance.EXIT_DOWN, lost);
    }
    boolean drained = gateway.filter(chassis -> Drain.is(chassis, rows)).isPresent();
    return new ExitState(drained ? Hindrance.DRAINED : Hindrance.NONE, lost);
  }

  public Hindrance towards(Address nextHop) {
    return lost.contains(nextHop) ? Hindrance.NEIGHBOUR_DOWN : port;
  }
}
