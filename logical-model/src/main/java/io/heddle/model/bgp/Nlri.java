package io.heddle.model.bgp;

import io.heddle.model.net.Prefix;
import java.util.Optional;

/**
 * What a route leads to: its network layer reachability information. An immutable value whose
 * {@code toString} is for users.
 */
public interface Nlri {
  AddressFamily family();

  /** The part that identifies the route: a later route with an equal key replaces this one. */
  default Nlri key() {
    return this;
  }

  /** The network that prefix filters judge. Routes without one pass all filters. */
  Optional<Prefix> subnet();

  /** The network by which users find the route. */
  default Optional<Prefix> subject() {
    return subnet();
  }

  /** An IPv4 or IPv6 network. */
  record Unicast(Prefix network) implements Nlri {
    @Override
    public AddressFamily family() {
      return network.network().isIpv4() ? AddressFamily.IPV4 : AddressFamily.IPV6;
    }

    @Override
    public Optional<Prefix> subnet() {
      return Optional.of(network);
    }

    @Override
    public String toString() {
      return network.toString();
    }
  }
}
