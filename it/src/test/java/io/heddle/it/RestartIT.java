package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.Vm;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restarts of the controller do not affect the data plane. */
class RestartIT {
  private static final Pattern FLOW =
      Pattern.compile("cookie=(\\S+), duration=([0-9.]+)s, (table=\\d+)");

  private static final Duration PATIENCE = Duration.ofSeconds(120);

  /** Replies pass only because the hosts track connections. */
  private static final String RULES =
      """
      - {kind: Acl, switches: [blue], direction: to-lport, priority: 1, action: drop, match: ip}
      - {kind: Acl, switches: [blue], direction: to-lport, priority: 2, action: allow-related, match: icmp4.type == 8}
      """;

  private static final String REFUSED = "timeout 1 bash -c 'exec 3<>/dev/tcp/%s/9'";

  @TempDir Path folder;
  private ControllerProcess controller;
  private Lab lab;
  private Northbound northbound;
  private List<Host> hosts;
  private Vm vm1;

  /** The age of each flow in seconds, by cookie and table. */
  static Map<String, Double> durations(Host host) {
    var durations = new TreeMap<String, Double>();
    for (var line : host.ofctl("dump-flows", "br-int").split("\n", -1)) {
      var flow = FLOW.matcher(line);
      if (flow.find()) {
        durations.put(flow.group(1) + " " + flow.group(3), Double.valueOf(flow.group(2)));
      }
    }
    return durations;
  }

  /** The number of restarts, each of which takes as long as a test of its own. */
  int restarts() {
    return 3;
  }

  @Test
  @Timeout(600)
  void restartsCostNoPacketAndNoFlow() throws IOException {
    controller = ControllerProcess.in(folder);
    try (var started = Lab.up(controller.ports().ovsdb());
        var api = new Northbound(controller.ports().grpc());
        var running = controller) {
      lab = started;
      northbound = api;
      // Hosts may come before the controller, and VMs before their ports.
      hosts = List.of(lab.host("hv1", "192.0.2.1"), lab.host("hv2", "192.0.2.2"));
      running.start();
      vm1 = vm(1);
      vm(2);
      northbound.commit(TwoHostsIT.network(2));
      northbound.awaitUp("p1", "p2");
      vm1.awaitReaches(TwoHostsIT.ip(2), PATIENCE);
      northbound.awaitInstalled(northbound.commit(RULES));
      aControllerIsKilledAndStartedAgain();
      aControllerWithAnotherStoreTakesOver();
    }
  }

  private Vm vm(int number) {
    var address = TwoHostsIT.ip(number) + "/24";
    var host = hosts.get(number - 1);
    return lab.vm("vm" + number, host, "p" + number, TwoHostsIT.mac(number), address);
  }

  private void aControllerIsKilledAndStartedAgain() {
    northbound.install(TwoHostsIT.port("p3", TwoHostsIT.mac(3)));
    var before = hosts.stream().collect(Collectors.toMap(host -> host, RestartIT::durations));
    before.values().forEach(f -> assertTrue(f.size() > 15, "hardly any flows: " + f));
    long started = System.nanoTime();
    try (var ping = vm1.startPing(TwoHostsIT.ip(2), Duration.ofMillis(10))) {
      for (int i = 0; i < restarts(); i++) {
        controller.kill();
        assertRulesApply();
        controller.start();
        // Waits for both hosts, which must first be discovered and compared.
        awaitConnected(northbound, 2);
        northbound.install();
      }
      var result = ping.stop();
      assertTrue(result.lossless(), result::toString);
    }
    double elapsed = (System.nanoTime() - started) / 1e9;
    before.forEach((host, flows) -> assertEquals(flows.keySet(), durations(host).keySet()));
    before.forEach((host, flows) -> assertStayed(host, flows, elapsed));
    northbound.install(TwoHostsIT.port("p4", TwoHostsIT.mac(4)));
    before.forEach(
        (host, flows) ->
            assertTrue(
                durations(host).size() > flows.size(),
                () -> "the controller no longer controls " + host.name()));
  }

