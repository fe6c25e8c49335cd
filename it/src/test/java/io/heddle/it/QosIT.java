package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Vm;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Qos rules on real switches: the rate of packets, their DSCP, and limits of single ports. */
@Timeout(300)
class QosIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** In bit/s, far apart, so that a busy machine does not matter. */
  private static final double SENT = 20e6;

  private static final double LIMIT = 2e6;

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: s}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s, addresses: ["02:00:00:00:00:01 10.0.0.1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.2"]}
      - {kind: LogicalSwitchPort, name: p3, logical_switch: s, addresses: ["02:00:00:00:00:03 10.0.0.3"]}
      - {kind: Qos, switches: [s], direction: from-lport, priority: 1, match: 'inport == "p1" && udp', action: {dscp: 10}, bandwidth: {rate: 2000}}
      - {kind: Qos, switches: [s], direction: to-lport, priority: 1, match: 'outport == "p2" && icmp4', bandwidth: {rate: 1, burst: 1}}
      """;

  @Test
  void limitsAndMarksPackets() {
    northbound.commit(NETWORK);
    var vm1 = vm(1, hv1, "10.0.0.1/24");
    vm(2, hv2, "10.0.0.2/24");
    var vm3 = vm(3, hv2, "10.0.0.3/24");
    northbound.awaitUp("p1", "p2", "p3");
    northbound.awaitInstalled();
    vm1.assertReaches("10.0.0.3");
    assertTrue(northbound.problems().isEmpty(), () -> northbound.problems().toString());

    try (var capture = vm3.capture("udp")) {
      double received = udp(vm1, vm3, "10.0.0.3");
      assertTrue(received > LIMIT / 4 && received < 2 * LIMIT, "limited to " + received);
      capture.await("tos 0x28", PATIENCE);
    }
    double other = udp(vm3, vm1, "10.0.0.1");
    assertTrue(other > 3 * LIMIT, "not limited, but " + other);

    // The limit of p2 is exceeded at once. Copies of the same packets for p3 pass.
    try (var capture = vm3.capture("icmp")) {
      vm1.tryRun("ping", "-b", "-c", "30", "-i", "0.02", "-W", "1", "10.0.0.255");
      capture.await("seq 30,", PATIENCE);
      long copies = capture.output().lines().filter(line -> line.contains("echo request")).count();
      assertTrue(copies > 25, copies + " of 30 copies arrived:\n" + capture.output());
    }
  }

  private static double udp(Vm from, Vm to, String address) {
    return from.iperf(to, address, "-u", "-t", "4", "-l", "1000", "-b", Long.toString((long) SENT));
  }
}
