package io.heddle.model.observation;

import io.heddle.model.net.AddressText;
import io.heddle.v1.ObservedConnection;
import java.util.Optional;

/**
 * The destination of a connection.
 *
 * @param protocol as in {@link ObservedConnection}; empty in a translation of all protocols
 * @param port 0 if the protocol has none, and in a translation of all ports
 */
public record Target(String address, String protocol, int port) {
  public static Target of(ObservedConnection connection) {
    return new Target(
        connection.getDestination().getAddress(), connection.getProtocol(), connection.getPort());
  }

  /** Reads "10.0.0.1:80", "[fd00::1]:80" or an address. Empty for a template. */
  public static Optional<Target> parse(String endpoint, String protocol) {
    var text = endpoint.strip();
    var number = text.matches("(\\[.*]|[^:]*):\\d{1,5}") ? text.replaceFirst(".*:", "") : "";
    return AddressText.address(AddressText.withoutPort(text))
        .map(
            address ->
                number.isEmpty()
                    ? whole(address.toString())
                    : new Target(address.toString(), protocol, Integer.parseInt(number)));
  }

  static Target whole(String address) {
    return new Target(address, "", 0);
  }

  /** Such as "tcp/443" or "icmp". */
  public String service() {
    return port == 0 ? protocol : protocol + "/" + port;
  }
}
