package io.heddle.model.net;

import java.util.Map;
import java.util.Optional;

/**
 * A type of tunnel with its UDP port. A host has one tunnel port for it, which leads to all other
 * hosts: flows set the address of the receiver.
 *
 * @param udpPort 0 if the type does not use UDP
 */
public record TunnelProtocol(TunnelType type, int udpPort) {
  public static final TunnelProtocol GRE = new TunnelProtocol(TunnelType.GRE, 0);

  private static final int MOST = 0xffff;

  /** The numbers after those of {@link TunnelPort}, up to the last that Open vSwitch allows. */
  private static final int FIRST = 0xfd10;

  /** Numbers for each type. It is prime, so that common UDP ports have different ones. */
  private static final int NUMBERS = 241;

  private static final String UDP_PORT = "dst_port";

  /** Open vSwitch's type of interfaces for GRE over IPv6. */
  private static final String GRE_OVER_IPV6 = "ip6gre";

  /** Returns a type with its assigned UDP port. */
  public static TunnelProtocol of(TunnelType type) {
    return new TunnelProtocol(type, type.udpPort());
  }

  /** Reads "gre", "geneve" or "vxlan:8472"; empty if the text is invalid. */
  public static Optional<TunnelProtocol> parse(String text) {
    var parts = text.split(":", 2);
    return TunnelType.of(parts[0])
        .flatMap(
            type ->
                parts.length == 1
                    ? Optional.of(of(type))
                    : Optional.of(parts[1])
                        .filter(port -> type.udpPort() != 0 && port.matches("[1-9][0-9]{0,4}"))
                        .map(Integer::parseInt)
                        .filter(port -> port <= MOST)
                        .map(port -> new TunnelProtocol(type, port)));
  }

  /** Returns the protocol of a tunnel interface with this type and options. */
  public static Optional<TunnelProtocol> of(String type, Map<String, String> options) {
    if (type.equals(GRE_OVER_IPV6)) {
      return Optional.of(GRE);
    }
    var port = options.get(UDP_PORT);
    return parse(port == null ? type : type + ":" + port);
  }

  /**
   * Returns the type of a tunnel interface.
   *
   * @param ipv6 whether the hosts have IPv6 addresses
   */
  public String interfaceType(boolean ipv6) {
    return type == TunnelType.GRE && ipv6 ? GRE_OVER_IPV6 : type.toString();
  }

  /** The options of a tunnel interface that select the protocol. */
  public Map<String, String> options() {
    return udpPort == 0 ? Map.of() : Map.of(UDP_PORT, String.valueOf(udpPort));
  }

  /** Returns the ofport_request of the tunnel port, the same on every host. */
  public int ofport() {
    return FIRST + type.ordinal() * NUMBERS + udpPort % NUMBERS;
  }

  /** Whether a host cannot have both at a time, because their ports have the same number. */
  public boolean excludes(TunnelProtocol other) {
    return !equals(other) && ofport() == other.ofport();
  }

  /** What a firewall between the hosts must let pass. */
  public String allowed() {
    return udpPort == 0 ? "IP protocol 47" : "UDP port " + udpPort;
  }

  @Override
  public String toString() {
    return udpPort == 0 ? type.toString() : type + ":" + udpPort;
  }
}
