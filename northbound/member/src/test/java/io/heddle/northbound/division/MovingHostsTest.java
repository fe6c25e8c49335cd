package io.heddle.northbound.division;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import io.heddle.model.LocalMessenger;
import io.heddle.model.MemoryStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.Membership;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.progress.ConnectedHosts.Protocol;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.Division;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The dividers of three members, which m1 leads, with hosts whose connections come and go. */
class MovingHostsTest {
  private static final List<String> ALL = List.of("m1", "m2", "m3");
  private static final List<String> HOSTS = IntStream.range(0, 12).mapToObj(n -> "hv" + n).toList();
  private static final Duration LONG = Duration.ofSeconds(30);

  /** The further revisions that count as compiled. */
  private static final int AHEAD = 10;

  private static final Division EVEN =
      Division.newBuilder().putAllShares(Maps.toMap(ALL, any -> 100)).build();

  private final VirtualTime time = new VirtualTime(1);
  private final MemoryStore store = new MemoryStore();
  private final LocalMessenger messenger = new LocalMessenger();
  private final SettableMembership leader = new SettableMembership(view("m1", ALL));
  private final Map<String, Progress> compilers = Maps.toMap(ALL, any -> new Progress());
  private final Map<String, Set<UUID>> connected = Maps.toMap(ALL, any -> new HashSet<>());

  @Test
  void aReconnectOrAHostThatIsDownMovesNothing() {
    start(EVEN);
    var host = uuid(hostOf("m3"));
    connected.get("m3").remove(host);
    time.runFor(ServingMembers.STEADY.minusSeconds(1));
    connected.get("m3").add(host);
    time.runFor(LONG);
    for (var member : List.of("m3", "m2", "m1")) {
      connected.get(member).remove(host);
      time.runFor(Duration.ofSeconds(1));
    }
    time.runFor(LONG);
    assertEquals(EVEN, division());
  }

  @Test
  void theHostsOfALostMemberGoToAMemberThatReachesThem() {
    start(EVEN);
    var before = owners();
    connected.get("m1").clear();
    time.runFor(Duration.ofSeconds(1));
    live("m1", "m2");
    assertEquals(Maps.transformValues(before, owner -> owner.replace("m3", "m2")), owners());
  }

  @Test
  void oneUnconnectedHostDoesNotKeepTheOthersFromAReturningMember() {
    start(EVEN);
    var before = owners();
    var host = hostOf("m3");
    live("m1", "m2");
    connected.get("m3").remove(uuid(host));
    live("m1", "m2", "m3");
    time.runFor(LONG);
    assertEquals(Set.of(host), Maps.difference(before, owners()).entriesDiffering().keySet());
    assertTrue(owners().containsValue("m3"));

    var settled = division();
    connected.values().forEach(hosts -> hosts.remove(uuid(host)));
    time.runFor(LONG);
    assertEquals(settled, division(), "only its owner can restore the host's controllers");
  }

  @Test
  void aMemberThatNoHostReachesOrThatLagsStaysOut() {
    start(EVEN);
    live("m1", "m2");
    connected.get("m3").clear();
    live("m1", "m2", "m3");
    time.runFor(LONG);
    assertFalse(division().containsShares("m3"));

    IntStream.range(0, AHEAD)
        .forEach(n -> commit(Edit.put(LogicalSwitch.newBuilder().setName("s" + n).build())));
    time.runFor(LONG);
    connected.get("m3").addAll(connected.get("m1"));
    time.runFor(LONG);
    assertFalse(division().containsShares("m3"));
    compilers.get("m3").compiled(Long.MAX_VALUE);
    time.becomes(true, () -> division().containsShares("m3"), LONG);
  }

  @Test
  void aStoredDivisionWithoutOwnersGetsThem() {
    start(
        EVEN.toBuilder()
            .putGateways("hv0", "m3")
            .putDiscounts("m3", 50)
            .putShares("m2", 25)
            .build());
    connected.get("m3").remove(uuid("hv0"));
    time.runFor(LONG);
    assertEquals(EVEN.toBuilder().putAllOwners(owners()).build(), division());
    assertFalse(Ownership.of(store.snapshot(), "m3", false).owns("hv0"));
  }

  @Test
  void anOwnerThatAcceptsReconnectingHostsLateKeepsThem() {
    start(EVEN);
    reconnectTo("m1", "m2");
    for (var host : HOSTS) {
      time.runFor(Duration.ofSeconds(3));
      connected.get("m3").add(uuid(host));
    }
    installAll();
    time.runFor(LONG);
    assertEquals(EVEN, division());
  }

  @Test
  void hostsThatNeverReturnToTheirOwnerMoveAfterTheRush() {
    start(EVEN);
    reconnectTo("m1", "m2");
    installAll();
    time.runFor(HostRush.CONNECTING.minusSeconds(2));
    assertEquals(EVEN, division());
    time.becomes(false, () -> owners().containsValue("m3"), Duration.ofSeconds(5));
  }

