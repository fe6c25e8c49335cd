package io.heddle.feature.dhcp;

import io.heddle.feature.dhcp.OfferedRoutes.Route;
import io.heddle.framework.flow.Bits;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** The routes of one client of DHCPv4 that knows classless routes, as Linux does. */
public record LeasedRoutes(Address address, OfferedRoutes offered) {
  /** Empty unless the options give this address to the port's client with this MAC address. */
  public static Optional<LeasedRoutes> of(
      LogicalSwitchPort port, DhcpOptions options, long mac, Address address) {
    return ClientAddresses.of(port, Bits.of(mac).bytes(6), Prefix.of(options.getCidr()))
        .filter(leased -> Address.ip(leased).equals(address))
        .flatMap(leased -> OfferedRoutes.of(options))
        .map(offered -> new LeasedRoutes(address, offered));
  }

  /** The longest route that contains an IPv4 address. */
  public Optional<Route> to(Address destination) {
    int length = offered.length();
    var subnet = new Route(address.network(length), length, Optional.empty(), true);
    return Stream.concat(Stream.of(subnet), offered.routes().stream().filter(Route::certain))
        .filter(route -> destination.network(route.length()).equals(route.network()))
        .max(Comparator.comparingInt(Route::length));
  }
}
