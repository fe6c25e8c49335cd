package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.RunningProgram;
import io.heddle.it.lab.Vm;
import io.heddle.model.counter.Amount;
import io.heddle.northbound.client.Heddlectl;
import io.heddle.v1.PortBinding;
import io.heddle.v1.TrafficAmount;
import io.heddle.v1.TrafficCount;
import io.heddle.v1.api.CountedRow;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counters equal those of the VM's interfaces and the datagrams of a machine outside, across a
 * migration, a drain and the death of a member. Members and hosts use TLS.
 */
class TrafficCountersIT {
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final String FLOATING = "198.51.100.6";
  private static final String SERVICE = "198.51.100.7";
  private static final int DATAGRAMS = 50;

  /** Bytes of a frame with a request, and with its reply. */
  private static final int REQUEST = 42 + 100;

  private static final int REPLY = 42 + 200;

  private static final String ROWS =
      """
      - {kind: LogicalSwitch, name: blue}
      - {kind: LogicalSwitch, name: public, other_config: {count_routers: "true"}}
      - {kind: LoadBalancer, name: echo, protocol: udp, vips: {"198.51.100.7:7": "10.0.0.2:7"}}
      - {kind: LogicalRouter, name: r, load_balancer: [echo]}
      - {kind: LogicalRouterPort, name: r-blue, logical_router: r, mac: "0e:00:00:00:00:01", networks: [10.0.0.254/24]}
      - {kind: LogicalRouterPort, name: r-public, logical_router: r, mac: "0e:00:00:00:00:02", networks: [198.51.100.1/24]}
      - {kind: LogicalSwitchPort, name: blue-r, logical_switch: blue, type: router, addresses: [router], options: {router-port: r-blue}}
      - {kind: LogicalSwitchPort, name: public-r, logical_switch: public, type: router, addresses: [router], options: {router-port: r-public, nat-addresses: router}}
      - {kind: LogicalSwitchPort, name: wire, logical_switch: public, type: localnet, addresses: [unknown], options: {network_name: phys}}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: blue, addresses: ["02:00:00:00:00:01 10.0.0.1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: blue, addresses: ["02:00:00:00:00:02 10.0.0.2"]}
      - {kind: GatewayChassis, name: first, router_ports: [r-public], chassis_name: hv1, priority: 20}
      - {kind: GatewayChassis, name: second, router_ports: [r-public], chassis_name: hv2, priority: 10}
      - {kind: Nat, routers: [r], type: dnat_and_snat, external_ip: 198.51.100.6, logical_ip: 10.0.0.1}
      """;

  private static final String SERVER =
      """
      import socket
      s = socket.socket(type=socket.SOCK_DGRAM); s.bind(("", 7)); print("listening", flush=True)
      while True:
          data, client = s.recvfrom(2000)
          s.sendto(data * 2, client)
      """;

  /** Prints the number of replies. */
  private static final String CLIENT =
      """
      import socket, sys
      s = socket.socket(type=socket.SOCK_DGRAM); s.settimeout(20); s.connect((sys.argv[1], 7))
      for i in range(int(sys.argv[2])):
          s.send(bytes(100)); s.recv(2000)
      print(i + 1)
      """;

  private ThreeControllers cluster;
  private Vm outside;
  private long exchanged;

  @Test
  @Timeout(600)
  void oneTotalFollowsAMigrationADrainAndAChangeOfOwner(@TempDir Path folder) {
    try (var three = new ThreeControllers(folder)) {
      cluster = three;
      three.start(ThreeControllers.NAMES);
      var hv1 = three.host("hv1", "192.0.2.1");
      var hv2 = three.host("hv2", "192.0.2.2");
      var api = three.northbound("m1");
      api.commit(ROWS);
      connectOutside(List.of(hv1, hv2));
      var moving = vm(1, hv2);
      var fixed = vm(2, hv2);
      api.awaitUp("p1", "p2");
      api.awaitInstalled();
      try (var one = serve(moving);
          var two = serve(fixed)) {
        fixed.awaitReaches("198.51.100.1", PATIENCE);
        outside.awaitReaches("198.51.100.1", PATIENCE);
        exchange();

        moving.prepareAt(hv1);
        await(
            "both claims",
            () ->
                api.rows(PortBinding.class).stream()
                        .filter(row -> row.getLogicalPort().equals("p1"))
                        .count()
                    == 2);
        api.awaitInstalled();
        exchange();
        moving.resume();
        await(
            "the arrival",
            () -> api.rows(PortBinding.class).stream().anyMatch(row -> row.getArrival() > 0));
        api.awaitInstalled();
        hv2.vsctl("del-port", "tap-" + moving.name());
        exchange();

        heddlectl("m2", "drain", "hv1");
        exchange();
        var owner = owner("hv2");
        var others = ThreeControllers.NAMES.stream().filter(name -> !name.equals(owner)).toList();
        // The member takes a reading that it has not yet sent with it; the next owner repeats that.
        three.member(owner).kill();
        exchange();

        for (var member : others) {
          var datagrams = amount(exchanged, exchanged * REPLY, exchanged, exchanged * REQUEST);
          becomes(() -> datagrams, member, "Nat", FLOATING);
          becomes(() -> datagrams, member, "LoadBalancer", "echo");
          becomes(() -> interfaces(moving, "gone0", "eth0"), member, "LogicalSwitchPort", "p1");
          becomes(() -> interfaces(fixed, "eth0"), member, "LogicalSwitchPort", "p2");
          theUplinkHasBothAndLittleMore(member);
        }
        var top = heddlectl(others.getFirst(), "top");
        assertTrue(top.matches("(?s).*\\n198\\.51\\.100\\.6 +floating IP .*60\\.5 kB.*"), top);
      }
    }
  }

