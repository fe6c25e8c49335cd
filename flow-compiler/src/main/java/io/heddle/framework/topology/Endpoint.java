package io.heddle.framework.topology;

import com.google.common.net.HostAndPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import java.util.Optional;

/**
 * An address of a load balancer or one of its back ends, such as {@code 10.0.0.1:80}, {@code
 * [fd00::1]:80} or {@code fd00::1}.
 *
 * @param port 0 for all ports
 */
public record Endpoint(Address ip, int port) {
  /** Empty if the text is no such address. */
  public static Optional<Endpoint> parse(String text) {
    try {
      var parts = HostAndPort.fromString(text.strip());
      int port = parts.getPortOrDefault(0);
      return AddressText.address(parts.getHost())
          .filter(address -> port > 0 || !parts.hasPort())
          .map(address -> new Endpoint(address, port));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Parses an address without a port, with or without brackets. */
  public static Optional<Address> address(String text) {
    return parse(text).filter(found -> found.port() == 0).map(Endpoint::ip);
  }

  /** Returns this back end with the port of its service if it has none of its own. */
  public Endpoint of(Endpoint service) {
    return port == 0 ? new Endpoint(ip, service.port()) : this;
  }

  @Override
  public String toString() {
    if (port == 0) {
      return ip.toString();
    }
    return (ip.isIpv4() ? ip.toString() : "[" + ip.toString() + "]") + ":" + port;
  }
}
