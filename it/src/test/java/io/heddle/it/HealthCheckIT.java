package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.lab.Command;
import io.heddle.it.lab.Vm;
import io.heddle.v1.LogicalSwitchPortHealthCheck;
import io.heddle.v1.ServiceMonitor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two back ends on two hosts, whose servers stop and start. */
@Timeout(300)
class HealthCheckIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int CONNECTIONS = 8;

  /** Each probe consists of two segments, and two failed ones in a row change the status. */
  private static final int SEGMENTS = 8;

  /** The rules would drop the probes and their answers. */
  private static final String NETWORK =
      """
      - {kind: LoadBalancer, name: l, vips: {"203.0.113.80:80": "10.0.0.12:8080,10.0.0.13:8080"}, ip_port_mappings: {10.0.0.12: "p2:10.0.0.9", 10.0.0.13: "p3:10.0.0.9"}}
      - {kind: LogicalSwitch, name: s, load_balancer: [l]}
      - {kind: LogicalRouter, name: r}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s, addresses: ["02:00:00:00:00:01 10.0.0.11"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.12"]}
      - {kind: LogicalSwitchPort, name: p3, logical_switch: s, addresses: ["02:00:00:00:00:03 10.0.0.13"], port_security: ["02:00:00:00:00:03 10.0.0.13"]}
      - {kind: LogicalRouterPort, name: r-s, logical_router: r, mac: "0e:00:00:00:00:11", networks: [10.0.0.1/24]}
      - {kind: LogicalSwitchPort, name: s-r, logical_switch: s, type: router, addresses: [router], options: {router-port: r-s}}
      - {kind: Acl, switches: [s], direction: to-lport, priority: 1000, action: drop, match: ip4.src == 10.0.0.9}
      - {kind: Acl, switches: [s], direction: from-lport, priority: 1000, action: drop, match: ip4.dst == 10.0.0.9}
      - {kind: LoadBalancerHealthCheck, load_balancers: [l], vip: "203.0.113.80:80", options: {interval: "1", timeout: "1", failure_count: "2"}}
      """;

  /** The last port belongs to a VM that has other addresses than its row. */
  private static final String PORTS =
      """
      - {kind: LogicalSwitch, name: s}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s, addresses: ["02:00:00:00:00:01 10.0.0.11 fd00::11"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.12"]}
      - {kind: LogicalSwitchPortHealthCheck, ports: [p1], protocol: icmp, src_ip: 10.0.0.9, address: 10.0.0.11, options: {interval: "1", timeout: "1"}}
      - {kind: LogicalSwitchPortHealthCheck, ports: [p1], protocol: icmp, src_ip: "fd00::9", address: "fd00::11", options: {interval: "1", timeout: "1"}}
      - {kind: LogicalSwitchPortHealthCheck, ports: [p1], protocol: tcp, port: 8080, src_ip: 10.0.0.9, address: 10.0.0.11, options: {interval: "1", timeout: "1"}}
      - {kind: LogicalSwitchPortHealthCheck, ports: [p2], protocol: icmp, src_ip: 10.0.0.9, address: 10.0.0.12, options: {interval: "1", timeout: "1"}}
      """;

  /** Probes come from the router's addresses, and no rule admits them. */
  private static final String DECLARED =
      """
      - network: {name: web, subnets: [10.0.0.0/24, "fd00::/64"]}
      - port: {name: p1, network: web, mac: "02:00:00:00:00:01", addresses: [10.0.0.11, "fd00::11"]}
      - port: {name: p2, network: web, mac: "02:00:00:00:00:02", addresses: [10.0.0.12, "fd00::12"]}
      - port: {name: p3, network: web, mac: "02:00:00:00:00:03", addresses: [10.0.0.13, "fd00::13"]}
      - rule: {name: in, target: [p2, p3], verdict: deny}
      - rule: {name: out, target: [p2, p3], verdict: deny, to: any}
      - rule: {name: client, target: [p2, p3], verdict: allow, from: p1}
      - service: {name: four, port: 80, address: 10.0.0.80, backends: ["p2:8080", "p3:8080"], health_check: true}
      - service: {name: six, port: 80, address: "fd00::80", backends: ["p2:8080", "p3:8080"], health_check: true}
      """;

  private static final String CONNECT =
      "for i in $(seq %d); do timeout 5 bash -c 'exec 3<>/dev/tcp/%s/80' || exit 1; done";

  @TempDir private Path folder;

  private Map<String, String> statuses() {
    return northbound.rows(ServiceMonitor.class).stream()
        .collect(Collectors.toMap(ServiceMonitor::getLogicalPort, ServiceMonitor::getStatus));
  }

  private void awaitStatuses(String first, String second) {
    var wanted = Map.of("p2", first, "p3", second);
    Northbound.await("the back ends to be " + wanted, PATIENCE, () -> statuses().equals(wanted));
    northbound.awaitInstalled();
  }

  /** The number of TCP segments that a VM has received. */
  private static long segments(Vm vm) {
    var counters =
        vm.run("cat", "/proc/net/snmp").lines().filter(line -> line.startsWith("Tcp:")).toList();
    var names = List.of(counters.get(0).split(" ", -1));
    return Long.parseLong(counters.get(1).split(" ", -1)[names.indexOf("InSegs")]);
  }

  /** Accepts several connections at once. */
  private void serve(Vm vm) {
    var server = "busybox nc -ll -p 8080 -e true </dev/null >/dev/null 2>&1 & echo $! >$0";
    vm.run("sh", "-c", server, file(vm).toString());
  }

  private Path file(Vm vm) {
    return folder.resolve(vm.name());
  }

  private void stop(Path server) throws IOException {
    var pid = Files.readString(server).strip();
    Command.run(List.of("kill", pid), Map.of(), PATIENCE);
    Files.deleteIfExists(server);
  }

  @AfterEach
  void stopServers() throws IOException {
    try (var left = Files.list(folder)) {
      for (var server : left.toList()) {
        stop(server);
      }
    }
  }

  private static void connect(Vm client) {
    client.run("bash", "-c", CONNECT.formatted(CONNECTIONS, "203.0.113.80"));
  }

  /** The status of each check of a port, by address and protocol. */
  private Map<String, String> ports() {
    return northbound.rows(LogicalSwitchPortHealthCheck.class).stream()
        .collect(
            Collectors.toMap(
                row -> row.getProtocol() + " " + row.getAddress(),
                LogicalSwitchPortHealthCheck::getStatus));
  }

  @Test
  void machinesAnswerPings() {
    northbound.commit(PORTS);
    var vm1 = vm(1, hv1, "10.0.0.11/24,fd00::11/64");
    vm(2, hv2, "10.0.0.13/24");
    northbound.awaitUp("p1", "p2");
    var first =
        Map.of(
            "icmp 10.0.0.11",
            "online",
            "icmp fd00::11",
            "online",
            "tcp 10.0.0.11",
            "offline",
            "icmp 10.0.0.12",
            "offline");
    Northbound.await("the ports to be " + first, PATIENCE, () -> ports().equals(first));
    serve(vm1);
    Northbound.await("the server", PATIENCE, () -> ports().get("tcp 10.0.0.11").equals("online"));
  }

  @Test
  void aDeclaredServiceLeavesOutItsFailedBackEnd() throws Exception {
    northbound.declare(DECLARED);
    var client = vm(1, hv1, "10.0.0.11/24,fd00::11/64");
    var vm2 = vm(2, hv1, "10.0.0.12/24,fd00::12/64");
    var vm3 = vm(3, hv2, "10.0.0.13/24,fd00::13/64");
    northbound.awaitUp("p1", "p2", "p3");
    serve(vm2);
    onlyOneServes("p2", client);
    serve(vm3);
    stop(file(vm2));
    onlyOneServes("p3", client);
  }

  private void onlyOneServes(String port, Vm client) {
    Northbound.await(
        "only " + port + " to be online, in both IP versions",
        PATIENCE,
        () ->
            northbound.rows(ServiceMonitor.class).stream()
                    .filter(
                        row ->
                            row.getStatus()
                                .equals(row.getLogicalPort().equals(port) ? "online" : "offline"))
                    .count()
                == 4);
    northbound.awaitInstalled();
    for (var address : List.of("10.0.0.80", "fd00::80")) {
      client.run("bash", "-c", CONNECT.formatted(CONNECTIONS, address));
    }
  }

  @Test
  void onlyBackEndsThatWorkGetConnections() throws Exception {
    northbound.commit(NETWORK);
    var client = vm(1, hv1, "10.0.0.11/24", "10.0.0.1");
    var vm2 = vm(2, hv1, "10.0.0.12/24", "10.0.0.1");
    var vm3 = vm(3, hv2, "10.0.0.13/24", "10.0.0.1");
    northbound.awaitUp("p1", "p2", "p3");
    awaitStatuses("offline", "offline");

    serve(vm2);
    awaitStatuses("online", "offline");
    connect(client);
    serve(vm3);
    awaitStatuses("online", "online");
    connect(client);

    controller.kill();
    controller.start();
    long probed = segments(vm2) + SEGMENTS;
    long probedToo = segments(vm3) + SEGMENTS;
    Northbound.await(
        "probes of both back ends",
        PATIENCE,
        () -> {
          assertEquals(Map.of("p2", "online", "p3", "online"), statuses(), "after the restart");
          return segments(vm2) >= probed && segments(vm3) >= probedToo;
        });
    stop(file(vm3));
    awaitStatuses("online", "offline");
    connect(client);

    hv1.vsctl("remove", "Interface", "tap-vm2", "external_ids", "iface-id");
    awaitStatuses("offline", "offline");
    hv1.vsctl("set", "Interface", "tap-vm2", "external_ids:iface-id=p2");
    awaitStatuses("online", "offline");
    connect(client);
  }
}
