package io.heddle.it.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import io.heddle.it.storm.PackagedCluster;
import io.heddle.model.counter.Amount;
import io.heddle.v1.PortBinding;
import io.heddle.v1.TrafficAmount;
import io.heddle.v1.TrafficCount;
import io.heddle.v1.api.CountedRow;
import io.heddle.v1.api.ListCountersRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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

  private WatchedCloud cloud;

  private long exchanged;

  @Test
  @Timeout(900)
  void oneTotalFollowsAMigrationADrainAndAChangeOfOwner(@TempDir Path folder) {
    try (var opened = new WatchedCloud(folder, List.of("hv1", "hv2", "hv3"))) {
      cloud = opened;
      cloud.start("hv1");
      var hv2 = cloud.start("hv2");
      var hv3 = cloud.start("hv3");
      cloud.awaitHosts();
      cloud.commit(ROWS);
      var moving = vm(1, hv2);
      var fixed = vm(2, hv2);
      cloud.awaitUp("p1", "p2");
      try (var one = WatchedCloud.serve(moving);
          var two = WatchedCloud.serve(fixed)) {
        fixed.awaitReaches("198.51.100.1", PATIENCE);
        cloud.outside.awaitReaches("198.51.100.1", PATIENCE);
        exchange();

        moving.prepareAt(hv3);
        WatchedCloud.await(
            "both claims",
            () ->
                cloud.rows("m1", PortBinding.class).stream()
                        .filter(row -> row.getLogicalPort().equals("p1"))
                        .count()
                    == 2);
        cloud.awaitInstalled();
        exchange();
        moving.resume();
        WatchedCloud.await(
            "the arrival",
            () ->
                cloud.rows("m1", PortBinding.class).stream().anyMatch(row -> row.getArrival() > 0));
        cloud.awaitInstalled();
        hv2.vsctl("del-port", "tap-" + moving.name());
        exchange();

        cloud.heddlectl("m2", "drain hv1");
        exchange();
        var owner = cloud.cluster.owner("hv2").orElseThrow();
        var others = PackagedCluster.NAMES.stream().filter(name -> !name.equals(owner)).toList();
        // The member takes a reading that it has not yet sent with it; the next owner repeats that.
        cloud.cluster.end(owner, "KILL");
        exchange();

        for (var member : others) {
          var datagrams = amount(exchanged, exchanged * REPLY, exchanged, exchanged * REQUEST);
          becomes(() -> datagrams, member, "Nat", FLOATING);
          becomes(() -> datagrams, member, "LoadBalancer", "echo");
          becomes(() -> interfaces(moving, "gone0", "eth0"), member, "LogicalSwitchPort", "p1");
          becomes(() -> interfaces(fixed, "eth0"), member, "LogicalSwitchPort", "p2");
          theUplinkHasBothAndLittleMore(member);
        }
        var top = cloud.heddlectl(others.getFirst(), "top");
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

  private Vm vm(int n, Host host) {
    return cloud.lab.vm(
        "vm" + n,
        host,
        "p" + n,
        "02:00:00:00:00:0" + n,
        "10.0.0." + n + "/24",
        "--gateway",
        "10.0.0.254");
  }

  private void exchange() {
    for (var address : List.of(FLOATING, SERVICE)) {
      WatchedCloud.exchange(cloud.outside, "udp", address, DATAGRAMS, 100);
    }
    exchanged += DATAGRAMS;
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
    return cloud
        .cluster
        .ask(
            member, api -> api.listCounters(ListCountersRequest.newBuilder().setKind(kind).build()))
        .getRowsList()
        .stream()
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
    assertEquals(pair.getFirst(), pair.getLast(), () -> name + " at " + member + countingFlows());
  }

  /** Shows whether the switches or the members have missed packets. */
  private String countingFlows() {
    return Stream.of("hv1", "hv2", "hv3")
        .map(
            host ->
                "\n" + host + ": " + cloud.host(host).ofctl("dump-flows", "br-int", "table=249"))
        .collect(Collectors.joining());
  }
}
