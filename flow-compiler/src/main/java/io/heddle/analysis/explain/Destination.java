package io.heddle.analysis.explain;

import io.heddle.model.net.Address;
import java.util.List;
import java.util.Optional;

/**
 * The other end of a connection.
 *
 * @param port the port that must receive the packets; empty if only their address is known
 */
record Destination(Optional<PortEnd> port, List<Address> addresses) {
  static Destination of(PortEnd port) {
    return new Destination(Optional.of(port), port.held().stream().map(PortEnd.Held::ip).toList());
  }

  static Destination of(List<Address> addresses) {
    return new Destination(Optional.empty(), addresses);
  }
}
