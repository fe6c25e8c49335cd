package io.heddle.northbound.bgp;

import static io.heddle.northbound.bgp.ScriptedPeer.PLAIN;
import static io.heddle.northbound.bgp.wire.Hex.USUAL;
import static io.heddle.northbound.bgp.wire.Hex.message;
import static io.heddle.northbound.bgp.wire.Hex.update;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Thorough;
import io.heddle.model.bgp.Announcement;
import io.heddle.model.bgp.Attributes;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.bgp.EvpnCommunities;
import io.heddle.model.bgp.EvpnNlri;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.net.Address;
import io.heddle.model.store.Edit;
import io.heddle.v1.AnnouncedMac;
import io.heddle.v1.Bfd;
import io.heddle.v1.GatewayChassis;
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
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rows that the routes of peers become. */
class RouteLearnerTest extends VirtualSpeakerTestBase {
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
    time.stays(
        "the same rows", Duration.ofMillis(300), () -> store.snapshot().revision() == revision);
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

  @Test
  void aRouteIntoAnOwnNetworkNeedsAnEntryInsideThatNetwork() throws IOException {
    start(peer.row("a").addLearnFilter("10.0.0.0/7 le 32"));
    peer.accept(90, PLAIN + REFRESH);
    peer.send(update("", USUAL, FIRST + SECOND + "08 0a 10 0b01") + END_OF_RIB);
    becomes(List.of("10.0.0.0/8", "10.1.0.0/16", "10.2.0.0/16", "11.1.0.0/16"), this::learned);

    commit(
        Edit.put(
            LogicalRouterPort.newBuilder()
                .setName("r-vms")
                .setLogicalRouter("r")
                .setMac("0e:00:00:00:00:02")
                .addNetworks("10.0.0.1/14")
                .build()));
    becomes(List.of("10.0.0.0/8", "11.1.0.0/16"), this::learned);

    var named = peer.row("a").addLearnFilter("10.0.0.0/7 le 32").addLearnFilter("10.2.0.0/16");
    commit(Edit.put(named.build()));
    becomes(List.of("10.0.0.0/8", "10.2.0.0/16", "11.1.0.0/16"), this::learned);
  }

  @Test
  void aWorsePathReplacesOneWhoseNextHopIsDown() throws IOException {
    start(peer.row("a"));
    peer.accept(90, PLAIN + " 45 04 00010102");
    var path = "40 01 01 00  40 02 06 02 01 0000fde9  40 03 04 ";
    peer.send(
        update("", path + "c6336402", "00000001" + FIRST)
            + update("", path + "c6336403 80 04 04 00000005", "00000002" + FIRST)
            + END_OF_RIB);
    var session = Bfd.newBuilder().setLogicalPort("r-pub").setDstIp("198.51.100.2");
    var uuid = new UUID(7, 7);
    for (var status : List.of("up", "down", "up")) {
      store.commit(Edit.observation(Edit.put(uuid, session.setStatus(status).build()))).join();
      becomes(
          Set.of(Map.of(status.equals("up") ? "198.51.100.2" : "198.51.100.3", "r-pub")),
          this::nextHops);
    }
  }

  @Test
  void theBestPathStaysWhileItsNextHopAnswersAtAnotherExit() throws IOException {
    var exit =
        LogicalRouterPort.newBuilder()
            .setName("r-second")
            .setLogicalRouter("r")
            .setMac("0e:00:00:00:00:02")
            .addNetworks("198.51.100.9/24");
    var gateway =
        GatewayChassis.newBuilder()
            .setName("g")
            .setChassisName("hv1")
            .addRouterPorts("r-pub")
            .addRouterPorts("r-second");
    commit(Edit.put(exit.build()), Edit.put(gateway.build()));
    var session = Bfd.newBuilder().setLogicalPort("r-pub").setDstIp("198.51.100.2");
    store
        .commit(Edit.observation(Edit.put(new UUID(7, 7), session.setStatus("down").build())))
        .join();
    start(peer.row("a"));
    peer.accept(90, PLAIN + " 45 04 00010102");
    var path = "40 01 01 00  40 02 06 02 01 0000fde9  40 03 04 ";
    peer.send(
        update("", path + "c6336402", "00000001" + FIRST)
            + update("", path + "c6336403 80 04 04 00000005", "00000002" + FIRST)
            + END_OF_RIB);
    session.setLogicalPort("r-second");
    for (var status : List.of("down", "up", "down")) {
      store
          .commit(Edit.observation(Edit.put(new UUID(7, 8), session.setStatus(status).build())))
          .join();
      becomes(
          Set.of(Map.of(status.equals("up") ? "198.51.100.2" : "198.51.100.3", "r-pub")),
          this::nextHops);
    }
  }

