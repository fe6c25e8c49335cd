package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Vm;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Access rules that reject the packets of VMs on the same and on another host. */
@Timeout(300)
class RejectionIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** The rule applies to the answers as well. */
  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: s}
      - {kind: PortGroup, name: g}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s, port_groups: [g], addresses: ["02:00:00:00:00:01 10.0.0.1 fd00::1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.2 fd00::2"]}
      - {kind: LogicalSwitchPort, name: p3, logical_switch: s, port_groups: [g], addresses: ["02:00:00:00:00:03 10.0.0.3 fd00::3"]}
      - {kind: Acl, port_groups: [g], direction: to-lport, priority: 1000, action: reject, match: "outport == @g && ip && !icmp"}
      """;

  /** Without connection tracking, resets need a rule. */
  private static final String RESETS =
      "- {kind: Acl, switches: [s], direction: to-lport, priority: 1002, action: allow, match: '!ct.trk && tcp.src == 9'}";

  /** Makes the switch track connections. */
  private static final String STATEFUL =
      "- {kind: Acl, switches: [s], direction: to-lport, priority: 1001, action: allow-related,"
          + " match: tcp.dst == 22}";

  private static final String UDP = "exec 3<>/dev/udp/%s/9; echo >&3; timeout 20 cat <&3";

  /** Sends again after some time without an answer, as programs that use UDP do. */
  private static final String PATIENT_UDP =
      "exec 3<>/dev/udp/%s/9; for i in {1..10}; do echo >&3; timeout 3 cat <&3;"
          + " [ $? = 124 ] || break; done";

  private static final String TCP = "timeout 20 bash -c 'exec 3<>/dev/tcp/%s/9'";

  /** Some seconds of packets, far more than are answered. */
  private static final int CONNECTIONS = 40_000;

  private static final int FIRST_PORT = 20_000;

  @ParameterizedTest
  @ValueSource(strings = {"geneve", "vxlan"})
  void aSenderGetsOneAnswer(String encapsulation) {
    encapsulation(encapsulation);
    northbound.commit(NETWORK + RESETS);
    var vm1 = vm(1, hv1, "10.0.0.1/24,fd00::1/64");
    var vm2 = vm(2, hv1, "10.0.0.2/24,fd00::2/64");
    vm(3, hv2, "10.0.0.3/24,fd00::3/64");
    northbound.awaitUp("p1", "p2", "p3");
    northbound.awaitInstalled();
    assertRefused(vm1);
    northbound.awaitInstalled(northbound.commit(STATEFUL));
    assertRefused(vm1);
    var connections = hv1.appctl("dpctl/dump-conntrack");
    var closed = connections.lines().filter(line -> line.contains("dport=9)")).toList();
    assertTrue(
        !closed.isEmpty()
            && closed.stream()
                .filter(line -> line.startsWith("tcp"))
                .allMatch(line -> line.contains("TIME_WAIT") || line.contains("CLOS")),
        connections);

    long before = errors(vm1);
    var other =
        CompletableFuture.runAsync(
            () -> {
              Northbound.await("answers", PATIENCE, () -> errors(vm1) > before);
              assertRefusedDespiteLosses(vm2);
            });
    // Each lost packet delays the other sender by seconds, and the flood must outlast it.
    long sent = 0;
    do {
      vm1.connect("10.0.0.3", 9, FIRST_PORT, CONNECTIONS, 1);
      sent += CONNECTIONS;
    } while (!other.isDone());
    other.join();
    long answers = errors(vm1) - before;
    assertTrue(answers < sent / 2, answers + " answers to " + sent + " packets");
  }

  private static void assertRefused(Vm vm) {
    for (var address : List.of("10.0.0.3", "fd00::3")) {
      vm.assertReaches(address);
      long before = errors(vm);
      var udp = vm.tryRun("bash", "-c", UDP.formatted(address));
      assertTrue(udp.contains("Connection refused"), udp);
      var tcp = vm.tryRun("bash", "-c", TCP.formatted(address));
      assertTrue(tcp.contains("Connection refused"), tcp);
      // ICMP is not rejected.
      vm.assertReaches(address);
      assertEquals(1, errors(vm) - before, "only the UDP packet is answered with an ICMP error");
    }
  }

  /** The queues of a flooded switch may drop any single packet. */
  private static void assertRefusedDespiteLosses(Vm vm) {
    for (var address : List.of("10.0.0.3", "fd00::3")) {
      for (var program : List.of(PATIENT_UDP, TCP)) {
        var output = vm.tryRun("bash", "-c", program.formatted(address));
        assertTrue(output.contains("Connection refused"), output);
      }
    }
  }

  /** ICMP errors of both families that the VM has received. */
  private static long errors(Vm vm) {
    return vm.run("nstat", "-asz", "IcmpInDestUnreachs", "Icmp6InDestUnreachs")
        .lines()
        .filter(line -> line.startsWith("Icmp"))
        .mapToLong(line -> Long.parseLong(line.split("\\s+", -1)[1]))
        .sum();
  }
}
