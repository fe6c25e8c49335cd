package io.heddle.feature.fabric;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInDispatcher;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.LocalMessenger;
import io.heddle.model.MemoryStore;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.host.Mtu;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.ConnectedHosts.Protocol;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.Division;
import io.heddle.v1.Encap;
import io.heddle.v1.LostHost;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Three members with one host each, so that no owner can probe its own host. */
class LostHostRowsTest {
  private static final int HOSTS = 3;
  private static final Duration VERDICT = Duration.ofSeconds(15);
  private static final Duration LONG = Duration.ofMinutes(3);

  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final MemoryStore store = new MemoryStore();
  private final LocalMessenger messenger = new LocalMessenger();
  private final List<PacketInDispatcher> members = new ArrayList<>();
  private final List<Injector> connections = new ArrayList<>();
  private final Set<UUID> connected = new HashSet<>();

  /** Whether the tunnel between two hosts works. */
  private BiPredicate<Integer, Integer> tunnels = (from, to) -> true;

  /** Whether the connections of the connected hosts carry nothing. */
  private boolean stalled;

  LostHostRowsTest() {
    IntStream.range(0, HOSTS).forEach(this::join);
    time.runFor(VERDICT);
  }

  private void join(int number) {
    var chassis = host(number).toString();
    commit(
        Edit.put(host(number), Chassis.newBuilder().setName("hv" + number).build()),
        Edit.put(
            Encap.newBuilder()
                .setChassis(chassis)
                .setType("geneve")
                .setIp("192.0.2." + (number + 1))
                .putOptions(Mtu.OPTION, "1500")
                .build()));
    bind(number, 1);
    connections.add(probe -> carry(number, probe));
    members.add(start(number));
    connect(number);
  }

  private void bind(int number, int ofport) {
    commit(
        Edit.put(
            PortBinding.newBuilder()
                .setChassis(host(number).toString())
                .setLogicalPort("vm" + number + "-" + ofport)
                .setInterface("tap" + ofport)
                .setOfport(ofport)
                .build()));
  }

  private void restartMembers() {
    for (int i = 0; i < members.size(); i++) {
      members.get(i).close();
      members.set(i, start(i));
      if (connected.contains(host(i))) {
        connect(i);
      }
    }
  }

  @AfterEach
  void end() {
    members.forEach(PacketInDispatcher::close);
  }

  private static UUID host(int number) {
    return new UUID(2, number);
  }

  private void commit(Operation... edits) {
    assertInstanceOf(Outcome.Committed.class, store.commit(Edit.observation(edits)).join());
  }

  private PacketInDispatcher start(int number) {
    var division = Division.newBuilder();
    IntStream.rangeClosed(0, HOSTS)
        .forEach(i -> division.putShares("m" + i, 100).putOwners("hv" + i, "m" + i));
    var progress = new Progress();
    progress.hosts().listening(Protocol.OPENFLOW, connected);
    return new PacketInDispatcher(
        new TunnelProbes().packetIns(),
        store,
        new Problems(),
        new LossyTunnels(),
        messenger.of("m" + number),
        snapshot -> Ownership.divided("m" + number, 1, division.build()),
        progress,
        (one, other) -> true,
        scheduler);
  }

  private void connect(int number) {
    connected.add(host(number));
    members.get(number).connected(host(number), connections.get(number));
  }

  private void disconnect(int number) {
    connected.remove(host(number));
    members.get(number).disconnected(host(number), connections.get(number));
  }

  private void carry(int from, Injection probe) {
    long key = probe.registers().get(Field.CHASSIS).low();
    int to =
        IntStream.range(0, connections.size())
            .filter(i -> row(host(i)).getChassisKey() == key)
            .sum();
    if (!stalled && (probe.stage() == Stage.TUNNEL_ARRIVAL || tunnels.test(from, to))) {
      var back =
          new PuntedPacket(new Action.Punt(Punt.TUNNEL_PROBE), probe.packet(), probe.registers());
      scheduler.after(
          Duration.ofMillis(1), () -> members.get(from).punted(host(from), back, reply -> {}));
    }
  }

  private Chassis row(UUID host) {
    return store.snapshot().get(Chassis.class, host).orElseThrow();
  }

  private List<String> lostAfter(Duration duration) {
    time.runFor(duration);
    return store
        .snapshot()
        .values(LostHost.class)
        .map(lost -> row(UUID.fromString(lost.getChassis())).getName())
        .sorted()
        .toList();
  }

  private void assertUnchanged() {
    long revision = store.snapshot().revision();
    time.runFor(LONG);
    assertEquals(revision, store.snapshot().revision());
  }

  @Test
  void aHostThatIsOffIsLostUntilItConnects() {
    tunnels = (from, to) -> to != 2;
    disconnect(2);
    assertEquals(List.of("hv2"), lostAfter(VERDICT));
    members.get(2).close();
    members.set(2, start(2));
    assertUnchanged();
    connect(2);
    assertEquals(List.of(), lostAfter(Duration.ofMillis(10)));
    assertUnchanged();
  }

  @Test
  void aHostThatForwardsAgainNeedsNoController() {
    tunnels = (from, to) -> false;
    disconnect(1);
    disconnect(2);
    assertEquals(List.of("hv1", "hv2"), lostAfter(VERDICT));
    tunnels = (from, to) -> to == 1;
    assertEquals(List.of("hv2"), lostAfter(VERDICT));
  }

  @Test
  void onePeerThatHearsAHostIsEnough() {
    tunnels = (from, to) -> from == 1;
    disconnect(2);
    assertUnchanged();
  }

  @Test
  void aHostThatHasJoinedLaterProvesNothing() {
    IntStream.range(0, HOSTS).forEach(this::disconnect);
    tunnels = (from, to) -> false;
    join(HOSTS);
    assertUnchanged();
    restartMembers();
    assertUnchanged();

    connect(0);
    assertEquals(List.of("hv1", "hv2"), lostAfter(VERDICT));
    disconnect(0);
    assertEquals(List.of("hv0", "hv1", "hv2"), lostAfter(VERDICT));
  }

  @Test
  void theOldestHostIsLostAlsoIfNoMemberHasSeenIt() {
    bind(0, 2);
    tunnels = (from, to) -> to != 0;
    disconnect(0);
    restartMembers();
    assertEquals(List.of("hv0"), lostAfter(VERDICT));
  }

  @Test
  void stalledConnectionsProveNothing() {
    stalled = true;
    disconnect(2);
    assertUnchanged();
  }

  @Test
  void aShortOutageChangesNothing() {
    long revision = store.snapshot().revision();
    disconnect(2);
    for (int i = 0; i < 10; i++) {
      tunnels = (from, to) -> false;
      time.runFor(Duration.ofSeconds(5));
      tunnels = (from, to) -> true;
      time.runFor(Duration.ofMillis(2_300));
    }
    assertEquals(revision, store.snapshot().revision());
  }
}
