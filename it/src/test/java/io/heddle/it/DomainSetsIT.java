package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.it.lab.Vm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A VM may ping only the addresses that its DNS server, another VM, has returned for some names.
 */
@Timeout(300)
class DomainSetsIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String SERVER = "@10.0.0.2";
  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: s}
      - {kind: PortGroup, name: g}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s, port_groups: [g], addresses: ["02:00:00:00:00:01"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02"]}
      - {kind: DomainSet, name: names, domains: ["*.test"], servers: [10.0.0.2, "fd00::2"], clients: [g]}
      - {kind: Acl, port_groups: [g], direction: from-lport, priority: 2, action: allow-related,
         match: "inport == @g && (udp.dst == 53 || tcp.dst == 53 || ip4.dst == $names || ip6.dst == $names)"}
      - {kind: Acl, port_groups: [g], direction: from-lport, priority: 1, action: drop, match: "inport == @g && ip"}
      """;

  private static String dig(Vm vm, String... words) {
    var line = Stream.concat(Stream.of("dig", "+short", "+time=5", "+tries=1"), Stream.of(words));
    return vm.tryRun(line.toArray(String[]::new)).strip();
  }

  @Test
  void answersOfTheTrustedServerOpenTheirAddresses() {
    northbound.commit(NETWORK);
    var client = vm(1, hv1, "10.0.0.1/24,fd00::1/64");
    var server = vm(2, hv2, "10.0.0.2/24,10.0.0.3/24,10.0.0.4/24,10.0.0.5/24,fd00::2/64");
    northbound.awaitUp("p1", "p2");
    northbound.awaitInstalled();
    var many =
        IntStream.range(1, 200).mapToObj(i -> "10.0.1." + i).collect(Collectors.joining(","));
    try (var resolver =
        server.start(
            Path.of("lab/resolver").toAbsolutePath().toString(),
            "10.0.0.2,10.0.0.3,fd00::2",
            "300",
            "a.test=10.0.0.3,fd00::2",
            "large.test=" + many + ",10.0.0.4",
            "long.example=" + many.substring(0, many.indexOf(",10.0.1.81")),
            "late.test=10.0.0.5")) {
      resolver.await(output -> output.contains("ready"), PATIENCE);
      assertEquals("10.0.0.3", dig(client, "@10.0.0.3", "a.test"));
      assertFalse(client.reaches("10.0.0.3"));

      assertEquals("10.0.0.3", dig(client, SERVER, "a.test"));
      client.assertReaches("10.0.0.3");
      assertEquals("fd00::2", dig(client, "@fd00::2", "+tcp", "a.test", "AAAA"));
      client.assertReaches("fd00::2");
      for (var address : List.of(SERVER, "@fd00::2")) {
        assertEquals(
            80,
            dig(client, address, "+bufsize=4096", "+ignore", "long.example").lines().count(),
            "1,310 bytes by UDP");
      }
      // Fragments, and then several segments.
      assertEquals(200, dig(client, SERVER, "+bufsize=4096", "large.test").lines().count());
      client.assertReaches("10.0.0.4");

      BooleanSupplier answered =
          () -> dig(client, SERVER, "+time=1", "late.test").equals("10.0.0.5");
      withoutController(
          () -> {
            Northbound.await("an answer without a controller", PATIENCE, answered);
            assertFalse(client.reaches("10.0.0.5"));
            client.assertReaches("10.0.0.3");
          });
      Northbound.await(
          "the late address",
          PATIENCE,
          () -> answered.getAsBoolean() && client.reaches("10.0.0.5"));
    }
  }
}
