package io.heddle.feature.fabric;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PacketInDispatcher;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.MemoryStore;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.host.Mtu;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntBinaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The handler of tunnel probes, with a model of the underlay between hosts that use Geneve. */
class ProbedMtusTest {
  /** Outer IPv4, UDP and Geneve headers, and the option (RFC 8926). */
  private static final int HEADERS = 20 + 8 + 8 + 8;

  private static final Duration SOON = Duration.ofSeconds(1);
  private static final Duration CONFIRMED = Duration.ofSeconds(5);
  private static final Duration RECHECKED = Duration.ofMinutes(2);

  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final MemoryStore store = new MemoryStore();
  private final Problems problems = new Problems();
  private final List<UUID> hosts = new ArrayList<>();
  private final Random random = new Random(1);
  private final PacketInDispatcher member =
      new PacketInDispatcher(
          new TunnelProbes().packetIns(),
          store,
          problems,
          new LossyTunnels(),
          MemberMessenger.NONE,
          snapshot -> Ownership.sole("", 1),
          scheduler);

  /** The MTU of the underlay between two hosts. */
  private IntBinaryOperator underlay = (one, other) -> 9000;

  /** Whether a probe takes a link with the MTU 1500, by the hash of its inner headers. */
  private NarrowLinks narrowLinks = (from, to, hash) -> false;

  private interface NarrowLinks {
    boolean carry(int from, int to, int hash);
  }

  private Duration delay = Duration.ofMillis(1);
  private double loss;

  /** The sizes of the sent probes in the underlay. */
  private final List<Integer> sent = new ArrayList<>();

  @AfterEach
  void end() {
    member.close();
  }

  private void commit(Operation edit) {
    assertTrue(store.commit(Edit.observation(edit)).join() instanceof Outcome.Committed);
  }

  private void start(int count) {
    IntStream.range(0, count).forEach(i -> join(Chassis.newBuilder(), Map.of()));
  }

  private void join(Chassis.Builder row, Map<String, String> options) {
    int number = hosts.size();
    var uuid = new UUID(2, number);
    hosts.add(uuid);
    commit(Edit.put(uuid, row.setName("hv" + number).build()));
    var encap = Encap.newBuilder().setChassis(uuid.toString()).setType("geneve");
    commit(Edit.put(encap.setIp("192.0.2." + (number + 1)).putAllOptions(options).build()));
    member.connected(uuid, probe -> carry(number, probe));
  }

  private void carry(int from, Injection probe) {
    var key = probe.registers().get(Field.CHASSIS);
    int to = IntStream.range(0, hosts.size()).filter(i -> key(i) == key.low()).sum();
    int size = probe.packet().bytes().length + HEADERS;
    sent.add(size);
    var port = probe.packet().get(Field.UDP_SRC).orElse(Bits.ZERO).low();
    int hash = Hashing.murmur3_32_fixed(from * hosts.size() + to).hashLong(port).asInt();
    int mtu = narrowLinks.carry(from, to, hash) ? 1500 : underlay.applyAsInt(from, to);
    if (size <= mtu && random.nextDouble() >= loss) {
      var back =
          new PuntedPacket(new Action.Punt(Punt.TUNNEL_PROBE), probe.packet(), probe.registers());
      scheduler.after(delay, () -> member.punted(hosts.get(from), back, reply -> {}));
    }
  }

  private int key(int host) {
    return store.snapshot().get(Chassis.class, hosts.get(host)).orElseThrow().getChassisKey();
  }

  private List<Integer> mtusAfter(Duration duration) {
    time.runFor(duration);
    return hosts.stream()
        .flatMap(host -> store.snapshot().values(Encap.class, "chassis", host.toString()))
        .map(Mtu::underlay)
        .toList();
  }

  private void assertQuiet() {
    long revision = store.snapshot().revision();
    time.runFor(RECHECKED.multipliedBy(2));
    assertEquals(revision, store.snapshot().revision());
  }

  @ParameterizedTest
  @ValueSource(ints = {1500, 1550, 1600, 4471, 8950, 9000, 9001, 9216})
  void hostsGetTheMtuOfTheirUnderlay(int mtu) {
    underlay = (one, other) -> mtu;
    start(2);
    assertEquals(List.of(mtu, mtu), mtusAfter(mtu == 9000 ? SOON : SOON.multipliedBy(2)));
    assertQuiet();
    assertEquals(List.of(), problems.list());
  }

  @Test
  void anUnchangedUnderlayLosesOneProbeForEachPathAndCheck() {
    underlay = (one, other) -> 1500;
    start(2);
    time.runFor(CONFIRMED);
    assertEquals(1501, Collections.max(sent));
    sent.clear();
    time.runFor(TunnelCheckLimits.MTU_AGE.plus(CONFIRMED));
    assertEquals(List.of(1501, 1501), sent.stream().filter(size -> size > 1500).toList());
  }

