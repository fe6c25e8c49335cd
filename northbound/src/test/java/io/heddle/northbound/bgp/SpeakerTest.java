package io.heddle.northbound.bgp;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.stays;
import static io.heddle.northbound.bgp.ScriptedPeer.PLAIN;
import static io.heddle.northbound.bgp.wire.Hex.USUAL;
import static io.heddle.northbound.bgp.wire.Hex.message;
import static io.heddle.northbound.bgp.wire.Hex.update;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Edit;
import io.heddle.model.Membership.View;
import io.heddle.model.MemoryStore;
import io.heddle.model.bgp.Announcement;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.bgp.Attributes;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.bgp.Nlri;
import io.heddle.model.net.Address;
import io.heddle.model.net.Subnet;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Outcome;
import io.heddle.northbound.SettableMembership;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LearnedNextHops;
import io.heddle.v1.LearnedRoute;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sessions with a peer that misbehaves, and the rows that its routes become. */
@Timeout(200)
class SpeakerTest {
  private static final String END_OF_RIB = update("", "", "");
  private static final String REFRESH = " 02 00 ";

  /** Graceful restart for 60 seconds, with IPv4 forwarding. */
  private static final String RESTART = " 40 06 003c 00010180 ";

  private static final String FIRST = "10 0a01";
  private static final String SECOND = "10 0a02";

  private final MemoryStore store = new MemoryStore();
  private final SettableMembership membership = new SettableMembership(View.alone("m1", 1));
  private final Announcements announcements = new Announcements();
  private final Problems problems = new Problems();
  private ScriptedPeer peer;
  private Speaker speaker;
  private RouteLearner learner;

  @BeforeEach
  void build() throws IOException {
    peer = new ScriptedPeer();
    store
        .commit(
            Edit.observation(
                Edit.put(ClusterVersion.newBuilder().setVersion(FormatVersion.VERSION).build())))
        .join();
    commit(router("r", "198.51.100.1/24"));
  }

  @AfterEach
  void end() throws IOException {
    stop();
    peer.close();
  }

  private void start(int limit) {
    speaker = new Speaker(store, membership, announcements, problems);
    learner = new RouteLearner(store, membership, speaker, problems, limit);
  }

  private void start(BgpPeer.Builder row) {
    commit(Edit.put(row.build()));
    start(BgpLimits.LEARNED_ROUTES);
    announcements.replace(List.of(), store.snapshot().revision());
  }

  private void stop() {
    learner.close();
    speaker.close();
  }

  private static Operation[] router(String name, String network) {
    return new Operation[] {
      Edit.put(
          LogicalRouter.newBuilder().setName(name).putOptions("dynamic-routing", "true").build()),
      Edit.put(
          LogicalRouterPort.newBuilder()
              .setName(name + "-pub")
              .setLogicalRouter(name)
              .setMac("0e:00:00:00:00:01")
              .addNetworks(network)
              .build())
    };
  }

  private void commit(Operation... operations) {
    assertInstanceOf(Outcome.Committed.class, store.commit(Edit.transaction(operations)).join());
  }

  private List<String> learned() {
    return store.snapshot().rows(LearnedRoute.class).values().stream()
        .map(row -> row.as(LearnedRoute.class).getIpPrefix())
        .sorted()
        .toList();
  }

  private List<String> problems() {
    return problems.list().stream()
        .map(Problem::message)
        .map(text -> text.replaceFirst(";.*", ""))
        .toList();
  }

  private static Announcement route(String network, long nextHop, int metric) {
    return new Announcement(
        "",
        new Nlri.Unicast(Subnet.parse(network).orElseThrow()),
        Attributes.via(Address.ipv4(nextHop)).withMetric(metric),
        "test");
  }

  @Test
  void aStartingMemberWaitsForItsRoutesAndKeepsThemWhenItStops() throws IOException {
    commit(Edit.put(peer.row("a").addFamilies("ipv4").build()));
    start(BgpLimits.LEARNED_ROUTES);
    announcements.replace(List.of(), store.snapshot().revision() - 1);
    stays("no session", Duration.ofMillis(300), () -> speaker.sessions().isEmpty());
    announcements.replace(
        List.of(
            route("203.0.113.0/24", 0x01010101, 1000), route("203.0.113.0/24", 0x02020202, 100)),
        store.snapshot().revision());

    var capabilities =
        "01 04 00010001  02 00  41 04 0000fde8  05 06 000100010002  45 04 00010103  40 06 8078 00010180  47 07 00010180 015180";
    assertEquals(
        message(1, "04 fde8 005a 7f000001 2f 02 2d " + capabilities), peer.accept(90, PLAIN));
    // Without ADD-PATH, the peer gets the better next hop.
    var best =
        update(
            "",
            "40 01 01 00  40 02 06 02 01 0000fde8  40 03 04 02020202  80 04 04 00000064",
            "18 cb0071");
    assertEquals(best, peer.next());
    assertEquals(END_OF_RIB, peer.next());
    peer.send(message(5, "0001 00 01"));
    assertEquals(best, peer.next());
    stop();
    assertEquals("", peer.next());
  }

