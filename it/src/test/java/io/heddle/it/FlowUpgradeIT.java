package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Sets;
import io.heddle.framework.flow.Table;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.RunningProgram;
import io.heddle.it.lab.Vm;
import io.heddle.model.store.Edit;
import io.heddle.v1.NbGlobal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Hosts that have the flows of a version with other table numbers get the current ones, one host
 * after the other, while VMs use access rules, a service and address translation.
 *
 * <p>The resources are what {@code ovs-ofctl --names --no-stats dump-flows} and {@code dump-groups}
 * printed on the hosts of this test under that version.
 */
class FlowUpgradeIT {
  private static final Path RECORDED = Path.of("src/test/resources/upgrade").toAbsolutePath();

  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final Duration INTERVAL = Duration.ofMillis(10);

  /**
   * Open vSwitch checks its cached flows within this time. Until then a packet may return from
   * connection tracking to an old table number, and is dropped there.
   */
  private static final Duration REVALIDATION = Duration.ofSeconds(2);

  /** One commit for each line, so that the rows get the keys that the recorded flows contain. */
  private static final String NETWORK =
      """
      - {kind: LoadBalancer, name: echo, options: {affinity_timeout: "600"}, vips: {"10.0.9.9:80": "10.0.1.12:8080,10.0.2.13:8080"}}
      - {kind: LogicalSwitch, name: s1, load_balancer: [echo]}
      - {kind: LogicalSwitch, name: s2}
      - {kind: LogicalRouter, name: r, options: {chassis: hv2}}
      - {kind: LogicalRouterPort, name: r-s1, logical_router: r, mac: "0e:00:00:00:00:01", networks: [10.0.1.1/24]}
      - {kind: LogicalRouterPort, name: r-s2, logical_router: r, mac: "0e:00:00:00:00:02", networks: [10.0.2.1/24]}
      - {kind: LogicalSwitchPort, name: s1-r, logical_switch: s1, type: router, addresses: [router], options: {router-port: r-s1}}
      - {kind: LogicalSwitchPort, name: s2-r, logical_switch: s2, type: router, addresses: [router], options: {router-port: r-s2}}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s1, addresses: ["02:00:00:00:00:01 10.0.1.11"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s1, addresses: ["02:00:00:00:00:02 10.0.1.12"]}
      - {kind: LogicalSwitchPort, name: p3, logical_switch: s2, addresses: ["02:00:00:00:00:03 10.0.2.13"]}
      - {kind: Nat, routers: [r], type: snat, external_ip: 10.0.2.1, logical_ip: 10.0.1.0/24}
      - {kind: Acl, switches: [s1, s2], direction: to-lport, priority: 1, action: drop, match: ip}
      - {kind: Acl, switches: [s1, s2], direction: to-lport, priority: 2, action: allow-related, match: "(icmp4.type == 8 || tcp.dst == 8080) && ip4.src == {10.0.1.11, 10.0.2.1}"}
      """;

  private static final String SERVER =
      """
      import socketserver
      class Echo(socketserver.BaseRequestHandler):
          def handle(self):
              while data := self.request.recv(4096):
                  self.request.sendall(data)
      server = socketserver.ThreadingTCPServer(("", 8080), Echo)
      print("listening", flush=True)
      server.serve_forever()
      """;

  /** Keeps three connections busy and one idle. Ends if one of them breaks. */
  private static final String CLIENT =
      """
      import socket, time
      ends = [("10.0.1.12", 8080), ("10.0.2.13", 8080), ("10.0.9.9", 80)]
      busy = [socket.create_connection(end, 60) for end in ends]
      idle = socket.create_connection(ends[1], 60, ("", 4444))
      while True:
          for connection in busy:
              connection.sendall(b"x")
              assert connection.recv(1) == b"x"
          print("answered", flush=True)
          time.sleep(0.01)
      """;

  @TempDir Path folder;
  private ControllerProcess controller;
  private List<Host> hosts;
  private Northbound northbound;

  @Test
  @Timeout(1800)
  void flowsAreReplacedAtOnceWhileTrafficContinues() {
    controller = ControllerProcess.in(folder);
    try (var lab = Lab.up(controller.ports().ovsdb());
        var api = new Northbound(controller.ports().grpc());
        var running = controller) {
      northbound = api;
      controller.start();
      hosts = List.of(host(lab, 1), host(lab, 2));
      var client = vm(lab, 1, hosts.get(0), "10.0.1");
      var near = vm(lab, 2, hosts.get(1), "10.0.1");
      var far = vm(lab, 3, hosts.get(0), "10.0.2");
      NETWORK.lines().forEach(northbound::commit);
      // The store is new, but the flows are those of a cluster that is upgraded.
      var global = NbGlobal.newBuilder().putOptions("strict_filters", "false").build();
      var rows = northbound.list("NbGlobal");
      northbound.commit(
          rows.isEmpty()
              ? Edit.put(global)
              : Edit.update(UUID.fromString(rows.get(0).getUuid()), global, "options"));
      northbound.awaitUp("p1", "p2", "p3");
      northbound.install();
      leaveOldFlows();
      client.awaitReaches("10.0.1.12", PATIENCE);
      client.awaitReaches("10.0.2.13", PATIENCE);
      try (var nearServer = near.start("python3", "-c", SERVER);
          var farServer = far.start("python3", "-c", SERVER)) {
        List.of(nearServer, farServer).forEach(s -> s.await(t -> t.contains("listen"), PATIENCE));
        upgradeUnderLoad(client, near, running);
      }
    }
  }

