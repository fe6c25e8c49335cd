package io.heddle.feature.bfd;

import io.heddle.feature.neighbour.Links.Link;
import io.heddle.model.net.Address;
import java.util.UUID;

/** The session that a row asks for, if any. */
sealed interface DesiredSession {
  /** No session, since no route depends on the row. */
  record Unused() implements DesiredSession {}

  /** No session is possible, for lack of a host to watch or of a source address. */
  record Impossible() implements DesiredSession {}

  /**
   * A session.
   *
   * @param source the address of the router port from which packets are sent
   * @param chassis the chassis whose switch sends the packets
   */
  record Watch(Link link, Address source, Address peer, UUID chassis, BfdTiming timing)
      implements DesiredSession {}
}