  @Test
  void aDeletedPeerIsNotified() throws IOException {
    start(peer.row("a"));
    peer.accept(90, PLAIN);
    assertEquals(END_OF_RIB, peer.next());
    commit(Edit.delete(BgpPeer.class, "a"));
    assertEquals(message(3, "06 03"), peer.next());
  }

  @Test
  void aWrongAsAndSilenceAreProblems() throws IOException {
    start(peer.row("a").setPeerAs(65002));
    peer.accept(3, PLAIN);
    assertEquals(message(3, "02 02"), peer.next());
    becomes(
        List.of("member m1 has no session: it is in AS 65001, but peer_as is 65002"),
        this::problems);

    commit(Edit.put(peer.row("a").build()));
    peer.accept(3, PLAIN);
    becomes(List.of(), this::problems);
    assertEquals(message(3, "04 00"), peer.afterUpdates());
  }

  @Test
  void aMalformedUpdateEndsAtMostItsOwnSession() throws IOException {
    try (var other = new ScriptedPeer()) {
      commit(Edit.put(other.row("b").build()));
      start(peer.row("a"));
      peer.accept(90, PLAIN);
      other.accept(90, PLAIN);
      // Neither peer marks the end of its routes.
      other.send(update("", USUAL, "10 0a03"));
      peer.send(update("", USUAL, FIRST + SECOND));
      becomes(List.of("10.1.0.0/16", "10.2.0.0/16", "10.3.0.0/16"), this::learned);

      peer.send(update("", USUAL + "c0 08 01 00", FIRST));
      becomes(List.of("10.2.0.0/16", "10.3.0.0/16"), this::learned);
      assertEquals(
          List.of(
              "member m1 ignored the routes of an update: the attribute COMMUNITIES is malformed"),
          problems());

      peer.send(update("", USUAL, "21 0a00000000"));
      assertEquals(message(3, "03 0a"), peer.afterUpdates());
      becomes(List.of("10.3.0.0/16"), this::learned);
      assertEquals("Established", speaker.sessions().get(1).getState());
    }
  }

  @Test
  void routesOutlastARestartOfThePeer() throws IOException {
    start(peer.row("a"));
    peer.accept(90, PLAIN + RESTART);
    peer.send(update("", USUAL, FIRST + SECOND) + END_OF_RIB);
    var both = List.of("10.1.0.0/16", "10.2.0.0/16");
    becomes(both, this::learned);
    peer.hangUp();
    peer.accept(90, PLAIN + " 40 06 8001 00010180");
    peer.send(update("", USUAL, SECOND));
    stays("both routes", Duration.ofMillis(300), () -> learned().equals(both));
    peer.send(END_OF_RIB);
    becomes(List.of("10.2.0.0/16"), this::learned);

    // This time it has asked for one second.
    peer.hangUp();
    becomes(List.of(), this::learned);
  }

  @Test
  void rowsOutlastARestartOfTheMember() throws IOException {
    start(peer.row("a"));
    peer.accept(90, PLAIN);
    peer.send(update("", USUAL, FIRST + SECOND) + END_OF_RIB);
    var both = List.of("10.1.0.0/16", "10.2.0.0/16");
    becomes(both, this::learned);
    stop();
    start(peer.row("a"));
    long revision = store.snapshot().revision();
    peer.accept(90, PLAIN);
    peer.send(update("", USUAL.replace("c63364fe", "c63364fd"), SECOND));
    stays("the same rows", Duration.ofMillis(300), () -> store.snapshot().revision() == revision);
    peer.send(END_OF_RIB);
    becomes(List.of("10.2.0.0/16"), this::learned);
  }

