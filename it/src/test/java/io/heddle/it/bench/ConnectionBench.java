package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.print;

import io.heddle.it.LabMember;
import io.heddle.it.LabMember.Ports;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.Vm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Small packets per second, and new TCP connections per second from 10,000 addresses, to a server
 * on another host: as a pod, behind a service and behind a floating IP. OVN and Heddle control the
 * same kind of hosts, with the same ovn-nbctl commands. Measurements alternate between them, so
 * that other load affects both alike. {@code heddle.bench.only} is a regular expression for the
 * whole names of the ways to measure.
 */
class ConnectionBench {
  private static final int ROUNDS = Integer.getInteger("heddle.bench.repetitions", 3);

  private static final int SECONDS = Integer.getInteger("heddle.bench.seconds", 1);

  private static final String ONLY = System.getProperty("heddle.bench.only", ".*");

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /**
   * Commands of ovn-nbctl; a plus is a space within a word. The client p1 has all distant
   * addresses.
   */
  private static final String NETWORK =
"""
ls-add near
ls-add far
lr-add r
lsp-add near p1 -- lsp-set-addresses p1 02:00:00:00:00:01+10.0.1.1
lsp-add far p2 -- lsp-set-addresses p2 02:00:00:00:00:02+10.0.2.2
lrp-add r r-near 02:00:00:00:01:01 10.0.1.254/24
lrp-add r r-far 02:00:00:00:01:02 10.0.2.254/24
lsp-add near near-r -- set Logical_Switch_Port near-r type=router addresses=router options:router-port=r-near
lsp-add far far-r -- set Logical_Switch_Port far-r type=router addresses=router options:router-port=r-far
lr-route-add r 0.0.0.0/0 10.0.1.1
pg-add pods p1 p2
acl-add far to-lport 1 ip allow-related
lb-add t 203.0.113.80:80 10.0.2.2:8080,10.0.2.2:8081 tcp
lb-add u 203.0.113.80:80 10.0.2.2:8080,10.0.2.2:8081 udp
ls-lb-add near t -- ls-lb-add near u -- ls-lb-add far t -- ls-lb-add far u
""";

  /**
   * @param change commands that make the path from the one before
   */
  private record Way(String name, String address, int port, String change) {}

  private static final List<Way> WAYS =
      List.of(
          new Way("pods", "10.0.2.2", 5432, "sync"),
          new Way("a service", "203.0.113.80", 80, "sync"),
          new Way(
              "untracked pods",
              "10.0.2.2",
              5432,
              "set NB_Global . options:untracked_port_groups=pods"),
          new Way(
              "a floating IP",
              "10.0.1.22",
              5432,
              "pg-del pods -- lb-del t -- lb-del u -- lrp-set-gateway-chassis r-near hv1 -- lr-nat-add r dnat_and_snat 10.0.1.22 10.0.2.2"),
          new Way(
              "a stateless floating IP",
              "10.0.1.23",
              5432,
              "lr-nat-del r -- --stateless lr-nat-add r dnat_and_snat 10.0.1.23 10.0.2.2"));

  /**
   * Closes connections as soon as they are open, and answers a question mark. It returns when
   * clients can connect. It keeps no sockets in TIME_WAIT: one would refuse a client that comes
   * from the same port by another address of the server, and so with other TCP timestamps.
   */
  private static final String SERVER =
"""
import os, socket
with open('/proc/sys/net/ipv4/tcp_max_tw_buckets', 'w') as limit:
    limit.write('0')
for port in 5432, 8080, 8081:
    server = socket.create_server(('', port), backlog=999)
    datagrams = socket.socket(type=socket.SOCK_DGRAM)
    datagrams.bind(('', port))
    if not os.fork():
        while True:
            server.accept()[0].close()
    if not os.fork():
        while True:
            data, peer = datagrams.recvfrom(99)
            if data == b'?':
                datagrams.sendto(data, peer)
""";

  /** Opens connections for some seconds, eight at a time, and prints their number. */
  private static final String CONNECTING =
"""
import ipaddress, os, random, socket, sys, time
server, end = (sys.argv[1], int(sys.argv[2])), time.monotonic() + int(sys.argv[3])
reading, writing = os.pipe()
for client in range(8):
    if not os.fork():
        count = 0
        while time.monotonic() < end:
            source = str(ipaddress.IPv4Address(0xc6120001 + 13 * random.randrange(10_000)))
            with socket.create_connection(server, 20, (source, 0)) as connection:
                assert connection.recv(1) == b''
            count += 1
        os.write(writing, b'%d ' % count)
        os._exit(0)
assert all(os.wait()[1] == 0 for _ in range(8))
print(sum(map(int, os.read(reading, 999).split())))
""";

