package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Capture;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Mirrors copy a VM's pings to places where tcpdump sees them. */
@Timeout(300)
class MirrorIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String REQUEST = "10.0.0.1 > 10.0.0.2: ICMP echo request";
  private static final String REPLY = "10.0.0.2 > 10.0.0.1: ICMP echo reply";
  private static final String SINK = "br-sink";

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: blue}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: blue, addresses: ["02:00:00:00:00:01 10.0.0.1"], mirror_rules: [m]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: blue, addresses: ["02:00:00:00:00:02 10.0.0.2"]}
      - {kind: LogicalSwitchPort, name: p3, logical_switch: blue, addresses: ["02:00:00:00:00:03"], port_security: ["02:00:00:00:00:03"]}
      """;

  private Vm vm1;

  /**
   * Starts the network with a mirror of p1.
   *
   * @param mirror its columns besides the name
   */
  private void start(String mirror) {
    northbound.commit("- {kind: Mirror, name: m, " + mirror + "}\n" + NETWORK);
    vm1 = vm(1, hv1, "10.0.0.1/24");
    vm(2, hv2, "10.0.0.2/24");
    northbound.awaitUp("p1", "p2");
    vm1.assertReaches("10.0.0.2");
  }

  /** Pings until the capture has requests and replies, also without the controller. */
  private void seesPings(Capture capture) {
    var ping = vm1.startPing("10.0.0.2", Duration.ofMillis(200));
    capture.await(REQUEST, PATIENCE);
    capture.await(REPLY, PATIENCE);
    ping.stop();
    int before = capture.output().length();
    withoutController(
        () -> {
          var result = vm1.pingAnswered("10.0.0.2", 5, Duration.ofMillis(100));
          assertTrue(result.lossless(), result::toString);
          Northbound.await(
              "copies without the controller",
              PATIENCE,
              () -> capture.output().substring(before).contains(REPLY));
        });
  }

  private static String underlayAddress(Host host) {
    return host.vsctl("get", "Open_vSwitch", ".", "external_ids:ovn-encap-ip")
        .replace("\"", "")
        .strip();
  }

  @Test
  void toAnInterfaceOfTheHost() {
    start("type: local, filter: both, sink: mon");
    assertTrue(
        northbound.problems().stream().anyMatch(p -> p.getMessage().contains("mirror-id=mon")),
        () -> "no problem names the missing interface: " + northbound.problems());
    hv1.vsctl(
        "add-port",
        "br-int",
        "mon0",
        "--",
        "set",
        "Interface",
        "mon0",
        "type=internal",
        "external_ids:mirror-id=mon");
    try {
      hv1.run("ip", "link", "set", "mon0", "up");
      try (var capture = hv1.capture("mon0", "icmp")) {
        seesPings(capture);
      }
    } finally {
      hv1.vsctl("del-port", "mon0");
    }
  }

  @Test
  void toAnotherMachineByGre() {
    byTunnel("gre", "options:key=7", "key=0x7");
  }

  @Test
  void toAnotherMachineByErspan() {
    byTunnel("erspan", "options:key=7 options:erspan_ver=1", "(0x88be)");
  }

  /**
   * The other machine is hv3, where Open vSwitch unpacks the frames.
   *
   * @param header what tcpdump prints for the packets between the machines
   */
  private void byTunnel(String type, String options, String header) {
    start("type: %s, index: 7, filter: both, sink: %s".formatted(type, underlayAddress(hv3)));
    var datapath = hv3.vsctl("get", "Bridge", "br-int", "datapath_type").strip();
    var command =
        ("add-br br-sink -- set Bridge br-sink datapath_type=%s -- add-port br-sink sink0 -- set"
                + " Interface sink0 type=%s options:remote_ip=%s %s")
            .formatted(datapath, type, underlayAddress(hv1), options);
    hv3.vsctl(command.split(" "));
    try {
      // The bridge must not learn where the VMs are, or it drops frames between them.
      hv3.ofctl("add-flow", SINK, "priority=1,actions=LOCAL");
      hv3.run("ip", "link", "set", SINK, "up");
      try (var capture = hv3.capture(SINK, "icmp");
          var wire = hv1.capture("proto gre")) {
        seesPings(capture);
        wire.await(header, PATIENCE);
      }
    } finally {
      hv3.vsctl("del-br", SINK);
    }
  }

  @Test
  void toAPortOnAnotherHost() {
    start("type: lport, filter: both, sink: p3");
    var monitor = vm(3, hv3, "-");
    northbound.awaitUp("p3");
    try (var capture = monitor.capture("icmp")) {
      seesPings(capture);
      assertFalse(capture.output().contains("10.0.0.3"), capture::output);
    }
  }
}
