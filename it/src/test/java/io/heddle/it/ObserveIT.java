package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Vm;
import io.heddle.model.observation.ObservationLimits;
import io.heddle.northbound.client.Heddlectl;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code heddlectl observe} with the samples of real hosts. */
@Timeout(300)
class ObserveIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(40);

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: blue}
      - {kind: LogicalSwitch, name: red}
      - {kind: LogicalRouter, name: r}
      - {kind: LogicalRouterPort, name: r-blue, logical_router: r, mac: "0e:00:00:00:00:01", networks: [10.0.1.1/24]}
      - {kind: LogicalRouterPort, name: r-red, logical_router: r, mac: "0e:00:00:00:00:02", networks: [10.0.2.1/24]}
      - {kind: LogicalSwitchPort, name: blue-r, logical_switch: blue, type: router, addresses: [router], options: {router-port: r-blue}}
      - {kind: LogicalSwitchPort, name: red-r, logical_switch: red, type: router, addresses: [router], options: {router-port: r-red}}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: blue, addresses: ["02:00:00:00:00:01 10.0.1.11 fd00::11"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: blue, addresses: ["02:00:00:00:00:02 10.0.1.12 fd00::12"]}
      - {kind: LogicalSwitchPort, name: p3, logical_switch: red, addresses: ["02:00:00:00:00:03 10.0.2.13"]}
      - {kind: LogicalSwitchPort, name: p4, logical_switch: red, addresses: ["02:00:00:00:00:04 10.0.2.14"]}
      - {kind: Acl, name: no-ping, switches: [blue], direction: to-lport, priority: 20, action: drop, match: 'outport == "p2" && icmp4'}
      - {kind: Acl, name: no-ssh, switches: [blue], direction: from-lport, priority: 20, action: reject, match: tcp.dst == 22}
      - {kind: Acl, name: no-discard, switches: [blue], direction: from-lport, priority: 20, action: drop, match: udp.dst == 9}
      - {kind: Acl, name: rest, switches: [blue], direction: to-lport, priority: 10, action: allow-related, match: 'outport == "p2"'}
      - {kind: LogicalRouterPolicy, logical_router: r, priority: 5, action: drop, match: tcp.dst == 25}
      """;

  private String observe(String... options) {
    var out = new StringWriter();
    var words = new ArrayList<>(List.of("observe", "-s", "127.0.0.1:" + controller.ports().grpc()));
    words.addAll(List.of(options));
    var writer = new PrintWriter(out);
    assertEquals(0, Heddlectl.run(writer, writer, words.toArray(String[]::new)), out::toString);
    return out.toString().replaceAll(" +", " ");
  }

  private void awaitLine(String line, String... filters) {
    var options = Stream.concat(Stream.of("--once"), Stream.of(filters)).toArray(String[]::new);
    try {
      Northbound.await(line, PATIENCE, () -> observe(options).contains(line));
    } catch (AssertionError e) {
      throw new AssertionError(line + " is missing in\n" + observe("--once"), e);
    }
  }

  /** Sends one SYN. */
  private static void connect(Vm vm, String address, int port) {
    var once = "import socket, sys; s = socket.socket(); s.settimeout(0.2); s.connect_ex((%s, %d))";
    vm.run("/usr/bin/python3", "-c", once.formatted("'" + address + "'", port));
  }

  private String collectors() {
    return hv1.vsctl("--bare", "--columns=id", "list", "Flow_Sample_Collector_Set").strip();
  }

  @Test
  void showsWhatWasAcceptedAndDroppedAndByWhichRow() {
    northbound.commit(NETWORK);
    var vm1 = vm(1, hv1, "10.0.1.11/24,fd00::11/64", "10.0.1.1");
    vm(2, hv2, "10.0.1.12/24,fd00::12/64", "10.0.1.1");
    var vm3 = vm(3, hv2, "10.0.2.13/24", "10.0.2.1");
    northbound.awaitUp("p1", "p2", "p3");
    assertTrue(observe("--once").contains("Nothing is observed"));
    assertEquals("", collectors());

    assertTrue(observe("--start", "--switch", "blue").contains("Observing 1 switch: 1 in 1"));
    vm1.ping("10.0.1.12", 1, Duration.ofMillis(50));
    awaitLine(
        "dropped p1 (10.0.1.11) p2 (10.0.1.12) icmp 1 to-lport ACL: no-ping (in blue on hv2)");
    assertFalse(observe("--once", "--verdict", "accepted").contains("p2"));

    assertTrue(vm1.pingAnswered("fd00::12", 5, Duration.ofMillis(50)).lossless());
    awaitLine("accepted p1 (fd00::11) p2 (fd00::12) icmp ", "--rule", "rest");
    connect(vm1, "10.0.1.12", 22);
    awaitLine("rejected p1 (10.0.1.11) p2 (10.0.1.12) tcp/22 1 from-lport ACL: no-ssh");
    connect(vm1, "10.0.2.13", 25);
    awaitLine("p3 (10.0.2.13) tcp/25 1 router policy: drop tcp.dst == 25 (in r on hv1)");
    connect(vm1, "203.0.113.1", 443);
    awaitLine("203.0.113.1 tcp/443 1 the router has no route", "--address", "203.0.113.0/24");

    // The switch red has no ACLs, and is not observed yet.
    connect(vm3, "10.0.2.14", 81);
    observe("--start");
    connect(vm3, "10.0.1.11", 82);
    awaitLine("accepted p3 (10.0.2.13) p1 (10.0.1.11) tcp/82", "--port", "p3");
    assertFalse(observe("--once").contains("tcp/81"));

    floodIsLimitedOnTheHost(vm1);

    observe("--stop");
    assertTrue(observe("--stop", "--switch", "blue").contains("Nothing is observed"));
    Northbound.await("no collectors", PATIENCE, () -> collectors().isEmpty());
    assertFalse(String.join("\n", hv1.flows("br-int")).contains("resubmit(,245)"));
  }

  private void floodIsLimitedOnTheHost(Vm vm) {
    long begun = System.nanoTime();
    vm.run("bash", "-c", "exec 3>/dev/udp/10.0.1.12/9; for i in {1..20000}; do echo >&3; done");
    vm.awaitReaches("fd00::12", PATIENCE);
    var found =
        Pattern.compile("udp/9 (\\d+) from-lport ACL: no-discard").matcher(observe("--once"));
    assertTrue(found.find());
    long seconds = Duration.ofNanos(System.nanoTime() - begun).toSeconds() + 1;
    assertTrue(Long.parseLong(found.group(1)) <= ObservationLimits.RATE * (seconds + 1));
    Northbound.await(
        "the meter's count",
        PATIENCE,
        () -> observe("--once").matches("(?s).*\\. [1-9]\\d* packets were not sampled, [^;]*"));
  }
}