  @Test
  void routersLearnTheBestRoutesThatTheyCanUse() throws IOException {
    start(peer.row("a"));
    announcements.replace(
        List.of(route("10.4.0.0/16", 0xc63364feL, 0)), store.snapshot().revision());
    peer.accept(90, PLAIN + " 45 04 00010102");
    var path = "40 01 01 00  40 02 06 02 01 0000fde9  40 03 04 ";
    peer.send(
        update("", path + "c6336402", "00000001" + FIRST)
            + update("", path + "c6336403 80 04 04 00000005", "00000002" + FIRST)
            + update("", path + "c0000201", "00000003" + FIRST)
            // Heddle's own AS, the router's own address, Heddle's own route, and multicast.
            + update(
                "",
                "40 01 01 00  40 02 0a 02 02 0000fde9 0000fde8  40 03 04 c6336402",
                "00000001" + SECOND)
            + update("", path + "c6336401", "00000001 10 0a03")
            + update("", USUAL, "00000001 10 0a04 00000001 04 e0")
            + END_OF_RIB);
    becomes(List.of("10.1.0.0/16"), this::learned);
    assertEquals(Set.of(Map.of("198.51.100.2", "r-pub")), nextHops());

    commit(router("t", "192.0.2.2/24"));
    becomes(Set.of(Map.of("198.51.100.2", "r-pub"), Map.of("192.0.2.1", "t-pub")), this::nextHops);
    peer.send(update("00000001" + FIRST, "", ""));
    becomes(Set.of(Map.of("198.51.100.3", "r-pub"), Map.of("192.0.2.1", "t-pub")), this::nextHops);

    var router = LogicalRouter.newBuilder().putOptions("dynamic-routing", "true");
    commit(
        Edit.put(
            router.clone().setName("r").putOptions("dynamic-routing-no-learning", "true").build()),
        Edit.put(
            router.clone().setName("t").putOptions("dynamic-routing-vrf-name", "red").build()));
    becomes(Set.of(), this::nextHops);
  }

  private Set<Map<String, String>> nextHops() {
    return store.snapshot().rows(LearnedNextHops.class).values().stream()
        .map(row -> row.as(LearnedNextHops.class).getPortsMap())
        .collect(Collectors.toSet());
  }

  @Test
  void onlyTheLeaderWrites() throws IOException {
    var all = new TreeSet<>(Set.of("m1", "m2"));
    membership.set(new View("m1", all, all, Optional.of("m2"), 1));
    start(peer.row("a"));
    peer.accept(90, PLAIN);
    peer.send(update("", USUAL, FIRST) + END_OF_RIB);
    becomes(1, () -> speaker.received().destinations().size());
    stays("no rows", Duration.ofMillis(200), () -> learned().isEmpty());
    membership.set(new View("m1", all, all, Optional.of("m1"), 2));
    becomes(List.of("10.1.0.0/16"), this::learned);
  }

  @Test
  void routesBeyondTheLimitsAreIgnoredWithAProblem() throws IOException {
    commit(Edit.put(peer.row("a").setMaxRoutes(3).build()));
    start(2);
    announcements.replace(List.of(), store.snapshot().revision());
    peer.accept(90, PLAIN + REFRESH);
    peer.send(update("", USUAL, "08 0a" + FIRST + "18 0a0101 18 0a0102") + END_OF_RIB);
    becomes(
        List.of(
            "member m1 ignores routes beyond the first 3",
            "some routes are not learned: all routers together may have 2, and each 4096 sets of next hops"),
        this::problems);
    becomes(List.of("10.0.0.0/8", "10.1.0.0/16"), this::learned);

    peer.send(update("08 0a" + FIRST, "", ""));
    assertEquals(message(5, "0001 00 01"), peer.afterUpdates());
    peer.send(update("", USUAL, "18 0a0101 18 0a0102"));
    becomes(List.of("10.1.1.0/24", "10.1.2.0/24"), this::learned);
    becomes(List.of(), this::problems);
  }

  @Test
  void manyChangesBecomeFewSmallTransactions() throws IOException {
    var sizes = new CopyOnWriteArrayList<Integer>();
    start(peer.row("a"));
    peer.accept(90, PLAIN);
    peer.send(END_OF_RIB);
    try (var commits = store.subscribe((after, changes) -> sizes.add(changes.size()))) {
      long begun = System.nanoTime();
      peer.send((update("", USUAL, FIRST) + update(FIRST, "", "")).repeat(20_000));
      for (int i = 0; i < 4; i++) {
        int second = 100 + i;
        peer.send(
            update(
                "",
                USUAL,
                IntStream.range(0, 250)
                    .mapToObj(n -> "18 0a%02x%02x".formatted(second, n))
                    .collect(Collectors.joining())));
      }
      becomes(1000, () -> learned().size());
      assertTrue(Collections.max(sizes) <= BgpLimits.ROUTES_AT_ONCE + 1, sizes::toString);
      assertTrue(
          sizes.size() <= 1 + (System.nanoTime() - begun) / BgpLimits.WRITE_PAUSE.toNanos(),
          sizes::toString);
    }
  }

  @Test
  void aFlappingPeerIsCalledLessAndLessOften() throws IOException {
    start(peer.row("a"));
    peer.accept(90, PLAIN);
    for (int seconds = 1; seconds <= 2; seconds++) {
      assertEquals(END_OF_RIB, peer.next());
      long lost = System.nanoTime();
      peer.hangUp();
      peer.accept(90, PLAIN);
      assertTrue(System.nanoTime() - lost >= Duration.ofSeconds(seconds).toNanos());
    }
  }
}