  @Test
  void aLostProbeDoesNotHideAWiderUnderlayUntilTheNextMeasurement() {
    underlay = (one, other) -> one == 0 || other == 0 ? 1500 : 9000;
    start(3);
    assertEquals(List.of(1500, 9000, 9000), mtusAfter(CONFIRMED));
    var firstLoss = new AtomicLong();
    // The long probes of one round.
    underlay =
        (one, other) -> {
          if (one != 0 || other != 1 || Iterables.getLast(sent) <= 1500) {
            return 9000;
          }
          firstLoss.compareAndSet(0, scheduler.nanos());
          return scheduler.nanos() - firstLoss.get() < TunnelCheckLimits.MTU_TICK.toNanos() / 2
              ? 1500
              : 9000;
        };
    assertEquals(List.of(9000, 9000, 9000), mtusAfter(TunnelCheckLimits.MTU_AGE.plus(CONFIRMED)));
    assertEquals(List.of(), problems.list());
  }

  @Test
  void theWidestHostNoticesANarrowerUnderlay() {
    start(1);
    join(Chassis.newBuilder(), Map.of(Mtu.OPTION, "1500"));
    assertEquals(List.of(9000, 1500), mtusAfter(CONFIRMED));
    underlay = (one, other) -> 1500;
    assertEquals(List.of(1500, 1500), mtusAfter(RECHECKED));
  }

  @Test
  void aHostRegainsTheFewBytesThatOnePathHasLacked() {
    underlay = (one, other) -> one + other == 1 ? 8996 : 9000;
    start(3);
    assertEquals(8996, Collections.min(mtusAfter(RECHECKED)));
    underlay = (one, other) -> 9000;
    assertEquals(List.of(9000, 9000, 9000), mtusAfter(RECHECKED));
  }

  @Test
  void aNarrowHostLimitsNoOther() {
    underlay = (one, other) -> one == 0 || other == 0 ? 1500 : one == 1 || other == 1 ? 4000 : 9000;
    start(12);
    var mtus = mtusAfter(RECHECKED);
    assertEquals(List.of(1500, 4000), mtus.subList(0, 2));
    assertEquals(List.of(9000), mtus.stream().skip(2).distinct().toList());
    assertQuiet();
    assertEquals(List.of(), problems.list());
  }

  @Test
  void aNarrowHostThatBeginsWithTheMtuOfTheOthersLosesItSoon() {
    underlay = (one, other) -> one == 2 || other == 2 ? 1500 : 9000;
    start(2);
    time.runFor(SOON.multipliedBy(3));
    join(Chassis.newBuilder(), Map.of(Mtu.PROBED, "9000"));
    assertEquals(List.of(9000, 9000, 1500), mtusAfter(CONFIRMED));
  }

  /** The others measure while the new host still has the MTU that it began with. */
  @ParameterizedTest
  @ValueSource(ints = {29, 31, 33})
  void aNewNarrowHostLowersNoOther(int joined) {
    underlay = (one, other) -> one == 2 || other == 2 ? 1500 : 9000;
    start(2);
    time.runFor(Duration.ofSeconds(joined));
    var later = underlay;
    underlay = (one, other) -> one == 2 ? 0 : later.applyAsInt(one, other);
    scheduler.after(TunnelCheckLimits.TICK, () -> underlay = later);
    join(Chassis.newBuilder(), Map.of(Mtu.PROBED, "9000"));
    for (int i = 0; i < 200; i++) {
      assertEquals(List.of(9000, 9000), mtusAfter(TunnelCheckLimits.MTU_TICK).subList(0, 2));
    }
    assertEquals(1500, mtusAfter(SOON).get(2));
  }

  @ParameterizedTest
  @CsvSource({"3,2", "3,4", "3,8", "12,2", "12,8"})
  void oneNarrowLinkOfABondLowersOnlyItsHost(int count, int links) {
    start(count);
    assertEquals(List.of(9000), mtusAfter(CONFIRMED).stream().distinct().toList());
    narrowLinks = (from, to, hash) -> (from == 1 || to == 1) && Math.floorMod(hash, links) == 0;
    var expected = IntStream.range(0, count).mapToObj(i -> i == 1 ? 1500 : 9000).toList();
    for (int i = 0; i < 60; i++) {
      var mtus = new ArrayList<>(mtusAfter(SOON));
      mtus.set(1, 1500);
      assertEquals(expected, mtus);
    }
    assertEquals(expected, mtusAfter(SOON));
    assertQuiet();
    assertEquals(List.of(), problems.list());
    narrowLinks = (from, to, hash) -> false;
    assertEquals(List.of(9000), mtusAfter(RECHECKED).stream().distinct().toList());
  }