  @Test
  void watchedIpv6NeighbourKeepsItsRowWithoutRoutes() {
    commit(router("t", "2001:db8::1/64"));
    commit(
        Edit.put(
            GatewayChassis.newBuilder()
                .setName("g")
                .setChassisName("hv1")
                .addRouterPorts("t-pub")
                .build()));
    var session =
        Bfd.newBuilder().setLogicalPort("t-pub").setDstIp("2001:db8::2").setStatus("down");
    var hops = LearnedNextHops.newBuilder().setLogicalRouter("t").setIpv6(true);
    store
        .commit(
            Edit.observation(
                Edit.put(new UUID(7, 7), session.build()),
                Edit.put(new UUID(7, 8), hops.clone().putPorts("2001:db8::2", "t-pub").build()),
                Edit.put(new UUID(7, 9), hops.clone().putPorts("2001:db8::3", "t-pub").build())))
        .join();
    start(peer.row("a").setEnabled(false));
    becomes(Set.of(Map.of("2001:db8::2", "t-pub")), this::nextHops);
  }

  @Test
  void theLeaderStoresWhereAMacAddressWasLastAnnounced() {
    start(peer.row("a").setEnabled(false));
    announcements.replace(List.of(machine(1, 0)), store.snapshot().revision());
    becomes(List.of("192.0.2.1 0"), this::places);
    // Between two hosts, the VM has no route.
    announcements.replace(List.of(), store.snapshot().revision());
    time.stays("the row", Duration.ofMillis(200), () -> places().size() == 1);
    announcements.replace(List.of(machine(2, 1)), store.snapshot().revision());
    becomes(List.of("192.0.2.2 1"), this::places);
  }

  private static Announcement machine(int host, long sequence) {
    return new Announcement(
        "",
        new EvpnNlri.Machine(
            host, 0, Address.mac(0x0a00_0000_000aL), Optional.empty(), 100, OptionalInt.empty()),
        Attributes.via(Address.ipv4(0xc0000200L + host))
            .withExtendedCommunities(List.of(EvpnCommunities.mobility(sequence))),
        "test");
  }