  /** Sends frames of 64 bytes in bursts that fit the queues on the way, and prints their number. */
  private static final String SENDING =
"""
import socket, sys, time
sender = socket.socket(type=socket.SOCK_DGRAM)
sender.connect((sys.argv[1], int(sys.argv[2])))
sender.settimeout(20)
count, end = 0, time.monotonic() + int(sys.argv[3])
while time.monotonic() < end:
    for _ in range(99):
        sender.send(bytes(18))
    sender.send(b'?')
    sender.recv(1)
    count += 100
print(count)
""";

  @TempDir Path folder;

  /** The client in the network of one of the implementations. */
  record Client(String northbound, Vm vm) {
    static Client connect(Lab lab, String northbound, Host near, Host far) {
      var client = new Client(northbound, plug(lab, 1, near));
      client.change("init\n" + NETWORK);
      plug(lab, 2, far).run("sh", "-c", "exec /usr/bin/python3 -c \"$0\" >/dev/null 2>&1", SERVER);
      client.vm.run("ip", "route", "add", "local", "198.18.0.0/15", "dev", "lo");
      client.vm.awaitReaches("10.0.2.2", PATIENCE);
      return client;
    }

    private static Vm plug(Lab lab, int n, Host host) {
      return lab.vm(
          "vm" + n,
          host,
          "p" + n,
          "02:00:00:00:00:0" + n,
          "10.0.%d.%<d/24".formatted(n),
          "--gateway",
          "10.0.%d.254".formatted(n));
    }

    private void change(String commands) {
      for (var command : commands.lines().toList()) {
        var words = Stream.of(command.split(" ", -1)).map(word -> word.replace('+', ' '));
        NbctlCluster.run(
            Stream.concat(Stream.of("ovn-nbctl", "--db=" + northbound, "--wait=hv"), words)
                .toArray(String[]::new));
      }
    }

    /** Connections per second to the service. */
    double rate() {
      return rate(CONNECTING, WAYS.get(1));
    }

    private double rate(String program, Way way) {
      return Double.parseDouble(
              vm.run("/usr/bin/python3", "-c", program, way.address, "" + way.port, "" + SECONDS))
          / SECONDS;
    }
  }

  @Test
  @Timeout(1_200)
  void besideOvn() throws Exception {
    var ports = Ports.free();
    try (var controller = new LabMember(folder.resolve("data"), ports);
        var lab = Lab.up(ports.ovsdb())) {
      var northbound = "tcp:127.0.0.1:" + ports.northbound();
      var near = lab.host("hv1", "192.0.2.1");
      var heddle = Client.connect(lab, northbound, near, lab.host("hv2", "192.0.2.2"));
      if (OvnCentral.isInstalled()) {
        beside(heddle);
      } else {
        print("OVN is not installed here (ovn-central, ovn-host), so nothing stands beside it");
        print("Heddle, new connections through a service: %.0f a second", heddle.rate());
      }
    }
  }

  private static void beside(Client heddle) throws Exception {
    try (var theirs = new OvnLab()) {
      var near = theirs.host("hv1", "192.0.2.1");
      var far = theirs.host("hv2", "192.0.2.2");
      var ovn = Client.connect(theirs.lab(), theirs.northbound(), near, far);
      for (var way : WAYS) {
        var both = List.of(heddle, ovn);
        both.forEach(client -> client.change(way.change));
        if (way.name.matches(ONLY)) {
          both.forEach(client -> client.rate(CONNECTING, way));
          compare("small packets", SENDING, way, both);
          compare("new connections", CONNECTING, way, both);
        }
      }
    }
  }

  private static void compare(String what, String program, Way way, List<Client> both) {
    var rates = new double[2][ROUNDS];
    for (int i = 0; i < 2 * ROUNDS; i++) {
      rates[i % 2][i / 2] = both.get(i % 2).rate(program, way);
    }
    print(
        "%s, %s a second: Heddle %.0f, OVN %.0f, ratio %.2f",
        way.name, what, median(rates[0]), median(rates[1]), median(rates[0]) / median(rates[1]));
  }
}
