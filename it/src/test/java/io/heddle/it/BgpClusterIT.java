package io.heddle.it;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Frr;
import io.heddle.v1.LearnedRoute;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three members announce to FRR and learn from it, while one after the other is lost. */
@Timeout(400)
class BgpClusterIT {
  private static final String ROUTE = "203.0.113.0/24";

  private static final String FRR =
      """
      router bgp 65000
       no bgp network import-check
       neighbor heddle peer-group
       neighbor heddle remote-as 65000
       bgp listen range 198.18.0.0/15 peer-group heddle
       address-family ipv4 unicast
        neighbor heddle route-reflector-client
        network 192.0.2.0/24 route-map via
      route-map via permit 10
       set ip next-hop 198.51.100.254
      """;

  private static final String ROWS =
      """
      - {kind: BgpPeer, name: spine, address: %s, local_as: 65000}
      - {kind: LogicalRouter, name: r, options: {dynamic-routing: "true"}}
      - {kind: LogicalRouterPort, name: r-pub, logical_router: r, mac: "0e:00:00:00:00:09", networks: [198.51.100.1/24]}
      """;

  private static final String POOL =
      "- {kind: BgpRoute, name: pool, logical_router: r, ip_prefix: " + ROUTE + ", nexthops: [%s]}";

  @Test
  void theLossOfAMemberWithdrawsNothing(@TempDir Path folder) throws IOException {
    try (var cluster = new ThreeControllers(folder)) {
      var spine = cluster.lab.outside("spine");
      spine.run(
          "sh",
          "-ec",
          "ip link add one up type veth peer name two; ip link set two up; ip address add 198.51.100.254/24 dev one");
      try (var frr = new Frr(spine, FRR)) {
        cluster.start(ThreeControllers.NAMES);

        cluster
            .northbound("m1")
            .commit(ROWS.formatted(spine.managementAddress()) + POOL.formatted("198.51.100.7"));
        becomes(Collections.nCopies(3, "198.51.100.7 100"), () -> frr.paths(ROUTE));
        becomes(List.of("198.51.100.7"), () -> frr.installed(ROUTE));
        try (var changes = spine.start("ip", "-4", "monitor", "route")) {
          loseTheLeadersWayToThePeer(cluster, frr, spine.managementAddress());
          loseTheLeader(cluster, frr);
          assertFalse(changes.output().contains("Deleted"), changes.output());
        }
      }
    }
  }

  /** The way fails silently, so the leader's session lasts for its hold time of 90 s. */
  private static void loseTheLeadersWayToThePeer(ThreeControllers cluster, Frr frr, String peer) {
    var member = cluster.northbound("m1");
    var leader = leader(member);
    network(frr, "network 100.64.0.0/24 route-map via");
    becomes(List.of("100.64.0.0/24", "192.0.2.0/24"), () -> learned(member));

    cluster.seat(leader).loses(peer);
    network(frr, "no network 100.64.0.0/24", "network 100.64.1.0/24 route-map via");
    becomes(List.of("100.64.1.0/24", "192.0.2.0/24"), () -> learned(member));
    becomes(
        List.of("DEGRADED member " + leader + " has no session: the peer has stopped answering"),
        () -> problemsOfPeers(member));

    cluster.seat(leader).reaches(peer);
    network(frr, "no network 100.64.1.0/24");
    becomes(List.of(), () -> problemsOfPeers(member));
    becomes(List.of("192.0.2.0/24"), () -> learned(member));
  }

  private static void network(Frr frr, String... lines) {
    var family = Stream.of("configure terminal", "router bgp 65000", "address-family ipv4 unicast");
    frr.vtysh(Stream.concat(family, Stream.of(lines)).toArray(String[]::new));
  }

  private static List<String> problemsOfPeers(Northbound member) {
    return member.problems().stream()
        .filter(problem -> problem.getKind().equals("BgpPeer"))
        .map(problem -> problem.getImpact() + " " + problem.getMessage().replaceFirst(";.*", ""))
        .toList();
  }

  private static void loseTheLeader(ThreeControllers cluster, Frr frr) {
    var leader = leader(cluster.northbound("m1"));
    var other = cluster.northbound(leader.equals("m1") ? "m2" : "m1");
    // The reflected routes of the other members are not learned.
    becomes(List.of("192.0.2.0/24"), () -> learned(other));
    var first = other.list("LearnedRoute").get(0);

    // The leader misses a change, so the peer must prefer the others.
    cluster.cutOff(leader);
    becomes(
        List.of("198.51.100.7 100", "198.51.100.7 100", "198.51.100.7 1000100"),
        () -> frr.paths(ROUTE));
    eventually("a new leader", () -> !Set.of("", leader).contains(leader(other)));
    other.commit(POOL.formatted("198.51.100.8"));
    becomes(List.of("198.51.100.8"), () -> frr.installed(ROUTE));

    // The new leader goes on learning.
    network(frr, "network 100.64.0.0/10 route-map via");
    eventually("the new route", () -> learned(other).contains("100.64.0.0/10"));
    assertTrue(other.list("LearnedRoute").contains(first));

    cluster.member(leader).kill();
    becomes(
        List.of("198.51.100.7 1000100 stale", "198.51.100.8 100", "198.51.100.8 100"),
        () -> frr.paths(ROUTE));
    assertEquals(List.of("198.51.100.8"), frr.installed(ROUTE));
    becomes(List.of("100.64.0.0/10", "192.0.2.0/24"), () -> learned(other));
  }

  private static String leader(Northbound member) {
    return member.members().getMembersList().stream()
        .filter(one -> one.getLeads())
        .map(one -> one.getName())
        .findFirst()
        .orElse("");
  }

  private static List<String> learned(Northbound member) {
    return member.rows(LearnedRoute.class).stream()
        .map(LearnedRoute::getIpPrefix)
        .sorted()
        .toList();
  }
}
