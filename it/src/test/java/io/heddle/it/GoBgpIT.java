package io.heddle.it;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.stays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.compiler.CompileLoop;
import io.heddle.feature.Features;
import io.heddle.it.lab.GoBgp;
import io.heddle.model.MemoryStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Outcome;
import io.heddle.northbound.bgp.PeerSockets;
import io.heddle.northbound.bgp.RouteLearner;
import io.heddle.northbound.bgp.Speaker;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.LearnedNextHops;
import io.heddle.v1.LearnedRoute;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** External BGP with GoBGP: four-byte AS numbers, a password, both IP versions and ADD-PATH. */
@Timeout(200)
@Tag("long")
class GoBgpIT {
  private static final String NEIGHBOUR =
      """
      [[neighbors]]
      config = {neighbor-address = "127.0.0.1", peer-as = 4200000001, auth-password = "secret"}
      transport.config.passive-mode = true
      graceful-restart.config = {enabled = true, restart-time = 60}
      [[neighbors.afi-safis]]
      config.afi-safi-name = "ipv4-unicast"
      add-paths.config = {receive = true, send-max = 8}
      mp-graceful-restart.config.enabled = true
      [[neighbors.afi-safis]]
      config.afi-safi-name = "ipv6-unicast"
      mp-graceful-restart.config.enabled = true
      """;

  private static final String PEER =
      "- {kind: BgpPeer, name: go, address: 127.0.0.1, port: %d, local_as: 4200000001, peer_as: 4200000002, connect_retry: 1, password: secret%s}\n";

  private static final String ROWS =
      """
      - {kind: LogicalRouter, name: r, options: {dynamic-routing: "true"}}
      - {kind: LogicalRouterPort, name: r-pub, logical_router: r, mac: "0e:00:00:00:00:09", networks: [198.51.100.1/24, "2001:db8::1/64"]}
      - {kind: BgpRoute, name: four, logical_router: r, ip_prefix: 203.0.113.0/24, nexthops: [198.51.100.7, 198.51.100.8], communities: ["65000:7", "4200000001:1:2"]}
      - {kind: BgpRoute, name: six, logical_router: r, ip_prefix: "2001:db8:7::/48", nexthops: ["2001:db8::7"]}
      - {kind: BgpRoute, name: mixed, logical_router: r, ip_prefix: 192.0.2.0/25, nexthops: ["2001:db8::8"]}
      """;

  private final MemoryStore store = new MemoryStore();
  private final Problems problems = new Problems();

  @Test
  void routesPassInBothDirections(@TempDir Path folder) throws Exception {
    var announcements = new Announcements();
    var alone = new SettableMembership(View.alone("m1", 1));
    try (var peer = new GoBgp(folder, 4_200_000_002L, NEIGHBOUR);
        var compiler =
            new CompileLoop(
                store, Features.ALL, new Progress(), problems, announcements, Scheduler.system());
        var speaker =
            new Speaker(
                store, alone, announcements, problems, PeerSockets::tcp, Scheduler.system());
        var learner = new RouteLearner(store, alone, speaker, problems)) {
      commit(PEER.formatted(peer.port(), "") + ROWS);
      var tags =
          " 4200000001 [{Origin: i} {Med: 100} {Communities: 65000:7} {LargeCommunity: [ 4200000001:1:2]}]";
      var plain = " 4200000001 [{Origin: i} {Med: 100}]";
      becomes(
          List.of(
              "192.0.2.0/25 2001:db8::8" + plain,
              "203.0.113.0/24 198.51.100.7" + tags,
              "203.0.113.0/24 198.51.100.8" + tags),
          () -> table(peer, "ipv4"));
      becomes(List.of("2001:db8:7::/48 2001:db8::7" + plain), () -> table(peer, "ipv6"));

      peer.run("global rib add 10.1.0.0/16 nexthop 198.51.100.253 identifier 1");
      peer.run("global rib add 10.1.0.0/16 nexthop 198.51.100.254 identifier 2");
      peer.run("global rib add 10.2.0.0/16 nexthop 198.51.100.254");
      peer.run("global rib add 10.3.0.0/16 nexthop 192.0.2.200");
      peer.run("global rib -a ipv6 add ::/0 nexthop 2001:db8::fe");
      var both = "10.1.0.0/16 [198.51.100.253, 198.51.100.254]";
      becomes(List.of(both, "10.2.0.0/16 [198.51.100.254]", "::/0 [2001:db8::fe]"), this::learned);

      // Filters and communities change within the session.
      commit(
          PEER.formatted(
              peer.port(),
              ", learn_filter: [10.1.0.0/16], announce_filter: [deny 0.0.0.0/0 le 32], communities: [no-export]"));
      becomes(List.of(both), this::learned);
      becomes(List.of(), () -> table(peer, "ipv4"));
      becomes(
          List.of("2001:db8:7::/48 2001:db8::7" + plain.replace("]", " {Communities: no-export}]")),
          () -> table(peer, "ipv6"));
      commit(PEER.formatted(peer.port(), ""));
      peer.run("global rib del 10.1.0.0/16 identifier 1");
      becomes(
          List.of(
              "10.1.0.0/16 [198.51.100.254]",
              "10.2.0.0/16 [198.51.100.254]",
              "::/0 [2001:db8::fe]"),
          this::learned);
      assertEquals(1, speaker.sessions().get(0).getEstablishments());
      assertEquals(List.of(), problems.list());

      commit(PEER.formatted(peer.port(), ", enabled: false"));
      becomes(List.of(), () -> table(peer, "ipv4"));
      becomes(List.of(), this::learned);
      becomes(Map.of(), () -> store.snapshot().rows(LearnedNextHops.class));

      commit(PEER.formatted(peer.port(), "").replace("secret", "wrong"));
      stays(
          "no session",
          Duration.ofSeconds(2),
          () -> !speaker.sessions().get(0).getState().startsWith("Open"));
      assertEquals("Connect", speaker.sessions().get(0).getState());
    }
  }

  private void commit(String yaml) throws RowFile.MalformedException {
    assertInstanceOf(
        Outcome.Committed.class, store.commit(RowFile.parse("rows", yaml).transaction()).join());
  }

  /** The routes that GoBGP has from Heddle: network, next hop, AS path and attributes. */
  private static List<String> table(GoBgp peer, String family) {
    return peer.run("global rib -a " + family)
        .lines()
        .filter(line -> line.contains("4200000001"))
        .map(
            line ->
                line.replaceFirst("^\\S+ +", "")
                    .replaceFirst(" \\d\\d:\\d\\d:\\d\\d ", " ")
                    .replaceAll(" +", " "))
        .sorted()
        .toList();
  }

  private List<String> learned() {
    var snapshot = store.snapshot();
    return snapshot.rows(LearnedRoute.class).values().stream()
        .map(row -> row.as(LearnedRoute.class))
        .map(
            route ->
                route.getIpPrefix()
                    + " "
                    + new TreeSet<>(
                        snapshot
                            .get(LearnedNextHops.class, UUID.fromString(route.getNexthops()))
                            .orElseThrow()
                            .getPortsMap()
                            .keySet()))
        .sorted()
        .toList();
  }
}