  /** Checks a new connection that is accepted and one that is dropped. */
  private void assertRulesApply() {
    assertTrue(vm1.reaches(TwoHostsIT.ip(2)), "the hosts need the controller");
    var tcp = vm1.tryRun("bash", "-c", REFUSED.formatted(TwoHostsIT.ip(2)));
    assertFalse(tcp.contains("refused"), () -> "the packet was not dropped: " + tcp);
  }

  /**
   * Open vSwitch remembers the highest generation ID of role requests, and each start of a
   * controller raises it. Flows that are also in the new plan stay.
   */
  private void aControllerWithAnotherStoreTakesOver() throws IOException {
    var data = folder.resolve("data");
    var backup = folder.resolve("backup");
    controller.stop();
    copy(data, backup);
    controller.start();
    for (int port = 5; port < 10; port++) {
      northbound.install(TwoHostsIT.port("p" + port, TwoHostsIT.mac(port)));
    }
    controller.kill();
    controller.start();
    awaitConnected(northbound, 2);

    try (var ping = vm1.startPing(TwoHostsIT.ip(2), Duration.ofMillis(10))) {
      controller.kill();
      MoreFiles.deleteRecursively(data, RecursiveDeleteOption.ALLOW_INSECURE);
      copy(backup, data);
      serves(controller, northbound, hosts);
      var result = ping.stop();
      assertTrue(result.lossless(), () -> "with an older backup: " + result);
    }

    controller.kill();
    MoreFiles.deleteRecursively(data, RecursiveDeleteOption.ALLOW_INSECURE);
    takesOver(controller, northbound, hosts, vm1);
    vm1.awaitReaches(TwoHostsIT.ip(2), PATIENCE);

    try (var elsewhere = ControllerProcess.in(Files.createDirectory(folder.resolve("elsewhere")));
        var northboundElsewhere = new Northbound(elsewhere.ports().grpc())) {
      var manager = "tcp:" + lab.controllerAddress() + ":" + elsewhere.ports().ovsdb();
      hosts.forEach(host -> host.vsctl("set-manager", manager));
      takesOver(elsewhere, northboundElsewhere, hosts, vm1);
      vm1.awaitReaches(TwoHostsIT.ip(2), PATIENCE);
      hosts.forEach(
          host -> assertEquals(1, host.vsctl("get-controller", "br-int").lines().count()));
    }
  }

  private static void serves(
      ControllerProcess controller, Northbound northbound, List<Host> hosts) {
    controller.start();
    programs(northbound, hosts);
  }

  /** An empty store leaves the flows alone until the hosts are admitted. */
  private static void takesOver(
      ControllerProcess controller, Northbound northbound, List<Host> hosts, Vm vm1) {
    controller.start();
    Northbound.await(
        "the waiting hosts",
        PATIENCE,
        () ->
            northbound.problems().stream()
                    .filter(problem -> problem.toString().contains("from another store"))
                    .count()
                == hosts.size());
    var ping = vm1.pingAnswered(TwoHostsIT.ip(2), 5, Duration.ofMillis(200));
    assertTrue(ping.lossless(), ping::output);
    for (var host : hosts) {
      northbound.commit(Edit.put(Chassis.newBuilder().setName(host.name()).build()));
    }
    programs(northbound, hosts);
  }

  private static void programs(Northbound northbound, List<Host> hosts) {
    awaitConnected(northbound, hosts.size());
    northbound.commit(TwoHostsIT.network(2));
    northbound.awaitUp("p1", "p2");
    northbound.install(TwoHostsIT.port("last", TwoHostsIT.mac(99)));
    Northbound.await("all problems to end", PATIENCE, () -> northbound.problems().isEmpty());
  }

  private static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (var file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  /** Asserts that no flow was removed or installed again in the elapsed seconds. */
  static void assertStayed(Host host, Map<String, Double> before, double elapsed) {
    var after = durations(host);
    var gone = new TreeSet<>(before.keySet());
    gone.removeAll(after.keySet());
    assertEquals(Set.of(), gone, host.name());
    before.forEach(
        (flow, seconds) ->
            assertTrue(
                after.get(flow) >= seconds + elapsed - 1,
                () -> host.name() + ": " + flow + " was added anew: " + after.get(flow) + " s"));
  }

  private static void awaitConnected(Northbound northbound, int hosts) {
    Northbound.await("all hosts to connect", PATIENCE, () -> northbound.connected() == hosts);
  }
}
