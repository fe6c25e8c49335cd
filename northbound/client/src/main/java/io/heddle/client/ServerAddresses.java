package io.heddle.client;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Converts server addresses as users write them to gRPC targets. */
public final class ServerAddresses {
  private static final int DEFAULT_PORT = 50051;
  private static final int HIGHEST_PORT = 65535;

  /** The server's address unless the user specifies another one. */
  static final String DEFAULT = "127.0.0.1:" + DEFAULT_PORT;

  /** The schemes of gRPC targets. */
  private static final Set<String> GRPC_SCHEMES =
      Set.of("dns", "unix", "unix-abstract", "ipv4", "ipv6", "xds", "passthrough");

  /** Prefixes of OVN commands and browsers. */
  private static final Pattern OTHER_SCHEME =
      Pattern.compile("(?i)((?:tcp|ssl|tls|https?|grpcs?):(?://)?)(.*)");

  private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*:[^:\\[\\]]*");

  /** A name or an address, with IPv6 in brackets, and optionally a port. */
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(\\[[^\\[\\]]+]|[^:\\[\\]/\\s]+)(?::(.*))?");

  private ServerAddresses() {}

  /**
   * @param text comma-separated addresses; the port is optional
   * @throws IllegalArgumentException if there is no address, or one is invalid
   */
  public static List<String> parse(String text) {
    var targets =
        Arrays.stream(text.split(","))
            .map(String::strip)
            .filter(address -> !address.isEmpty())
            .map(ServerAddresses::target)
            .toList();
    if (targets.isEmpty()) {
      throw new IllegalArgumentException("there is no address; give HOST:PORT, such as " + DEFAULT);
    }
    return targets;
  }

  private static String target(String address) {
    var other = OTHER_SCHEME.matcher(address);
    if (other.matches()) {
      throw new IllegalArgumentException(
          "give HOST:PORT without \"" + other.group(1) + "\", such as " + DEFAULT);
    }
    if (GRPC_SCHEMES.contains(address.replaceFirst(":.*", "")) && address.contains(":")) {
      return address;
    }
    if (IPV6.matcher(address).matches()) {
      return "[" + address + "]:" + DEFAULT_PORT;
    }
    var parts = HOST_AND_PORT.matcher(address);
    if (!parts.matches()) {
      throw new IllegalArgumentException("\"" + address + "\" is not HOST:PORT");
    }
    return parts.group(1) + ":" + port(address, parts.group(2));
  }

  private static int port(String address, String typed) {
    if (typed == null) {
      return DEFAULT_PORT;
    }
    int port = typed.matches("[0-9]{1,5}") ? Integer.parseInt(typed) : 0;
    if (port < 1 || port > HIGHEST_PORT) {
      throw new IllegalArgumentException(
          "the port of \"" + address + "\" is not a number from 1 to " + HIGHEST_PORT);
    }
    return port;
  }
}
