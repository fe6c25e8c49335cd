package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Host;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two hosts with a common physical network need no tunnel between them; a third host does. */
@Timeout(300)
class DirectRoutingIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: rack}
      - {kind: LogicalSwitchPort, name: wire, logical_switch: rack, type: localnet, addresses: [unknown], options: {network_name: rack, direct_router: pods}}
      """;

  /** Each host has a switch of its own, with a subnet of the pool. */
  private static final String PODS =
      """
      - {kind: LogicalSwitchPort, name: p1, logical_switch: pods-hv1, addresses: ["02:00:00:00:00:01 dynamic"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: pods-hv2, addresses: ["02:00:00:00:00:02 dynamic"]}
      - {kind: LogicalSwitchPort, name: p3, logical_switch: pods-hv3, addresses: ["02:00:00:00:00:03 dynamic"]}
      """;

  private List<Host> neighbours() {
    return List.of(hv1, hv2);
  }

  private void connect() {
    for (int i = 0; i < neighbours().size(); i++) {
      neighbours()
          .get(i)
          .vsctl(
              "set",
              "Open_vSwitch",
              ".",
              "external_ids:ovn-bridge-mappings=rack:br-phys",
              "external_ids:ovn-chassis-mac-mappings=\"rack:0e:00:00:00:ff:0" + (i + 1) + "\"");
    }
  }

  @AfterEach
  void disconnect() {
    for (var host : neighbours()) {
      for (var key : List.of("ovn-bridge-mappings", "ovn-chassis-mac-mappings")) {
        host.vsctl("remove", "Open_vSwitch", ".", "external_ids", key);
      }
    }
  }

  private void transport(String value) {
    nbctl("--wait=hv", "set", "Logical_Router", "pods", "options:transport=" + value);
  }

  @Test
  void neighboursSendPacketsWithoutTunnels() {
    connect();
    // As in docs/api.md.
    var options = "options:subnet_pool=10.244.0.0/16";
    nbctl("lr-add", "pods", "--", "set", "Logical_Router", "pods", options);
    northbound.commit(NETWORK);
    Northbound.await(
        "the switches of the hosts",
        PATIENCE,
        () -> northbound.rows(LogicalSwitch.class).size() == 1 + shared.hosts.size());
    northbound.commit(PODS);
    var vm1 = vm(1, hv1, "10.244.0.2/24", "10.244.0.1");
    vm(2, hv2, "10.244.1.2/24", "10.244.1.1");
    vm(3, hv3, "10.244.2.2/24", "10.244.2.1");
    northbound.awaitUp("p1", "p2", "p3");
    Northbound.await(
        "the links to the physical network",
        PATIENCE,
        () ->
            northbound.rows(PortBinding.class).stream()
                    .filter(row -> row.getLogicalPort().equals("wire"))
                    .count()
                == 2);
    northbound.awaitInstalled();
    vm1.assertReaches("10.244.1.2");
    vm1.assertReaches("10.244.2.2");

    try (var capture = hv1.capture("icmp");
        var ping = vm1.startPing("10.244.1.2", Duration.ofMillis(20))) {
      transport("direct");
      // Frames on the cable without another header around them.
      capture.await("10.244.0.2 > 10.244.1.2: ICMP echo request", PATIENCE);
      var packets = capture.await("10.244.1.2 > 10.244.0.2: ICMP echo reply", PATIENCE);
      assertTrue(packets.contains("0e:00:00:00:ff:01 > 0e:00:00:00:ff:02"), packets);
      transport("tunnel");
      transport("auto");
      var result = ping.stop();
      assertTrue(result.lossless(), result::toString);
    }
    try (var capture = hv1.capture("udp port 6081 or udp port 4789")) {
      vm1.awaitReaches("10.244.2.2", PATIENCE);
      capture.await("10.244.0.2 > 10.244.2.2", PATIENCE);
    }
  }
}
