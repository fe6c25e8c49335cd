package io.heddle.openflow;

import io.heddle.model.host.Admission;
import io.heddle.tls.Tls;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of the OpenFlow side.
 *
 * @param listen address that switches connect to; port 0 takes any free port
 * @param tls encrypts connections and authenticates switches by certificate; empty for plain TCP
 * @param admission the machines that may connect without a certificate
 * @param keepalive longest silence until a switch is sent an echo request
 * @param silenceLimit silence after which the connection is closed
 * @param handshakeLimit time for a connection to complete the OpenFlow handshake
 * @param replyLimit time for a switch to answer any request, a large bundle included
 * @param strangerGrace how long a datapath ID may be unknown before a problem is reported
 * @param strangerLimit time after which the connection of an unknown switch is closed
 * @param retry how long an unusable connection is held before it is closed and the switch
 *     reconnects
 * @param resync how often a switch's flows are compared with its plan; zero for only at connect
 * @param absence how long a missing switch is waited for before a problem is reported. Longer than
 *     Open vSwitch's longest pause between connection attempts (8 s by default)
 * @param waitingConnections limit on open connections without a chassis
 */
@RecordBuilder
public record OpenflowSettings(
    InetSocketAddress listen,
    Optional<Tls> tls,
    Admission admission,
    Duration keepalive,
    Duration silenceLimit,
    Duration handshakeLimit,
    Duration replyLimit,
    Duration strangerGrace,
    Duration strangerLimit,
    Duration retry,
    Duration resync,
    Duration absence,
    int waitingConnections)
    implements OpenflowSettingsBuilder.With {
  /** OpenFlow port assigned by IANA. */
  public static final int PORT = 6653;

  /** Of so many periodic comparisons of a switch, one reads all flows, and the others a summary. */
  static final int COMPARISONS = 6;

  /** The shortest time between two readings of a switch's meters. */
  Duration meterReadings() {
    return keepalive.multipliedBy(3);
  }

  /** The time between two rounds of probes. Their answers make echo requests unnecessary. */
  Duration conntrackProbes() {
    return keepalive.multipliedBy(4).dividedBy(5);
  }

  public static OpenflowSettings defaults() {
    return new OpenflowSettings(
        new InetSocketAddress(PORT),
        Optional.empty(),
        Admission.DEFAULT,
        Duration.ofSeconds(5),
        Duration.ofSeconds(20),
        Duration.ofSeconds(10),
        Duration.ofSeconds(60),
        Duration.ofSeconds(5),
        Duration.ofMinutes(10),
        Duration.ofSeconds(5),
        Duration.ofMinutes(10),
        Duration.ofSeconds(10),
        1_024);
  }
}
