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
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * New TCP connections per second through a service, whose two back ends are on another host than
 * the client. OVN and Heddle control the same kind of hosts, with the same ovn-nbctl commands.
 * Measurements alternate between them, so that other load affects both alike.
 */
class ConnectionBench {
  private static final int ROUNDS = Integer.getInteger("heddle.bench.repetitions", 3);

  private static final int SECONDS = Integer.getInteger("heddle.bench.seconds", 1);

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Commands of ovn-nbctl; an underscore is a space within a word. */
  private static final String NETWORK =
      """
      ls-add s
      lsp-add s p1
      lsp-set-addresses p1 02:00:00:00:00:01_10.0.0.1
      lsp-add s p2
      lsp-set-addresses p2 02:00:00:00:00:02_10.0.0.2
      lsp-add s p3
      lsp-set-addresses p3 02:00:00:00:00:03_10.0.0.3
      lr-add r
      lrp-add r r-s 02:00:00:00:01:01 10.0.0.254/24
      lsp-add s s-r
      lsp-set-type s-r router
      lsp-set-addresses s-r router
      lsp-set-options s-r router-port=r-s
      lb-add web 203.0.113.80:80 10.0.0.2:8080,10.0.0.3:8080
      ls-lb-add s web
      """;

  /** Closes connections as soon as they are open. It returns when clients can connect. */
  private static final String SERVER =
      """
      import os, socket
      server = socket.create_server(('', 8080), backlog=999)
      if os.fork():
          os._exit(0)
      while True:
          server.accept()[0].close()
      """;

  /**
   * Opens connections for some seconds, eight at a time, and prints their number and the number of
   * ports used so far. Each connection has a port of its own. Linux would use ports again after
   * some 14,000 connections, while the userspace datapath of Open vSwitch 3.1 still remembers the
   * first ones. It gives the new connections other ports then. If the back end's host remembers a
   * connection from such a port, too, it drops the packets.
   */
  private static final String CLIENT =
      """
      import os, socket, sys, time
      CLIENTS = 8
      PORTS = range(1024, 65536)
      seconds, first = map(int, sys.argv[1:])
      end = time.monotonic() + seconds
      reading, writing = os.pipe()
      for client in range(CLIENTS):
          if not os.fork():
              count = 0
              while time.monotonic() < end:
                  port = PORTS[(first + count * CLIENTS + client) % len(PORTS)]
                  with socket.create_connection(('203.0.113.80', 80), 20, ('', port)) as connection:
                      assert connection.recv(1) == b''
                  count += 1
              os.write(writing, b'%d ' % count)
              os._exit(0)
      assert all(os.wait()[1] == 0 for _ in range(CLIENTS))
      counts = [int(count) for count in os.read(reading, 999).split()]
      print(sum(counts), first + max(counts) * CLIENTS)
      """;

  @TempDir Path folder;

  /** The client of a service that one of the implementations provides. */
  static final class Client {
    private final Vm vm;

    /** The number of ports that were used. */
    private String ports = "0";

    private Client(Vm vm) {
      this.vm = vm;
    }

    static Client connect(Lab lab, String northbound, Host near, Host far) {
      var words = new ArrayList<>(List.of("ovn-nbctl", "--db=" + northbound, "init"));
      for (var command : NETWORK.lines().toList()) {
        words.add("--");
        List.of(command.split(" ")).forEach(word -> words.add(word.replace('_', ' ')));
      }
      NbctlCluster.run(words.toArray(String[]::new));
      var vms = IntStream.rangeClosed(1, 3).mapToObj(i -> vm(lab, i, i == 1 ? near : far)).toList();
      for (var server : vms.subList(1, vms.size())) {
        var quiet = "exec /usr/bin/python3 -c \"$0\" >/dev/null 2>&1";
        server.run("sh", "-c", quiet, SERVER);
      }
      vms.get(0).awaitReaches("10.0.0.2", PATIENCE);
      vms.get(0).awaitReaches("10.0.0.3", PATIENCE);
      var client = new Client(vms.get(0));
      client.rate();
      return client;
    }

    private static Vm vm(Lab lab, int number, Host host) {
      var mac = "02:00:00:00:00:0" + number;
      var address = "10.0.0." + number + "/24";
      return lab.vm("vm" + number, host, "p" + number, mac, address, "--gateway", "10.0.0.254");
    }

    /** Connections per second. */
    double rate() {
      var printed =
          vm.run("/usr/bin/python3", "-c", CLIENT, "" + SECONDS, ports).strip().split(" ", -1);
      ports = printed[1];
      return Double.parseDouble(printed[0]) / SECONDS;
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
      var rates = new double[2][ROUNDS];
      for (int i = 0; i < ROUNDS; i++) {
        rates[0][i] = heddle.rate();
        rates[1][i] = ovn.rate();
      }
      print(
          "new connections through a service: Heddle %.0f a second, OVN %.0f a second, ratio %.2f",
          median(rates[0]), median(rates[1]), median(rates[0]) / median(rates[1]));
    }
  }
}
