package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.RunningProgram;
import io.heddle.it.lab.Vm;
import io.heddle.model.store.Edit;
import io.heddle.v1.PortGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Rules with ports decide about datagrams that are larger than the network's MTU. */
@Timeout(300)
class FragmentsIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: s}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s, addresses: ["02:00:00:00:00:01 10.0.0.1 fd00::1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.2 fd00::2"]}
      - {kind: Acl, switches: [s], direction: to-lport, priority: 1000, action: drop, match: ip}
      - {kind: Acl, switches: [s], direction: to-lport, priority: 1001, action: allow-related, match: icmp}
      """;

  private static final String ACCEPTED =
      """
      - {kind: Acl, switches: [s], direction: to-lport, priority: 1002, action: allow-related, match: "udp.dst == 5000"}
      """;

  private static final String REFUSED =
      """
      - {kind: Acl, switches: [s], direction: to-lport, priority: 1003, action: drop, match: "udp.dst == 5000"}
      """;

  private static final String GROUP =
      """
      - {kind: PortGroup, name: g}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.2 fd00::2"], port_groups: [g]}
      - {kind: Acl, port_groups: [g], direction: to-lport, priority: 1002, action: allow-related, match: "udp.dst == 5001"}
      """;

  /** Returns datagrams on two ports, until one says "end". */
  private static final String SERVER =
      """
      import select, socket
      sockets = []
      for port in 5000, 5001:
          s = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
          s.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
          s.bind(('::', port))
          sockets.append(s)
      data = b''
      while data != b'end':
          for s in select.select(sockets, [], [], 240)[0] or exit():
              data, sender = s.recvfrom(65535)
              s.sendto(data, sender)
      """;

  /**
   * Sends datagrams of several lengths from one port, each until it is answered but at most for the
   * given number of seconds, and prints the lengths of the answers.
   */
  private static final String CLIENT =
      """
      import socket, sys, time
      address, port, source, patience = sys.argv[1], *map(int, sys.argv[2:5])
      s = socket.socket(socket.AF_INET6 if ':' in address else socket.AF_INET, socket.SOCK_DGRAM)
      s.bind(('', source))
      s.settimeout(1)
      for length in sys.argv[5:]:
          data = b'end' if length == 'end' else bytes(int(length))
          end = time.time() + patience
          answer = b''
          while len(answer) != len(data) and time.time() < end:
              s.sendto(data, (address, port))
              try:
                  answer = s.recv(65535)
              except socket.timeout:
                  pass
          print(len(answer), end=' ')
      """;

  /**
   * Answers each datagram for a port with ten datagrams a second of the same length, until the next
   * one comes.
   */
  private static final String STREAMS =
      """
      import select, socket, sys
      sockets = {}
      for port in sys.argv[1:]:
          s = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
          s.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
          s.bind(('::', int(port)))
          sockets[s] = None
      print('serving', flush=True)
      while True:
          for s in select.select(sockets, [], [], 0.1)[0]:
              sockets[s] = s.recvfrom(65535)
          for s, sent in sockets.items():
              if sent:
                  s.sendto(*sent)
      """;

  /**
   * Sends datagrams until one is answered, and prints for each later second how many answers came.
   */
  private static final String LISTENER =
      """
      import socket, sys, time
      address, port, length = sys.argv[1], *map(int, sys.argv[2:4])
      s = socket.socket(socket.AF_INET6 if ':' in address else socket.AF_INET, socket.SOCK_DGRAM)
      s.bind(('', port))
      answered = False
      while True:
          if not answered:
              s.sendto(bytes(length), (address, port))
          end, answers = time.time() + 1, 0
          while time.time() < end:
              s.settimeout(max(0.01, end - time.time()))
              try:
                  answers += len(s.recv(65535)) == length
              except socket.timeout:
                  pass
          answered |= answers > 0
          if answered:
              print(answers, flush=True)
      """;

  private static String send(
      Vm from, String address, int port, int source, int patience, Object... lengths) {
    var words = new String[7 + lengths.length];
    var first = new Object[] {"/usr/bin/python3", "-c", CLIENT, address, port, source, patience};
    for (int i = 0; i < words.length; i++) {
      words[i] = "" + (i < first.length ? first[i] : lengths[i - first.length]);
    }
    return from.run(words).strip();
  }

  @Test
  void fragmentsFollowTheFirst() {
    northbound.commit(NETWORK);
    northbound.commit(ACCEPTED);
    var vm1 = vm(1, hv1, "10.0.0.1/24,fd00::1/64");
    var vm2 = vm(2, hv2, "10.0.0.2/24,fd00::2/64");
    northbound.awaitUp("p1", "p2");
    northbound.awaitInstalled();
    var server = CompletableFuture.runAsync(() -> vm2.run("/usr/bin/python3", "-c", SERVER));
    for (var address : new String[] {"10.0.0.2", "fd00::2"}) {
      vm1.awaitReaches(address, PATIENCE);
      // A connection that begins with fragments, one that begins without, and a forbidden port.
      assertEquals("4000 5 9000 5", send(vm1, address, 5000, 6000, 60, 4000, 5, 9000, 5));
      assertEquals("5 4000 5", send(vm1, address, 5000, 6001, 60, 5, 4000, 5));
      assertEquals("0 0 0", send(vm1, address, 5001, 6000, 3, 4000, 5, 4000));
    }
    northbound.commit(REFUSED);
    northbound.awaitInstalled();
    for (var address : new String[] {"10.0.0.2", "fd00::2"}) {
      assertEquals("0 0", send(vm1, address, 5000, 6000, 3, 4000, 5));
    }
    northbound.commit(REFUSED.replace("1003", "1004").replace("drop", "allow-related"));
    northbound.awaitInstalled();
    assertEquals("3", send(vm1, "10.0.0.2", 5000, 6002, 60, "end"));
    server.join();
  }

  /** A stream ends with its rule although its client sends nothing more, and others continue. */
  @Test
  void rulesEndConnectionsThatBeginWithFragments() {
    northbound.commit(NETWORK);
    northbound.commit(ACCEPTED);
    var vm1 = vm(1, hv1, "10.0.0.1/24,fd00::1/64");
    var vm2 = vm(2, hv2, "10.0.0.2/24,fd00::2/64");
    northbound.awaitUp("p1", "p2");
    for (var address : List.of("10.0.0.2", "fd00::2")) {
      northbound.commit(GROUP);
      northbound.awaitInstalled();
      vm1.awaitReaches(address, PATIENCE);
      try (var server = vm2.start("/usr/bin/python3", "-c", STREAMS, "5000", "5001");
          var other = listen(vm1, address, 5000);
          var own = listen(vm1, address, 5001)) {
        server.await(said -> said.contains("serving"), PATIENCE);
        other.await(FragmentsIT::arrives, PATIENCE);
        own.await(FragmentsIT::arrives, PATIENCE);
        northbound.install(Edit.delete(PortGroup.class, "g"));
        own.await(said -> said.endsWith("\n0\n0\n0\n"), PATIENCE);
        int seconds = other.output().length();
        other.await(said -> said.length() > seconds + 6, PATIENCE);
        assertTrue(arrives(other.output()), other.output());
      }
    }
  }

  /** Whether many datagrams came in each of the last seconds. */
  private static boolean arrives(String said) {
    var seconds = said.lines().toList();
    return seconds.size() > 2
        && seconds.subList(seconds.size() - 2, seconds.size()).stream()
            .allMatch(count -> Integer.parseInt(count) > 4);
  }

  private static RunningProgram listen(Vm vm, String address, int port) {
    return vm.start("/usr/bin/python3", "-c", LISTENER, address, "" + port, "4000");
  }
}
