package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import io.heddle.v1.NetworkFunctionGroup;
import io.heddle.v1.ServiceMonitor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Linux bridges as network functions between a client and a server. */
@Timeout(300)
class NetworkFunctionIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: s}
      - {kind: PortGroup, name: servers}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s, addresses: ["02:00:00:00:00:01 10.0.0.1 fd00::1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.2 fd00::2"], port_groups: [servers]}
      - {kind: LogicalSwitchPort, name: p3, logical_switch: s, options: {is-nf: "true"}}
      - {kind: LogicalSwitchPort, name: p4, logical_switch: s, options: {is-nf: "true"}}
      - {kind: LogicalSwitchPort, name: p5, logical_switch: s, options: {is-nf: "true"}}
      - {kind: LogicalSwitchPort, name: p6, logical_switch: s, options: {is-nf: "true"}}
      - {kind: NetworkFunction, name: one, id: 1, inport: p3, outport: p4}
      - {kind: NetworkFunction, name: two, id: 2, inport: p5, outport: p6}
      - {kind: NetworkFunctionGroup, name: walls, id: 1, mode: inline, network_function: [one, two]}
      - {kind: Acl, port_groups: [servers], direction: to-lport, priority: 1, action: drop, match: "outport == @servers && ip"}
      - {kind: Acl, port_groups: [servers], direction: to-lport, priority: 2, action: allow-related, network_function_group: walls,
         match: "outport == @servers && (icmp4.type == 8 || icmp6.type == 128 || tcp.dst == 5201)"}
      """;

  private static final String CHECK =
      """
      - {kind: NetworkFunctionHealthCheck, name: check, network_functions: [one, two], options: {interval: "1", timeout: "1", failure_count: "3"}}
      """;

  /** Creates the VM of two ports, which forwards frames between them. */
  private Vm function(int inport, Host host) {
    var vm = vm(inport, host, "-");
    var namespace = vm.run("ip", "netns", "identify").strip();
    vm(inport + 1, host, "-")
        .run("sh", "-ec", "ip link set eth0 down; ip link set eth0 name eth1 netns " + namespace);
    vm.run(
        "sh",
        "-ec",
        "ip link add br0 up type bridge; ip link set eth0 master br0; ip link set eth1 master br0 up");
    return vm;
  }

  private static void forward(Vm function, boolean works) {
    function.run("ip", "link", "set", "br0", works ? "up" : "down");
  }

  /** Whether a ping is answered that is sent in fragments. */
  private static boolean passesFragments(Vm client, String address) {
    var ping =
        client.tryRun("ping", "-n", "-c", "3", "-i", "0.2", "-W", "2", "-s", "4000", address);
    return ping.contains("bytes from");
  }

  private void awaitStatuses(String one, String two) {
    var wanted = Map.of("p4", one, "p6", two);
    Northbound.await(
        "the functions to be " + wanted,
        PATIENCE,
        () ->
            northbound.rows(ServiceMonitor.class).stream()
                .collect(
                    Collectors.toMap(ServiceMonitor::getLogicalPort, ServiceMonitor::getStatus))
                .equals(wanted));
    northbound.awaitInstalled();
  }

  /** Waits until the group's row names a function, or none if the name is empty. */
  private void awaitActive(String name) {
    Northbound.await(
        "the active function to be " + name,
        PATIENCE,
        () -> {
          var active = northbound.rows(NetworkFunctionGroup.class).get(0);
          return name.isEmpty()
              ? !active.hasNetworkFunctionActive()
              : active.getNetworkFunctionActive().equals(northbound.uuid("NetworkFunction", name));
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"geneve", "vxlan"})
  void packetsPassTheFunctionThatWorks(String type) {
    encapsulation(type);
    northbound.commit(NETWORK);
    var client = vm(1, hv1, "10.0.0.1/24,fd00::1/64");
    var server = vm(2, hv2, "10.0.0.2/24,fd00::2/64");
    var one = function(3, hv3);
    var two = function(5, hv1);
    northbound.awaitUp("p1", "p2", "p3", "p4", "p5", "p6");
    awaitActive("one");
    northbound.awaitInstalled();
    var addresses = List.of("10.0.0.2", "fd00::2");
    for (var address : addresses) {
      client.awaitReaches(address, PATIENCE);
      assertTrue(passesFragments(client, address));
    }
    assertTrue(client.iperf(server, "10.0.0.2", "-t", "1") > 0);
    withoutController(() -> client.awaitReaches("10.0.0.2", PATIENCE));

    // There is no way around it.
    forward(one, false);
    for (var address : addresses) {
      assertFalse(client.reaches(address));
      assertFalse(passesFragments(client, address));
    }

    northbound.commit(CHECK);
    awaitStatuses("offline", "online");
    awaitActive("two");
    client.awaitReaches("10.0.0.2", PATIENCE);

    // The second function stays active when the first one works again.
    forward(one, true);
    awaitStatuses("online", "online");
    var before = sent(one);
    assertEquals(20, client.pingAnswered("10.0.0.2", 20, Duration.ofMillis(10)).received());
    assertTrue(sent(one) - before < 20, "it got only probes");
    awaitActive("two");

    forward(one, false);
    forward(two, false);
    awaitStatuses("offline", "offline");
    awaitActive("");
    assertFalse(client.reaches("10.0.0.2"));
    northbound.commit(
        "- {kind: NetworkFunctionGroup, name: walls, id: 1, mode: inline, network_function: [one, two], fallback: fail-open}");
    client.awaitReaches("10.0.0.2", PATIENCE);
  }

  /** The number of frames that a function has sent from its inport. */
  private static long sent(Vm function) {
    return Long.parseLong(function.run("cat", "/sys/class/net/eth0/statistics/tx_packets").strip());
  }
}
