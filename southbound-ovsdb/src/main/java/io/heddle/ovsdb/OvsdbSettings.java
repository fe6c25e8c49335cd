package io.heddle.ovsdb;

import io.heddle.model.host.Admission;
import io.heddle.model.net.AddressText;
import io.heddle.tls.Tls;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of the OVSDB side.
 *
 * @param listen address that hosts connect to; port 0 takes any free port
 * @param openFlowAddress IP address that hosts get for their OpenFlow controller. If empty, the
 *     address at which the host reached Heddle, which is right unless there is NAT between them
 * @param openFlowPort TCP port that hosts get for their OpenFlow controller
 * @param openFlowTls whether hosts use TLS for OpenFlow
 * @param ipfixPort UDP port for the samples of hosts; 0 takes any free port
 * @param tls encrypts connections and authenticates hosts by certificate; empty for plain TCP
 * @param admission the machines that may join without a certificate
 * @param maxConnections limit on open connections; further ones are closed at once
 * @param maxMessageBytes limit on the length of a message in bytes; a host that exceeds it is
 *     disconnected
 * @param timing time limits and intervals
 */
@RecordBuilder
public record OvsdbSettings(
    InetSocketAddress listen,
    Optional<String> openFlowAddress,
    int openFlowPort,
    boolean openFlowTls,
    int ipfixPort,
    Optional<Tls> tls,
    Admission admission,
    int maxConnections,
    int maxMessageBytes,
    Timing timing)
    implements OvsdbSettingsBuilder.With {
  /** OVSDB port registered by IANA. */
  public static final int OVSDB_PORT = 6640;

  /** IPFIX port registered by IANA. */
  public static final int IPFIX_PORT = 4739;

  /** OpenFlow port registered by IANA. */
  public static final int OPENFLOW_PORT = 6653;

  /**
   * Time limits and intervals of connections.
   *
   * @param handshake time for a new connection to deliver the host's schema, and again its tables
   * @param probeInterval time between two echo requests to a host
   * @param deadAfter silence after which a connection is closed
   * @param takeover time for a chassis' connection to answer a probe when another connection claims
   *     the chassis
   * @param settling time for Open vSwitch to apply a configuration
   * @param reconnectMin first pause before connecting again to a host with a target
   * @param reconnectMax longest such pause
   * @param absence how long a chassis may be disconnected before a problem is reported
   */
  public record Timing(
      Duration handshake,
      Duration probeInterval,
      Duration deadAfter,
      Duration takeover,
      Duration settling,
      Duration reconnectMin,
      Duration reconnectMax,
      Duration absence) {
    public static Timing defaults() {
      return new Timing(
          Duration.ofSeconds(10),
          Duration.ofSeconds(5),
          Duration.ofSeconds(15),
          Duration.ofSeconds(2),
          Duration.ofSeconds(5),
          Duration.ofMillis(500),
          Duration.ofSeconds(5),
          Duration.ofSeconds(10));
    }
  }

  /** All addresses, the registered ports of OVSDB and OpenFlow, and any port for samples. */
  public static OvsdbSettings defaults() {
    return new OvsdbSettings(
        new InetSocketAddress(OVSDB_PORT),
        Optional.empty(),
        OPENFLOW_PORT,
        false,
        0,
        Optional.empty(),
        Admission.DEFAULT,
        10_000,
        32 << 20,
        Timing.defaults());
  }

  public OvsdbSettings {
    if (openFlowPort < 1 || openFlowPort > 65535) {
      throw new IllegalArgumentException(
          "an OpenFlow port must be from 1 to 65535: " + openFlowPort);
    }
    openFlowAddress
        .filter(a -> AddressText.address(a).isEmpty())
        .ifPresent(
            a -> {
              throw new IllegalArgumentException("hosts need an IP address, not \"" + a + "\"");
            });
  }
}
