package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Table;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import io.heddle.v1.ControllerEvent;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients and servers that use services of their switch over TCP and UDP. */
@Timeout(300)
class ServiceIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String SERVICE = "203.0.113.80";
  private static final String SERVICE_IPV6 = "fd00:f::80";
  private static final String BOTH = "p2 p3";

  /** Nothing listens on port 9 of the back ends. */
  private static final String NETWORK =
      """
      - {kind: LoadBalancer, name: tcp, vips: {"203.0.113.80:80": "10.0.0.2:8080,10.0.0.3:8080", "[fd00:f::80]:80": "[fd00::2]:8080,[fd00::3]:8080"}}
      - {kind: LoadBalancer, name: udp, protocol: udp, selection_fields: [ip_src, ipv6_src, tp_src], options: {ct_flush: "true"}, vips: {"203.0.113.80:80": "10.0.0.2:8080,10.0.0.3:8080", "[fd00:f::80]:80": "[fd00::2]:8080,[fd00::3]:8080"}}
      - {kind: LoadBalancer, name: closed, protocol: udp, vips: {"203.0.113.81:81": "10.0.0.2:9"}}
      - {kind: LoadBalancer, name: bound, options: {affinity_timeout: "60"}, vips: {"203.0.113.80:82": "10.0.0.2:8080,10.0.0.3:8080"}}
      - {kind: LoadBalancer, name: briefly, options: {affinity_timeout: "1"}, vips: {"203.0.113.80:85": "10.0.0.2:8080,10.0.0.3:8080", "[fd00:f::80]:85": "[fd00::2]:8080,[fd00::3]:8080"}}
      - {kind: LoadBalancer, name: empty, options: {reject: "true"}, vips: {"203.0.113.80:83": ""}}
      - {kind: LoadBalancer, name: silent, options: {event: "true"}, vips: {"203.0.113.80:84": ""}}
      - {kind: LogicalSwitch, name: s, load_balancer: [tcp, udp, closed, bound, briefly, empty, silent]}
      - {kind: LogicalRouter, name: r}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s, addresses: ["02:00:00:00:00:01 10.0.0.1 fd00::1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.2 fd00::2"]}
      - {kind: LogicalSwitchPort, name: p3, logical_switch: s, addresses: ["02:00:00:00:00:03 10.0.0.3 fd00::3"]}
      - {kind: LogicalRouterPort, name: r-s, logical_router: r, mac: "0e:00:00:00:00:01", networks: [10.0.0.254/24, "fd00::fe/64"]}
      - {kind: LogicalSwitchPort, name: s-r, logical_switch: s, type: router, addresses: [router], options: {router-port: r-s}}
      """;

  /** Answers with its name and the length of the request, until a datagram says "end". */
  private static final String SERVER =
      """
      import select, socket, sys
      name = sys.argv[1]
      def listen(kind):
          s = socket.socket(socket.AF_INET6, kind)
          s.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
          s.bind(('::', 8080))
          return s
      udp, tcp = listen(socket.SOCK_DGRAM), listen(socket.SOCK_STREAM)
      tcp.listen(99)
      data = b''
      while data != b'end':
          for s in select.select([udp, tcp], [], [], 240)[0] or exit():
              if s is tcp:
                  connection = s.accept()[0]
                  connection.sendall(name.encode())
                  connection.close()
              else:
                  data, sender = s.recvfrom(65535)
                  s.sendto(f'{name}:{len(data)}'.encode(), sender)
      """;

  /**
   * Opens connections one after the other, and prints the different answers. A datagram is repeated
   * until it is answered.
   */
  private static final String CLIENT =
      """
      import socket, sys
      kind, address, port, count, length = *sys.argv[1:3], *map(int, sys.argv[3:6])
      family = socket.AF_INET6 if ':' in address else socket.AF_INET
      answers = set()
      for _ in range(count):
          s = socket.socket(family, socket.SOCK_STREAM if kind == 'tcp' else socket.SOCK_DGRAM)
          s.settimeout(20 if kind == 'tcp' else 1)
          answer = b'nothing'
          try:
              s.connect((address, port))
              for _ in range(20):
                  try:
                      if kind == 'udp':
                          s.send(bytes(length))
                      answer = s.recv(99)
                      break
                  except socket.timeout:
                      pass
          except ConnectionRefusedError:
              answer = b'refused'
          answers.add(answer.decode())
          s.close()
      print(*sorted(answers))
      """;

  private static String connect(Vm from, String kind, String address, int port, int... more) {
    int count = more.length > 0 ? more[0] : 20;
    int length = more.length > 1 ? more[1] : 1;
    return from.run(
            "/usr/bin/python3", "-c", CLIENT, kind, address, "" + port, "" + count, "" + length)
        .strip();
  }

  private Vm vm(int number, Host host) {
    var addresses = "10.0.0.%1$d/24,fd00::%1$d/64".formatted(number);
    return vm(number, host, addresses, "10.0.0.254", "fd00::fe");
  }

  private static CompletableFuture<Void> serve(Vm vm, String name) {
    return CompletableFuture.runAsync(() -> vm.run("/usr/bin/python3", "-c", SERVER, name));
  }

  @Test
  void clientsReachTheBackEndsOfServices() {
    northbound.commit(NETWORK);
    var client = vm(1, hv1);
    var vm2 = vm(2, hv2);
    var vm3 = vm(3, hv3);
    northbound.awaitUp("p1", "p2", "p3");
    northbound.awaitInstalled();
    var servers = List.of(serve(vm2, "p2"), serve(vm3, "p3"));
    for (var server : List.of("10.0.0.2", "10.0.0.3")) {
      client.awaitReaches(server, PATIENCE);
      Northbound.await(
          "the server of " + server,
          PATIENCE,
          () -> connect(client, "tcp", server, 8080, 1).startsWith("p"));
    }

    for (var service : List.of(SERVICE, SERVICE_IPV6)) {
      assertEquals(BOTH, connect(client, "tcp", service, 80));
      assertEquals("p2:1 p3:1", connect(client, "udp", service, 80));
      // These datagrams have three fragments, of which only the first has ports.
      var fragmented = connect(client, "udp", service, 80, 5, 4000);
      assertTrue(fragmented.matches("p2:4000|p3:4000|p2:4000 p3:4000"), fragmented);
      // Some of these connections return to their own VM.
      assertEquals(BOTH, connect(vm2, "tcp", service, 80));
      assertEquals("p2:1 p3:1", connect(vm2, "udp", service, 80));
    }
    withoutController(() -> assertEquals(BOTH, connect(client, "tcp", SERVICE, 80)));
    assertEquals("refused", connect(client, "udp", "203.0.113.81", 81, 1), "an ICMP error");
    assertEquals("refused", connect(client, "tcp", SERVICE, 83, 1), "no back end");
    connect(client, "tcp", SERVICE, 82, 1);
    // Until the host has checked its cached flows, further connections may go elsewhere.
    hv1.appctl("revalidator/wait");
    var bound = connect(client, "tcp", SERVICE, 82);
    assertTrue(bound.equals("p2") || bound.equals("p3"), "bound to " + bound);
    for (var service : List.of(SERVICE, SERVICE_IPV6)) {
      var chosen = new HashSet<String>();
      while (chosen.size() < 2) {
        chosen.add(connect(client, "tcp", service, 85, 1));
        Northbound.await("the client to be free", PATIENCE, () -> !isBound(85));
      }
      assertEquals(Set.of("p2", "p3"), chosen);
    }

    client.tryRun("timeout", "2", "bash", "-c", "exec 3<>/dev/tcp/" + SERVICE + "/84");
    Northbound.await("an event", PATIENCE, () -> !northbound.rows(ControllerEvent.class).isEmpty());
    assertEquals("203.0.113.80:84", northbound.rows(ControllerEvent.class).get(0).getVip());

    for (var server : List.of("10.0.0.2", "10.0.0.3")) {
      client.run("bash", "-c", "echo -n end >/dev/udp/" + server + "/8080");
    }
    servers.forEach(CompletableFuture::join);
  }

  private static final String LATE =
      """
      - {kind: LoadBalancer, name: l, vips: {"203.0.113.80:80": "10.0.0.2:8080"}}
      - {kind: LogicalSwitch, name: s, load_balancer: [l]}
      - {kind: LogicalRouter, name: r}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s, addresses: ["02:00:00:00:00:01 10.0.0.1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.2"]}
      - {kind: LogicalRouterPort, name: r-s, logical_router: r, mac: "0e:00:00:00:00:01", networks: [10.0.0.254/24]}
      - {kind: LogicalSwitchPort, name: s-r, logical_switch: s, type: router, addresses: [router], options: {router-port: r-s}}
      """;

  /**
   * Sends a segment outside of the window of each connection, then its name, and such a segment
   * again after both sides have closed the connection. A datagram tells the client that this was
   * all.
   */
  private static final String LATE_SERVER =
      """
      import socket, struct
      tcp, raw = socket.socket(), socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_TCP)
      udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
      tcp.bind(('10.0.0.2', 8080))
      tcp.listen(9)
      tcp.settimeout(100)
      last = b''
      while last != b'end':
          connection, (client, port) = tcp.accept()
          last = connection.recv(9)
          def segment(checksum):
              return struct.pack('!HHIIBBHHH', 8080, port, int.from_bytes(last[:4], 'big'), 1, 0x50, 0x10, 9, checksum, 0)
          whole = socket.inet_aton('10.0.0.2') + socket.inet_aton(client) + struct.pack('!HH', 6, 20) + segment(0)
          total = sum(struct.unpack('!16H', whole))
          late = segment(~((total >> 16) + (total & 0xffff)) & 0xffff)
          raw.sendto(late, (client, 0))
          connection.sendall(b'p2')
          connection.shutdown(socket.SHUT_WR)
          assert connection.recv(9) == b''
          raw.sendto(late, (client, 0))
          udp.sendto(b'', (client, 9))
          connection.close()
      """;

  /**
   * Prints how many segments come from the back end's own address during and after a connection to
   * the service.
   */
  private static final String LATE_CLIENT =
      """
      import socket, sys
      frames = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(0x800))
      udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
      udp.bind(('', 9))
      udp.settimeout(20)
      tcp = socket.create_connection(('203.0.113.80', 80), 20)
      tcp.sendall(sys.argv[1].encode())
      assert tcp.recv(9) == b'p2' and tcp.recv(9) == b''
      tcp.close()
      udp.recv(9)
      frames.setblocking(False)
      count = 0
      try:
          while True:
              frame = frames.recv(99)
              count += frame[23] == socket.IPPROTO_TCP and frame[26:30] == socket.inet_aton('10.0.0.2')
      except BlockingIOError:
          print(count)
      """;

  @Test
  void lateSegmentsDoNotArriveUntranslated() {
    northbound.commit(LATE);
    var client = vm(1, hv1);
    var server = vm(2, hv2);
    northbound.awaitUp("p1", "p2");
    northbound.awaitInstalled();
    client.assertReaches("10.0.0.2");
    var serving =
        CompletableFuture.runAsync(() -> server.run("/usr/bin/python3", "-c", LATE_SERVER));
    Northbound.await(
        "the server",
        PATIENCE,
        () -> client.tryRun("/usr/bin/python3", "-c", LATE_CLIENT, "first").startsWith("0"));
    for (int i = 0; i < 5; i++) {
      assertEquals("0", client.run("/usr/bin/python3", "-c", LATE_CLIENT, i + "late").strip());
    }
    client.run("/usr/bin/python3", "-c", LATE_CLIENT, "end");
    serving.join();
  }

  /** The router is on one chassis, so it balances the connections from all its networks. */
  private static final String ROUTED =
      """
      - {kind: LoadBalancer, name: tcp, vips: {"203.0.113.80:80": "10.0.0.2:8080,10.0.0.3:8080", "[fd00:f::80]:80": "[fd00::2]:8080,[fd00::3]:8080"}}
      - {kind: LoadBalancer, name: udp, protocol: udp, selection_fields: [ip_src, ipv6_src, tp_src], options: {ct_flush: "true"}, vips: {"203.0.113.80:80": "10.0.0.2:8080,10.0.0.3:8080", "[fd00:f::80]:80": "[fd00::2]:8080,[fd00::3]:8080"}}
      - {kind: LoadBalancer, name: bound, options: {affinity_timeout: "60"}, vips: {"203.0.113.80:82": "10.0.0.2:8080,10.0.0.3:8080", "[fd00:f::80]:82": "[fd00::2]:8080,[fd00::3]:8080"}}
      - {kind: LoadBalancer, name: silent, options: {event: "true"}, vips: {"203.0.113.80:84": ""}}
      - {kind: LogicalRouter, name: r, options: {chassis: CHASSIS}, load_balancer: [tcp, udp, bound, silent]}
      - {kind: LogicalSwitch, name: s}
      - {kind: LogicalSwitch, name: t}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: t, addresses: ["02:00:00:00:00:01 10.0.1.1 fd00:1::1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.2 fd00::2"]}
      - {kind: LogicalSwitchPort, name: p3, logical_switch: s, addresses: ["02:00:00:00:00:03 10.0.0.3 fd00::3"]}
      - {kind: LogicalRouterPort, name: r-s, logical_router: r, mac: "0e:00:00:00:00:01", networks: [10.0.0.254/24, "fd00::fe/64"]}
      - {kind: LogicalRouterPort, name: r-t, logical_router: r, mac: "0e:00:00:00:00:02", networks: [10.0.1.254/24, "fd00:1::fe/64"]}
      - {kind: LogicalSwitchPort, name: s-r, logical_switch: s, type: router, addresses: [router], options: {router-port: r-s}}
      - {kind: LogicalSwitchPort, name: t-r, logical_switch: t, type: router, addresses: [router], options: {router-port: r-t}}
      """;

  @Test
  void clientsReachTheServicesOfRouters() {
    northbound.commit(ROUTED.replace("CHASSIS", hv2.name()));
    var client = vm(1, hv1, "10.0.1.1/24,fd00:1::1/64", "10.0.1.254", "fd00:1::fe");
    var vm2 = vm(2, hv2);
    var vm3 = vm(3, hv3);
    northbound.awaitUp("p1", "p2", "p3");
    northbound.awaitInstalled();
    var servers = List.of(serve(vm2, "p2"), serve(vm3, "p3"));
    for (var server : List.of("10.0.0.2", "10.0.0.3")) {
      client.awaitReaches(server, PATIENCE);
      Northbound.await(
          "the server of " + server,
          PATIENCE,
          () -> connect(client, "tcp", server, 8080, 1).startsWith("p"));
    }
    for (var service : List.of(SERVICE, SERVICE_IPV6)) {
      assertEquals(BOTH, connect(client, "tcp", service, 80));
      assertEquals("p2:1 p3:1", connect(client, "udp", service, 80));
      // These datagrams have three fragments, of which only the first has ports.
      var fragmented = connect(client, "udp", service, 80, 5, 4000);
      assertTrue(fragmented.matches("p2:4000|p3:4000|p2:4000 p3:4000"), fragmented);
      connect(client, "tcp", service, 82, 1);
      // Until the router's host has checked its cached flows, further connections may go elsewhere.
      hv2.appctl("revalidator/wait");
      var bound = connect(client, "tcp", service, 82);
      assertTrue(bound.equals("p2") || bound.equals("p3"), "bound to " + bound);
    }
    withoutController(
        () -> {
          for (var service : List.of(SERVICE, SERVICE_IPV6)) {
            assertEquals(BOTH, connect(client, "tcp", service, 80));
            assertEquals("p2:1 p3:1", connect(client, "udp", service, 80));
          }
        });
    client.tryRun("timeout", "2", "bash", "-c", "exec 3<>/dev/tcp/" + SERVICE + "/84");
    Northbound.await("an event", PATIENCE, () -> !northbound.rows(ControllerEvent.class).isEmpty());
    for (var server : List.of("10.0.0.2", "10.0.0.3")) {
      client.run("bash", "-c", "echo -n end >/dev/udp/" + server + "/8080");
    }
    servers.forEach(CompletableFuture::join);
  }

  /** Whether hv1 sends a client of this port to the back end of its last connection. */
  private boolean isBound(int port) {
    return hv1.flows("br-int").stream()
        // The flows that learn others name the table in their actions.
        .filter(flow -> flow.contains(" table=" + Table.AFFINITY.number() + ","))
        .anyMatch(flow -> flow.contains("tp_dst=" + port + " "));
  }
}
