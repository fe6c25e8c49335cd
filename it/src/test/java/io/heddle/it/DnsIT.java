package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Capture;
import io.heddle.it.lab.RunningProgram;
import io.heddle.it.lab.Vm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A VM asks for names; its resolver is another VM, which only listens. */
@Timeout(300)
class DnsIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String RESOLVER = "10.0.0.2";

  private static final String NETWORK =
      """
      - kind: Dns
        uuid: 00000000-0000-4000-8000-000000000053
        records: {vm-a.example.org: "10.0.0.1 fd00::1", 1.0.0.10.in-addr.arpa: vm-a.example.org}
      - {kind: LogicalSwitch, name: s, dns_records: [00000000-0000-4000-8000-000000000053]}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s, addresses: ["02:00:00:00:00:01 10.0.0.1 fd00::1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.2 fd00::2"]}
      """;

  /** Asks the resolver for a name, some thousand times a second, from one socket or from many. */
  private static final String FLOOD =
      """
      import socket, sys, time
      sockets = [socket.socket(socket.AF_INET, socket.SOCK_DGRAM) for i in range(int(sys.argv[1]))]
      query = bytes([0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 1, 120, 0, 0, 1, 0, 1])
      while True:
          for i in range(40):
              sockets[i % len(sockets)].sendto(query, ("10.0.0.2", 53))
          time.sleep(0.01)
      """;

  @TempDir Path folder;

  private static String ask(Vm vm, String name) {
    return vm.tryRun("timeout", "3", "busybox", "nslookup", "-type=a", name, RESOLVER);
  }

  /** The records in the answer, without their TTL. */
  private static String dig(Vm vm, String... words) {
    var line = new ArrayList<>(List.of("dig", "+noall", "+answer", "+time=2", "+tries=1"));
    line.addAll(List.of(words));
    return vm.tryRun(line.toArray(String[]::new)).strip().replaceAll("\\s+(\\d+\\s+IN\\s+)?", " ");
  }

  private static boolean hears(Capture resolver, Vm vm, String name) {
    ask(vm, name + ".org");
    return resolver.output().contains(name);
  }

  @Test
  void onlyUnknownNamesReachTheResolver() {
    northbound.commit(NETWORK);
    var vm1 = vm(1, hv1, "10.0.0.1/24");
    var vm2 = vm(2, hv2, "10.0.0.2/24");
    northbound.awaitUp("p1", "p2");
    try (var resolver = vm2.capture("udp port 53")) {
      assertTrue(ask(vm1, "VM-A.Example.org").contains("10.0.0.1"));
      Northbound.await("the resolver", PATIENCE, () -> hears(resolver, vm1, "unknown"));
      int before = resolver.output().length();
      assertTrue(ask(vm1, "vm-a.example.org").contains("10.0.0.1"));
      assertTrue(!resolver.output().substring(before).contains("vm-a"), resolver.output());
      // Without a controller all questions go to the resolver.
      withoutController(
          () ->
              Northbound.await(
                  "the resolver without a controller",
                  PATIENCE,
                  () -> {
                    ask(vm1, "vm-a.example.org");
                    return resolver.output().substring(before).contains("vm-a");
                  }));
    }
  }

  /** A VM with many clients of its own needs the resolver, not the controller. */
  @Test
  void allQueriesOfABusyVmReachTheResolver() {
    northbound.commit(NETWORK);
    var vm1 = vm(1, hv1, "10.0.0.1/24");
    var vm2 = vm(2, hv2, "10.0.0.2/24");
    northbound.awaitUp("p1", "p2");
    var words = new String[] {"@" + RESOLVER, "-b", "10.0.0.1#40053", "vm-a.example.org"};
    assertTrue(dig(vm1, words).endsWith("A 10.0.0.1"));
    try (var resolver = vm2.capture("udp src port 40053");
        var flood = vm1.start("python3", "-c", FLOOD, "40")) {
      Northbound.await(
          "the resolver",
          PATIENCE,
          () -> {
            dig(vm1, words);
            return resolver.output().contains("vm-a");
          });
      assertEquals("", flood.output());
      assertTrue(isReported("those from 10.0.0.1"));
    }
    Northbound.await("the names", PATIENCE, () -> dig(vm1, words).endsWith("A 10.0.0.1"));
    Northbound.await("no problem", PATIENCE, () -> !isReported(""));
  }

  private boolean isReported(String queries) {
    return northbound.problems().stream()
        .anyMatch(one -> one.getName().equals("p1") && one.getMessage().contains(queries));
  }

  @Test
  void aFloodFromOneSocketCostsNoOtherClientItsNames() {
    northbound.commit(NETWORK);
    var vm1 = vm(1, hv1, "10.0.0.1/24");
    var vm2 = vm(2, hv1, "10.0.0.2/24");
    northbound.awaitUp("p1", "p2");
    var words = new String[] {"@" + RESOLVER, "vm-a.example.org"};
    assertTrue(dig(vm1, words).endsWith("A 10.0.0.1"));
    try (var flood = vm1.start("python3", "-c", FLOOD, "1")) {
      var bypass = "those of the busiest sockets of 10.0.0.1";
      Northbound.await("a problem", PATIENCE, () -> isReported(bypass));
      assertTrue(dig(vm2, "@10.0.0.1", "vm-a.example.org").endsWith("A 10.0.0.1"));
      // The port's meter drops queries until the switch has revalidated its cached flows.
      Northbound.await("the name", PATIENCE, () -> dig(vm1, words).endsWith("A 10.0.0.1"));
      assertTrue(isReported(bypass));
      assertEquals("", flood.output());
    }
  }

  /** With EDNS and a cookie, over IPv6, and by way of systemd-resolved. */
  @Test
  void commonClientsGetAnswers() throws IOException {
    northbound.commit(NETWORK);
    var vm1 = vm(1, hv1, "10.0.0.1/24,fd00::1/64");
    var vm2 = vm(2, hv2, "10.0.0.2/24,fd00::2/64");
    northbound.awaitUp("p1", "p2");
    northbound.awaitInstalled();
    var at = "@" + RESOLVER;
    Northbound.await(
        "an answer", PATIENCE, () -> dig(vm1, at, "vm-a.example.org").endsWith("A 10.0.0.1"));
    assertEquals("VM-A.Example.org. A 10.0.0.1", dig(vm1, at, "+noedns", "VM-A.Example.org"));
    assertEquals(
        "VM-A.Example.org. AAAA fd00::1", dig(vm1, at, "+cookie", "VM-A.Example.org", "AAAA"));
    assertEquals("vm-a.example.org. A 10.0.0.1", dig(vm1, "@fd00::2", "vm-a.example.org"));
    assertEquals("1.0.0.10.in-addr.arpa. PTR vm-a.example.org.", dig(vm1, at, "-x", "10.0.0.1"));
    try (var resolver = vm2.capture("port 53")) {
      dig(vm1, at, "+tcp", "vm-a.example.org");
      resolver.await("Flags [S]", PATIENCE);
      vm1.run("bash", "-c", "printf a%.0s {1..364} >/dev/udp/" + RESOLVER + "/53");
      resolver.await("length 392", PATIENCE);
    }
    try (var resolved = resolved(vm1)) {
      resolved.await(
          output -> dig(vm1, "@127.0.0.53", "vm-a.example.org").endsWith("A 10.0.0.1"), PATIENCE);
      assertEquals(
          "vm-a.example.org. AAAA fd00::1", dig(vm1, "@127.0.0.53", "vm-a.example.org", "AAAA"));
    }
  }

  /** Starts systemd-resolved, which {@code it/setup test} has unpacked, as its own user would. */
  private RunningProgram resolved(Vm vm) throws IOException {
    var run = Files.createDirectory(folder.resolve("run"));
    var settings = Files.createDirectories(run.resolve("systemd/resolved.conf.d"));
    Files.writeString(
        settings.resolve("0.conf"), "[Resolve]\nDNS=" + RESOLVER + "\nLLMNR=no\nMulticastDNS=no\n");
    var state = Files.createDirectory(run.resolve("systemd/resolve"));
    Files.setPosixFilePermissions(state, PosixFilePermissions.fromString("rwxrwxrwx"));
    var packages = Path.of("..", ".run", "packages").toAbsolutePath();
    var start =
        """
        capabilities=+net_bind_service,+net_raw,+setpcap
        LD_LIBRARY_PATH=$(echo $0/usr/lib/*/systemd) exec setpriv --reuid=nobody --clear-groups \\
          --inh-caps=$capabilities --ambient-caps=$capabilities $0/lib/systemd/systemd-resolved
        """;
    return vm.startSystemd(run, "sh", "-ec", start, packages.toString());
  }
}
