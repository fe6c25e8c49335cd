package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Table;
import io.heddle.it.lab.Host.Cable;
import io.heddle.it.lab.Vm;
import io.heddle.northbound.client.Heddlectl;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code heddlectl trace --live} finds out where real pings get lost. */
@Timeout(300)
class LiveTraceIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration OFTEN = Duration.ofMillis(100);

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: blue}
      - {kind: LogicalSwitch, name: red}
      - {kind: LogicalRouter, name: r1}
      - {kind: LogicalRouterPort, name: r1-blue, logical_router: r1, mac: "0e:00:00:00:00:01", networks: [10.0.1.1/24]}
      - {kind: LogicalRouterPort, name: r1-red, logical_router: r1, mac: "0e:00:00:00:00:02", networks: [10.0.2.1/24]}
      - {kind: LogicalSwitchPort, name: blue-r1, logical_switch: blue, type: router, addresses: [router], options: {router-port: r1-blue}}
      - {kind: LogicalSwitchPort, name: red-r1, logical_switch: red, type: router, addresses: [router], options: {router-port: r1-red}}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: blue, addresses: ["02:00:00:00:00:01 10.0.1.10"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: red, addresses: ["02:00:00:00:00:02 10.0.2.10"]}
      - {kind: Acl, name: ping, switches: [red], direction: to-lport, priority: 9, action: allow-related, match: icmp4}
      """;

  /** Runs the command until its output contains a text: counters lag, also behind a change. */
  private void finds(int status, String part, String... options) {
    var last = new AtomicReference<String>("");
    Northbound.await(
        part,
        PATIENCE,
        () -> {
          var out = new StringWriter();
          int code =
              Heddlectl.run(new PrintWriter(out, true), new PrintWriter(out, true), words(options));
          last.set("status " + code + "\n" + out);
          return out.toString().contains(part);
        });
    assertTrue(last.get().startsWith("status " + status), last.get());
  }

  private String[] words(String... options) {
    var server = Stream.of("--server", "127.0.0.1:" + controller.ports().grpc());
    var words = Stream.concat(Stream.of("trace", "p1", "p2", "--live"), Stream.of(options));
    return Stream.concat(words, server).toArray(String[]::new);
  }

  private static void answersPings(Vm vm, boolean answers) {
    var setting = "/proc/sys/net/ipv4/icmp_echo_ignore_all";
    vm.run("sh", "-c", "echo %d > %s".formatted(answers ? 0 : 1, setting));
  }

  @Test
  void namesTheFirstStepThatPacketsDoNotReach() {
    northbound.commit(NETWORK);
    var vm1 = vm(1, hv1, "10.0.1.10/24", "10.0.1.1");
    var vm2 = vm(2, hv2, "10.0.2.10/24", "10.0.2.1");
    northbound.awaitUp("p1", "p2");
    northbound.awaitInstalled();
    vm1.assertReaches("10.0.2.10");
    finds(0, "no such packets were seen in 2 s", "--seconds", "2");

    try (var ping = vm1.startPing("10.0.2.10", OFTEN)) {
      finds(0, "real packets from p1 reach p2, and replies return");
      answersPings(vm2, false);
      finds(1, "packets reach p2 on hv2, but no replies come from there");
      answersPings(vm2, true);

      hv2.unplug(Cable.UNDERLAY);
      finds(1, "packets reach hv1 and its tunnel to hv2, but hv2 receives none: check");
      hv2.plug(Cable.UNDERLAY);

      // The flow that finds the router's port.
      hv1.ofctl(
          "del-flows",
          "br-int",
          "table=%d,dl_dst=0e:00:00:00:00:01/ff:7f:ff:ff:ff:ff"
              .formatted(Table.SWITCH_IN_LOOKUP.number()));
      finds(1, "missing: SWITCH_IN_LOOKUP", "--seconds", "0");
      assertTrue(ping.stop().received() > 0);
    }
    hv2.killVswitchd();
    finds(1, "hv2: its switch is not connected", "--seconds", "0");
    hv2.startVswitchd();
  }
}
