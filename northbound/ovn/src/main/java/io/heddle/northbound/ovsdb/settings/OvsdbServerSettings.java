package io.heddle.northbound.ovsdb.settings;

import io.heddle.northbound.access.AccessControl;
import io.heddle.tls.Tls;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * The address, encryption, permissions and limits of the OVSDB server.
 *
 * @param tls empty for plain TCP
 * @param access the roles of clients
 */
public record OvsdbServerSettings(
    InetSocketAddress address, Optional<Tls> tls, AccessControl access, OvsdbLimits limits) {
  /** Local clients only, because plain TCP does not authenticate clients. */
  public static final String DEFAULT_ADDRESS = "127.0.0.1";

  /** The standard port of OVN's northbound database. */
  public static final int DEFAULT_PORT = 6641;

  /** The standard port of OVN's southbound database. */
  public static final int SOUTHBOUND_PORT = 6642;

  /** Idle seconds after which a client gets an echo request. */
  public static final int DEFAULT_PROBE = 15;

  public OvsdbServerSettings(InetSocketAddress address, OvsdbLimits limits) {
    this(address, Optional.empty(), AccessControl.withoutFile(), limits);
  }

  public OvsdbServerSettings(String address, int port) {
    this(new InetSocketAddress(address, port), OvsdbLimits.DEFAULT);
  }

  /** Changes the limit {@code probe}, in seconds. */
  public OvsdbServerSettings withProbe(int seconds) {
    if (seconds < 1) {
      throw new IllegalArgumentException(
          "northbound.probe is " + seconds + "; it must be at least 1 second");
    }
    return new OvsdbServerSettings(
        address, tls, access, limits.withProbe(Duration.ofSeconds(seconds)));
  }

  public OvsdbServerSettings withTls(Optional<Tls> otherTls) {
    return new OvsdbServerSettings(address, otherTls, access, limits);
  }

  public OvsdbServerSettings withAccess(AccessControl otherAccess) {
    return new OvsdbServerSettings(address, tls, otherAccess, limits);
  }
}