  @Test
  void aStuckHostOrEndlessReconnectsDelayMovesOnlyForALimitedTime() {
    start(EVEN);
    reconnectTo("m1", "m2");
    time.becomes(false, () -> owners().containsValue("m3"), HostRush.INSTALLING.plus(LONG));

    var end = time.elapsed().plus(HostRush.LONGEST).plus(LONG);
    var all = Set.copyOf(connected.get("m2"));
    connected.get("m1").clear();
    while (owners().containsValue("m1")) {
      assertTrue(time.elapsed().compareTo(end) < 0);
      connected.get("m3").addAll(all);
      time.runFor(Duration.ofSeconds(2));
      connected.get("m3").clear();
      time.runFor(Duration.ofSeconds(2));
    }
  }

  @Test
  void aRushDoesNotDelayOtherHostsThatLoseTheirOwner() {
    start(EVEN);
    var before = owners();
    var host = hostOf("m3");
    var others = HOSTS.stream().filter(name -> !name.equals(host)).map(this::uuid).toList();
    connected.values().forEach(hosts -> others.forEach(hosts::remove));
    time.runFor(Duration.ofSeconds(1));
    connected.get("m1").addAll(others);

    connected.get("m3").remove(uuid(host));
    time.runFor(ServingMembers.STEADY.plusSeconds(3));
    assertEquals(Set.of(host), Maps.difference(before, owners()).entriesDiffering().keySet());
  }

  @Test
  void aHostThatJoinsDuringARushTakesPartInIt() {
    start(EVEN);
    reconnectTo("m1", "m2", "m3");
    commit(Edit.put(Chassis.newBuilder().setName("new").build()));
    connected.values().forEach(hosts -> hosts.add(uuid("new")));
    time.runFor(Duration.ofSeconds(1));

    var owner = Ownership.divided("", 0, EVEN).owner("new").orElseThrow();
    connected.get(owner).remove(uuid("new"));
    time.runFor(LONG);
    assertEquals(EVEN, division());
  }

  @Test
  void aMemberThatLosesAllHostsAloneIsNoRush() {
    start(EVEN);
    connected.get("m3").clear();
    time.becomes(false, () -> owners().containsValue("m3"), ServingMembers.STEADY.plusSeconds(3));
  }

  @Test
  void aSilentMemberKeepsItsHostsOnlyInARushAndForALimitedTime() {
    start(EVEN);
    leader.setMayRun(true);
    reconnectTo("m1", "m2", "m3");
    live("m1", "m2");
    time.runFor(HostRush.SILENCE.minusSeconds(1));
    live("m1", "m2", "m3");
    live("m1", "m2");
    time.runFor(HostRush.SILENCE.minusSeconds(1));
    assertEquals(EVEN, division());
    time.runFor(Duration.ofSeconds(2));
    assertFalse(division().containsShares("m3"));

    installAll();
    live("m1", "m2", "m3");
    time.runFor(LONG);
    assertTrue(division().containsShares("m3"));
    live("m1", "m2");
    assertFalse(division().containsShares("m3"));
  }

  @Test
  void aMemberThatEndsInARushLosesItsHostsAtOnce() {
    start(EVEN);
    reconnectTo("m1", "m2", "m3");
    live("m1", "m2");
    assertFalse(owners().containsValue("m3"));
  }

  /** All hosts lose all members, and return to these. */
  private void reconnectTo(String... members) {
    connected.values().forEach(Set::clear);
    time.runFor(Duration.ofSeconds(1));
    for (var member : members) {
      HOSTS.forEach(host -> connected.get(member).add(uuid(host)));
    }
    time.runFor(Duration.ofSeconds(1));
  }

  private void installAll() {
    compilers.get("m1").divided(1, Set.of(), Set.of(), Set.of());
  }

  private void start(Division first) {
    commit(Edit.put(Ownership.ROW, first));
    HOSTS.forEach(name -> commit(Edit.put(Chassis.newBuilder().setName(name).build())));
    for (var member : ALL) {
      var progress = compilers.get(member);
      progress.compiled(store.snapshot().revision() + AHEAD);
      connected.get(member).addAll(store.snapshot().rows(Chassis.class).keySet());
      for (var protocol : Protocol.values()) {
        progress.hosts().listening(protocol, connected.get(member));
      }
      var membership = member.equals("m1") ? leader : new SettableMembership(view(member, ALL));
      var unused =
          new ChassisDivider(
              store,
              membership,
              progress,
              messenger.of(member),
              ChassisDivider.Pace.DEFAULT,
              time.process());
    }
    time.runFor(LONG);
  }

  /** The leader needs no timer to react to a loss. */
  private void live(String... members) {
    leader.set(view("m1", List.of(members)));
    time.runFor(Duration.ofMillis(10));
  }

  private static Membership.View view(String self, List<String> live) {
    return new Membership.View(self, new TreeSet<>(ALL), new TreeSet<>(live), Optional.of("m1"), 1);
  }

  private void commit(Operation edit) {
    assertInstanceOf(Outcome.Committed.class, store.commit(Edit.observation(edit)).join());
  }

  private Division division() {
    return store.snapshot().get(Division.class, Ownership.ROW).orElseThrow();
  }

  private Map<String, String> owners() {
    return Maps.toMap(
        HOSTS, host -> Ownership.divided("", 0, division()).owner(host).orElseThrow());
  }

  private String hostOf(String member) {
    return Maps.filterValues(owners(), member::equals).keySet().iterator().next();
  }

  private UUID uuid(String host) {
    return store.snapshot().index(Chassis.class, "name", host).iterator().next();
  }
}
