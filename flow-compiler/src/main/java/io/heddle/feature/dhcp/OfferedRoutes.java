package io.heddle.feature.dhcp;

import io.heddle.model.net.Address;
import io.heddle.v1.DhcpOptions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The subnet and the routes that clients of DHCPv4 get from a row.
 *
 * @param length the prefix length of the netmask
 */
public record OfferedRoutes(int length, List<Route> routes) {
  private static final int CLASSLESS = 121;
  private static final Address ZERO = Address.ip(new byte[4]);

  /**
   * @param via empty if the network is on the client's link
   * @param certain whether all clients install it
   */
  public record Route(Address network, int length, Optional<Address> via, boolean certain) {}

  /** Empty if the row is not valid, so that clients get no answers. */
  public static Optional<OfferedRoutes> of(DhcpOptions row) {
    return Settings4.of(row).settings().map(OfferedRoutes::of);
  }

  private static OfferedRoutes of(Settings4 settings) {
    var routes = new ArrayList<Route>();
    settings
        .options()
        .forEach(
            (option, data) -> {
              if (option.code() == CLASSLESS) {
                addClassless(ByteBuffer.wrap(data), routes);
              }
            });
    // Clients that know classless routes ignore the router (RFC 3442), but not all know them.
    boolean certain = routes.isEmpty();
    Optional.ofNullable(settings.options().get(Options4.ROUTER))
        .ifPresent(
            data ->
                routes.add(
                    new Route(ZERO, 0, Optional.of(address(ByteBuffer.wrap(data), 4)), certain)));
    int mask = ByteBuffer.wrap(settings.options().get(Options4.NETMASK)).getInt();
    return new OfferedRoutes(Integer.bitCount(mask), List.copyOf(routes));
  }

  private static void addClassless(ByteBuffer data, List<Route> routes) {
    while (data.hasRemaining()) {
      int length = data.get();
      var network = address(data, (length + 7) / Byte.SIZE);
      var via = Optional.of(address(data, 4)).filter(ip -> !ip.equals(ZERO));
      routes.add(new Route(network, length, via, true));
    }
  }

  private static Address address(ByteBuffer data, int length) {
    var bytes = new byte[4];
    data.get(bytes, 0, Math.min(length, data.remaining()));
    return Address.ip(bytes);
  }
}