  /** Stops the controller, and gives the hosts the flows of the old version. */
  private void leaveOldFlows() {
    controller.stop();
    for (var host : hosts) {
      var recorded = RECORDED.resolve(host.name());
      host.run("ovs-ofctl", "-OOpenFlow15", "add-groups", "br-int", recorded + ".groups");
      host.ofctl("del-flows", "br-int");
      host.ofctl("add-flows", "br-int", recorded + ".flows");
    }
  }

  private void upgradeUnderLoad(Vm client, Vm near, ControllerProcess upgraded) {
    var first = hosts.get(0);
    var second = hosts.get(1);
    try (var connections = client.start("python3", "-c", CLIENT);
        var switched = client.startPing("10.0.1.12", INTERVAL);
        var translated = client.startPing("10.0.2.13", INTERVAL);
        var forbidden = near.startPing("10.0.1.11", INTERVAL)) {
      assertContinue(connections);
      assertTrue(
          first.flows("br-int").stream().anyMatch(flow -> flow.contains("idle_timeout=600")));
      second.unplug(Host.Cable.MANAGEMENT);
      assertReplacedAtOnce(first, upgraded::launch);
      // One host of each version.
      assertContinue(connections);
      assertReplacedAtOnce(second, () -> second.plug(Host.Cable.MANAGEMENT));
      assertContinue(connections);
      for (var ping : List.of(switched.stop(), translated.stop())) {
        assertTrue(ping.silence().compareTo(REVALIDATION) < 0, () -> ping + " " + ping.missing());
      }
      assertEquals(0, forbidden.stop().received());
      assertTrue(client.run("nstat", "-asz", "IcmpInEchos").matches("(?s).*IcmpInEchos +0 .*"));
      for (var host : hosts) {
        assertTrue(host.appctl("dpctl/dump-conntrack").contains("sport=4444"), host.name());
      }
    }
    client.assertReaches("10.0.2.13");
    assertSameAsFromNothing();
  }

  private static void assertContinue(RunningProgram connections) {
    long before = connections.output().lines().count();
    connections.await(text -> text.lines().count() > before + 100, PATIENCE);
  }

  /** Each dump shows either all of the old flows or none. */
  private static void assertReplacedAtOnce(Host host, Runnable upgrade) {
    var old = written(host);
    upgrade.run();
    var seen = new HashSet<Set<String>>();
    Northbound.await(
        "new flows on " + host.name(),
        PATIENCE,
        () -> seen.add(written(host)) && !seen.equals(Set.of(old)));
    seen.remove(old);
    var now = seen.iterator().next();
    // Only a few flows that name no other table stay as they are.
    assertTrue(Sets.intersection(old, now).size() < old.size() / 10, now::toString);
    assertTrue(now.size() > old.size() / 2, now::toString);
  }

  /** No old flow is left, also none in a table that the switch fills now, or with a new cookie. */
  private void assertSameAsFromNothing() {
    Northbound.await("both hosts", PATIENCE, () -> northbound.connected() == hosts.size());
    northbound.install();
    var upgraded = hosts.stream().map(FlowUpgradeIT::written).toList();
    controller.stop();
    hosts.forEach(host -> host.ofctl("del-flows", "br-int"));
    controller.start();
    for (int i = 0; i < hosts.size(); i++) {
      var host = hosts.get(i);
      Northbound.await("flows on " + host.name(), PATIENCE, () -> !written(host).isEmpty());
      assertEquals(Set.of(), Sets.symmetricDifference(upgraded.get(i), written(host)), host.name());
    }
    var miss = "table=%d, priority=0 ".formatted(Table.SWITCH_IN_LEARN.number());
    assertTrue(upgraded.get(0).stream().anyMatch(flow -> flow.contains(miss)));
  }

  /** The flows that a controller wrote. Those that the switch learns expire. */
  private static Set<String> written(Host host) {
    return host.ofctl("--names", "--no-stats", "dump-flows", "br-int")
        .lines()
        .map(String::strip)
        .filter(line -> line.contains("actions="))
        .filter(flow -> !flow.substring(0, flow.indexOf("actions=")).contains("_timeout="))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Waits for the host, so that it gets the key and the ports that the recorded flows contain. */
  private Host host(Lab lab, int number) {
    var host = lab.host("hv" + number, "192.0.2." + number, "--id", "heddle-tunnel-ports=per-host");
    Northbound.await(host.name(), PATIENCE, () -> northbound.connected() == number);
    return host;
  }

  private static Vm vm(Lab lab, int number, Host host, String network) {
    var address = "%s.1%d/24".formatted(network, number);
    var mac = LabTest.mac(number);
    return lab.vm("vm" + number, host, "p" + number, mac, address, "--gateway", network + ".1");
  }
}
