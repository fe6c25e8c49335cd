package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.RunningProgram;
import io.heddle.it.lab.Vm;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Connections whose addresses a real kernel translates: to services of a switch, and through a
 * gateway router, which translates both ends of a connection. The networks are those of {@link
 * RoutedPair}, with a VM of s2 on another host.
 */
record KernelConnections(LabTest test, Host kernel, Vm client, Vm backend) {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: out}
      - {kind: LogicalSwitchPort, name: p4, logical_switch: out, addresses: ["02:00:00:00:00:04 198.51.100.9 2001:db8::9"]}
      - {kind: LoadBalancer, name: inside, vips: {"203.0.113.81:80": "10.0.2.13:8080", "[fd00:f::81]:80": "[fd00:2::13]:8080", "203.0.113.82:80": "10.0.1.11:8080"}}
      - {kind: LogicalSwitch, name: s1, load_balancer: [inside]}
      - {kind: LoadBalancer, name: outside, vips: {"203.0.113.80:80": "10.0.2.13:8080", "[fd00:f::80]:80": "[fd00:2::13]:8080"}}
      - {kind: LogicalRouter, name: g, load_balancer: [outside], options: {chassis: %s, lb_force_snat_ip: router_ip}}
      - {kind: LogicalRouterPort, name: g-out, logical_router: g, mac: "0e:00:00:00:00:11", networks: [198.51.100.1/24, "2001:db8::1/64"]}
      - {kind: LogicalRouterPort, name: g-s2, logical_router: g, mac: "0e:00:00:00:00:12", networks: [10.0.2.2/24, "fd00:2::2/64"]}
      - {kind: LogicalSwitchPort, name: out-g, logical_switch: out, type: router, addresses: [router], options: {router-port: g-out}}
      - {kind: LogicalSwitchPort, name: s2-g, logical_switch: s2, type: router, addresses: [router], options: {router-port: g-s2}}
      - {kind: Nat, routers: [g], type: snat, external_ip: 198.51.100.1, logical_ip: 10.0.2.0/24}
      - {kind: Nat, routers: [g], type: snat, external_ip: "2001:db8::1", logical_ip: "fd00:2::/64"}
      """;

  /** Tells each client its address. */
  private static final String SERVER =
      """
      import socket
      server = socket.create_server(('::', 8080), family=socket.AF_INET6, dualstack_ipv6=True)
      print('ready', flush=True)
      while True:
          connection, client = server.accept()
          connection.sendall(client[0].replace('::ffff:', '').encode())
          connection.close()
      """;

  void check() {
    test.northbound.commit(NETWORK.formatted(kernel.name()));
    var outside =
        test.vm(4, test.hv1, "198.51.100.9/24,2001:db8::9/64", "198.51.100.1", "2001:db8::1");
    test.northbound.awaitUp("p4");
    test.northbound.awaitInstalled();
    try (var inside = serve(backend);
        var itself = serve(client);
        var out = serve(outside)) {
      for (var server : List.of(inside, itself, out)) {
        server.await(output -> output.contains("ready"), PATIENCE);
      }
      assertAnswers(client, Map.of("203.0.113.81", "10.0.1.11", "fd00:f::81", "fd00:1::11"), 80);
      assertAnswers(client, Map.of("203.0.113.82", "203.0.113.82"), 80);
      // The back end has no route to the client, only to the router.
      assertAnswers(outside, Map.of("203.0.113.80", "10.0.2.2", "fd00:f::80", "fd00:2::2"), 80);
      backend.run("ip", "route", "add", "198.51.100.0/24", "via", "10.0.2.2");
      backend.run("ip", "route", "add", "2001:db8::/64", "via", "fd00:2::2");
      assertAnswers(
          backend, Map.of("198.51.100.9", "198.51.100.1", "2001:db8::9", "2001:db8::1"), 8080);
    }
  }

  private static RunningProgram serve(Vm vm) {
    return vm.start("/usr/bin/python3", "-c", SERVER);
  }

  /**
   * Asserts that several connections to each address get the expected answer.
   *
   * @param answers by address
   */
  private static void assertAnswers(Vm from, Map<String, String> answers, int port) {
    answers.forEach(
        (address, answer) -> {
          Northbound.await(
              address + " to answer", PATIENCE, () -> !connect(from, address, port).isEmpty());
          for (var attempt : List.of("first", "second", "third")) {
            assertEquals(answer, connect(from, address, port), attempt + " time " + address);
          }
        });
  }

  private static String connect(Vm from, String address, int port) {
    return from.tryRun("busybox", "timeout", "20", "busybox", "nc", address, "" + port).strip();
  }
}