  /** Pings and ARP pass it too. */
  private void theUplinkHasBothAndLittleMore(String member) {
    var uplink = total(member, "LogicalRouterPort", "r");
    for (long packets : List.of(uplink.getSentPackets(), uplink.getReceivedPackets())) {
      assertTrue(packets >= 2 * exchanged && packets < 2 * exchanged + DATAGRAMS, uplink::toString);
    }
  }

  private void connectOutside(List<Host> gateways) {
    outside = cluster.lab.outside("x");
    outside.run(
        "sh", "-ec", "ip link add br0 up type bridge; ip address add 198.51.100.254/24 dev br0");
    for (var gateway : gateways) {
      cluster.lab.wire(gateway.name(), outside);
      gateway.vsctl("add-br", "br-ex", "--", "set", "Bridge", "br-ex", "datapath_type=netdev");
      gateway.vsctl("add-port", "br-ex", "to-x");
      gateway.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-bridge-mappings=phys:br-ex");
      outside.run("ip", "link", "set", "to-" + gateway.name(), "master", "br0");
    }
  }

  private Vm vm(int n, Host host) {
    return cluster.lab.vm(
        "vm" + n,
        host,
        "p" + n,
        "02:00:00:00:00:0" + n,
        "10.0.0." + n + "/24",
        "--gateway",
        "10.0.0.254");
  }

  private static RunningProgram serve(Vm vm) {
    var server = vm.start("/usr/bin/python3", "-c", SERVER);
    await("the server", () -> server.output().contains("listening"));
    return server;
  }

  private void exchange() {
    for (var address : List.of(FLOATING, SERVICE)) {
      var replies = outside.run("/usr/bin/python3", "-c", CLIENT, address, "" + DATAGRAMS);
      assertEquals("" + DATAGRAMS, replies.strip());
    }
    exchanged += DATAGRAMS;
  }

  private String owner(String host) {
    return cluster.northbound("m1").activity().getMembersList().stream()
        .filter(
            member ->
                member.getHostsList().stream()
                    .anyMatch(one -> one.getName().equals(host) && !one.getOpenflow().isEmpty()))
        .findFirst()
        .orElseThrow()
        .getMember();
  }

  private String heddlectl(String member, String... words) {
    var out = new StringWriter();
    var all =
        Stream.concat(Stream.of(words), cluster.options(member).stream()).toArray(String[]::new);
    assertEquals(0, Heddlectl.run(new PrintWriter(out), new PrintWriter(out), all), out::toString);
    return out.toString();
  }

  private static TrafficAmount interfaces(Vm vm, String... devices) {
    var sums = new long[4];
    for (var line : vm.run("cat", "/proc/net/dev").lines().toList()) {
      var words = line.strip().split(":? +|:", -1);
      if (List.of(devices).contains(words[0])) {
        // Bytes and packets, first the received ones.
        int[] columns = {10, 9, 2, 1};
        Arrays.setAll(sums, i -> sums[i] + Long.parseLong(words[columns[i]]));
      }
    }
    return amount(sums[0], sums[1], sums[2], sums[3]);
  }

  private static TrafficAmount amount(
      long sent, long sentBytes, long received, long receivedBytes) {
    return new Amount(sent, sentBytes, received, receivedBytes).message();
  }

  private TrafficAmount total(String member, String kind, String name) {
    return cluster.northbound(member).counters(kind).getRowsList().stream()
        .map(CountedRow::getTraffic)
        .filter(count -> count.getRow().getName().equals(name))
        .map(TrafficCount::getTotal)
        .max(Comparator.comparingLong(TrafficAmount::getSentPackets))
        .orElseThrow();
  }

  private void becomes(Supplier<TrafficAmount> expected, String member, String kind, String name) {
    long end = System.nanoTime() + PATIENCE.toNanos();
    var pair = List.of(expected.get(), total(member, kind, name));
    while (!pair.getFirst().equals(pair.getLast()) && System.nanoTime() - end < 0) {
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1));
      pair = List.of(expected.get(), total(member, kind, name));
    }
    assertEquals(pair.getFirst(), pair.getLast(), name + " at " + member);
  }

  private static void await(String what, BooleanSupplier condition) {
    Northbound.await(what, PATIENCE, condition);
  }
}