  private List<String> places() {
    return store.snapshot().rows(AnnouncedMac.class).values().stream()
        .map(row -> row.as(AnnouncedMac.class))
        .map(row -> row.getVtep() + " " + row.getSequence())
        .toList();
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
    time.stays("no rows", Duration.ofMillis(200), () -> learned().isEmpty());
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
      long begun = time.elapsed().toNanos();
      peer.send((update("", USUAL, FIRST) + update(FIRST, "", "")).repeat(20_000));
      for (int i = 0; i < 4; i++) {
        peer.send(update("", USUAL, networks(100 + i)));
      }
      becomes(1000, () -> learned().size());
      assertTrue(Collections.max(sizes) <= BgpLimits.ROUTES_AT_ONCE + 1, sizes::toString);
      assertTrue(
          sizes.size() <= 1 + (time.elapsed().toNanos() - begun) / BgpLimits.WRITE_PAUSE.toNanos(),
          sizes::toString);
    }
  }

  @Test
  void transactionsAreLargeOnlyWhileNothingElseIsCommitted() throws IOException {
    var sizes = new CopyOnWriteArrayList<Integer>();
    start(peer.row("a"));
    peer.accept(90, PLAIN);
    peer.send(END_OF_RIB);
    time.runFor(BgpLimits.QUIET.multipliedBy(2));
    try (var commits = store.subscribe((after, changes) -> sizes.add(changes.size()))) {
      for (int i = 0; i < 4; i++) {
        peer.send(update("", USUAL, networks(100 + i)));
      }
      becomes(1000, () -> learned().size());
      assertTrue(sizes.size() <= 4, sizes::toString);

      sizes.clear();
      commit(Edit.put(LogicalRouter.newBuilder().setName("other").build()));
      for (int i = 0; i < 2; i++) {
        peer.send(update(networks(100 + i), "", ""));
      }
      becomes(500, () -> learned().size());
      assertEquals(BgpLimits.ROUTES_AT_ONCE, Collections.max(sizes));
    }
  }

  /** The learner skips its own commits, but not those of a former leader with the same rows. */
  @Test
  void aRouteThatAnotherWriterChangesIsComparedAgain() throws IOException {
    start(peer.row("a"));
    peer.accept(90, PLAIN);
    peer.send(update("", USUAL, FIRST + SECOND) + END_OF_RIB);
    var both = List.of("10.1.0.0/16", "10.2.0.0/16");
    becomes(both, this::learned);
    var rows = store.snapshot().rows(LearnedRoute.class).values();
    store
        .commit(
            Edit.observation(
                rows.stream().map(row -> Edit.delete(LearnedRoute.class, row.uuid())).toList()))
        .join();
    assertEquals(List.of(), learned());
    becomes(both, this::learned);

    peer.send(update(FIRST, "", ""));
    becomes(List.of("10.2.0.0/16"), this::learned);
    store
        .commit(
            Edit.observation(rows.stream().map(row -> Edit.put(row.uuid(), row.value())).toList()))
        .join();
    assertEquals(both, learned());
    becomes(List.of("10.2.0.0/16"), this::learned);
  }

  @Test
  void aSilentPeerDoesNotKeepNewRoutesFromBeingWithdrawn() throws IOException {
    try (var silent = newPeer()) {
      commit(Edit.put(silent.row("b").build()));
      start(peer.row("a"));
      silent.accept(90, PLAIN + RESTART);
      peer.accept(90, PLAIN);
      peer.send(update("", USUAL, FIRST + SECOND) + END_OF_RIB);
      becomes(List.of("10.1.0.0/16", "10.2.0.0/16"), this::learned);
      peer.send(update(FIRST, "", ""));
      becomes(List.of("10.2.0.0/16"), this::learned);
      assertFalse(speaker.received().isComplete());
    }
  }

  /** All pairs of a router and a route would not fit into the heap. */
  @Test
  @Thorough
  void manyRoutersGetTheirShortestPrefixesFirst() throws IOException {
    int routers = 1_000;
    commit(
        IntStream.range(1, routers)
            .mapToObj(n -> router("r" + n, "198.51.100.1/24"))
            .flatMap(Stream::of)
            .toArray(Operation[]::new));
    var all = new TreeSet<>(Set.of("m1", "m2"));
    membership.set(new View("m1", all, all, Optional.of("m2"), 1));
    commit(Edit.put(peer.row("a").build()));
    start(routers);
    announcements.replace(List.of(), store.snapshot().revision());
    peer.accept(90, PLAIN);
    for (int second = 0; second < 200; second++) {
      peer.send(update("", USUAL, networks(second)));
    }
    peer.send(update("", USUAL, "00") + END_OF_RIB);
    becomes(true, speaker.received()::isComplete);
    membership.set(new View("m1", all, all, Optional.of("m1"), 2));
    becomes(routers, () -> learned().size());
    assertEquals(Set.of("0.0.0.0/0"), Set.copyOf(learned()));
  }

  /** 250 networks in 10.SECOND.0.0/16. */
  private static String networks(int second) {
    return IntStream.range(0, 250)
        .mapToObj(n -> "18 0a%02x%02x".formatted(second, n))
        .collect(Collectors.joining());
  }
}