  @Test
  void aNewHostWithOneNarrowLinkNeverGetsJumboFrames() {
    narrowLinks = (from, to, hash) -> (from == 1 || to == 1) && hash % 2 == 0;
    start(3);
    for (int i = 0; i < 100; i++) {
      assertEquals(1500, mtusAfter(TunnelCheckLimits.MTU_TICK).get(1));
    }
    assertEquals(List.of(9000, 1500, 9000), mtusAfter(SOON));
  }

  @Test
  void oneNarrowLinkOfAHostWithASettingIsAProblem() {
    narrowLinks = (from, to, hash) -> hash % 4 == 0;
    IntStream.range(0, 2).forEach(i -> join(Chassis.newBuilder(), Map.of(Mtu.OPTION, "9000")));
    time.runFor(RECHECKED);
    assertTrue(problems.list().toString().contains("no packet of 8942 bytes passes"));
  }

  @Test
  void aShortLossOfLongProbesChangesNothing() {
    start(3);
    assertEquals(List.of(9000, 9000, 9000), mtusAfter(SOON));
    long revision = store.snapshot().revision();
    // Such a gap spoils a measurement that begins in it. The gaps meet each phase of the rounds.
    for (int i = 0; i < 40; i++) {
      underlay = (one, other) -> 1500;
      time.runFor(SOON);
      underlay = (one, other) -> 9000;
      time.runFor(Duration.ofMillis(10_300));
    }
    assertEquals(revision, store.snapshot().revision());
    assertEquals(List.of(), problems.list());
  }

  @Test
  void theMtuFollowsTheUnderlayInBothDirections() {
    start(3);
    assertEquals(List.of(9000, 9000, 9000), mtusAfter(SOON));
    underlay = (one, other) -> 1500;
    assertEquals(List.of(1500, 1500, 1500), mtusAfter(Duration.ofSeconds(20)));
    underlay = (one, other) -> 9216;
    assertEquals(List.of(9216, 9216, 9216), mtusAfter(RECHECKED));
    assertEquals(List.of(), problems.list());
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 16})
  void noTunnelBetweenTwoJumboSitesLosesLongPackets(int count) {
    underlay = (one, other) -> one % 2 == other % 2 ? 9000 : 1500;
    start(count);
    var mtus = mtusAfter(RECHECKED);
    for (int one = 0; one < count; one++) {
      for (int other = 0; other < one; other++) {
        int allowed = Math.min(mtus.get(one), mtus.get(other));
        assertTrue(allowed <= underlay.applyAsInt(one, other), mtus::toString);
      }
    }
    assertQuiet();
    assertEquals(count / 2, problems.list().size(), problems.list()::toString);
    for (var problem : problems.list()) {
      assertEquals(1500, mtus.get(Integer.parseInt(problem.name().substring(2))));
      assertTrue(problem.message().contains("limited to 1442 bytes although some carry 8942"));
    }
  }

  @Test
  void slowSwitchesAndLostProbesChangeNothing() {
    delay = Duration.ofSeconds(1);
    loss = 0.03;
    start(3);
    assertEquals(List.of(9000, 9000, 9000), mtusAfter(RECHECKED));
    assertQuiet();
    loss = 1;
    assertQuiet();
  }

  @Test
  void probesHaveAtMostTheLongestFrameThatTheControllerReads() {
    underlay = (one, other) -> 16_000;
    start(1);
    join(Chassis.newBuilder(), Map.of(Mtu.OPTION, "16000"));
    join(Chassis.newBuilder(), Map.of(Mtu.OPTION, "16000"));
    assertEquals(List.of(Packet.LONGEST + HEADERS, 16_000, 16_000), mtusAfter(RECHECKED));
    assertEquals(List.of(), problems.list());
  }

  @Test
  void aHostAmongRemoteChassisHasAProblemUntilAnotherReturnsProbes() {
    start(1);
    time.runFor(RECHECKED);
    assertEquals(List.of(), problems.list());
    commit(
        Edit.put(Chassis.newBuilder().setName("far").putOtherConfig("is-remote", "true").build()));
    time.runFor(TunnelCheckLimits.TICK);
    assertTrue(problems.list().toString().contains("counts as MTU 1500"));
    join(Chassis.newBuilder(), Map.of());
    assertEquals(List.of(9000, 9000), mtusAfter(TunnelCheckLimits.TICK.multipliedBy(2)));
    assertEquals(List.of(), problems.list());
  }

  @Test
  void aSettingWins() {
    start(2);
    join(Chassis.newBuilder(), Map.of(Mtu.OPTION, "1500"));
    assertEquals(List.of(9000, 9000, 1500), mtusAfter(RECHECKED));
  }

  /** Their tunnels send long packets in fragments. */
  @Test
  void probesBetweenHostsWithoutTheLengthCheckProveNothing() {
    start(0);
    for (int i = 0; i < 2; i++) {
      join(Chassis.newBuilder().putDatapathCapabilities("check_pkt_len", "false"), Map.of());
    }
    assertEquals(List.of(1500, 1500), mtusAfter(RECHECKED));
  }
}
