package io.heddle.feature.bfd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PacketInDispatcher;
import io.heddle.framework.punt.RoutedHost;
import io.heddle.model.LocalMessenger;
import io.heddle.model.MemoryStore;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.migration.HostController;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Bfd;
import io.heddle.v1.Division;
import io.heddle.v1.PortBinding;
import io.heddle.v1.StaticRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Uses a real store, a real clock, two members and a simulated next hop. */
class NextHopWatchTest {
  /** Tolerates pauses of a busy machine. */
  private static final BfdTiming OF_PEER = new BfdTiming(100_000, 100_000, 20);

  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final RoutedHost host = new RoutedHost();
  private final MemoryStore store = host.store();
  private final UUID chassis = host.chassis();
  private final Problems problems = new Problems();
  private final AtomicReference<String> owner = new AtomicReference<>("a");
  private final LocalMessenger localMessenger = new LocalMessenger();
  private final List<PacketInDispatcher> members = new ArrayList<>();
  private final List<String> statuses = new CopyOnWriteArrayList<>();
  private final UUID session;
  private final Peer peer = new Peer();

  NextHopWatchTest() {
    session = watch("10.0.0.2");
    store.subscribe(
        (after, changes) ->
            changes.stream()
                .filter(change -> change.uuid().equals(session))
                .flatMap(change -> change.after().stream())
                .forEach(row -> statuses.add(row.as(Bfd.class).getStatus())));
    for (var name : List.of("a", "b")) {
      var member =
          new PacketInDispatcher(
              new WatchedNextHops().packetIns(),
              store,
              problems,
              new LossyTunnels(),
              localMessenger.of(name),
              snapshot -> Ownership.divided(name, 1, Map.of(owner.get(), 1)),
              scheduler);
      member.connected(chassis, peer::take);
      members.add(member);
    }
  }

  /** Adds a session with a neighbour of the router. */
  private UUID watch(String neighbour) {
    host.commit(
        Edit.put(
            Bfd.newBuilder()
                .setLogicalPort("r1-s1")
                .setDstIp(neighbour)
                .setMinTx(100)
                .setMinRx(100)
                .setDetectMult(20)
                .build()));
    return store.snapshot().rows(Bfd.class).values().stream()
        .filter(row -> row.as(Bfd.class).getDstIp().equals(neighbour))
        .findFirst()
        .orElseThrow()
        .uuid();
  }

  @AfterEach
  void end() {
    peer.clock.close();
    members.forEach(PacketInDispatcher::close);
  }

  private String status() {
    return store.snapshot().get(Bfd.class, session).orElseThrow().getStatus();
  }

  private void awaitStatus(String status) {
    time.becomes(status, this::status);
  }

  private void route() {
    host.commit(
        Edit.put(
            StaticRoute.newBuilder()
                .setLogicalRouter("r1")
                .setIpPrefix("0.0.0.0/0")
                .setNexthop("10.0.0.2")
                .setBfd(session.toString())
                .build()));
  }

  /** The host 10.0.0.2. One member receives its packets, like the owner of its chassis. */
  private final class Peer {
    private final Loop clock = scheduler.loop("peer");
    private BfdSession end;
    private final AtomicInteger heard = new AtomicInteger();
    private volatile int hearer;

    void start() {
      clock.execute(
          () -> end = BfdSession.begin(99, OF_PEER, new SplittableRandom(1), scheduler.nanos()));
      clock.every(Duration.ofMillis(10), this::tick);
    }

    private void tick() {
      end.tick(scheduler.nanos()).ifPresent(this::say);
    }

    BfdState state() throws Exception {
      return end.state();
    }

    void stop() {
      clock.close();
    }

    void take(Injection injection) {
      assertEquals(Table.ROUTER_OUT, injection.table());
      var frame = injection.packet().bytes();
      var said = Arrays.copyOfRange(frame, frame.length - ControlPacket.LENGTH, frame.length);
      if (!clock.isClosed()) {
        clock.execute(() -> hear(ControlPacket.read(said).orElseThrow()));
      }
    }

    private void hear(ControlPacket said) {
      heard.incrementAndGet();
      if (end != null) {
        end.received(said, scheduler.nanos()).ifPresent(this::say);
      }
    }

    private void say(ControlPacket packet) {
      var text =
          "eth 0a:02 > 0e:01 ip 10.0.0.2 > 10.0.0.1 ttl 255 udp 49152 > 3784 data "
              + HexFormat.of().formatHex(packet.bytes());
      host.heardByRouter(members.get(hearer), Punt.BFD, text, injection -> {});
    }
  }

  @Test
  void theRowHasTheStateOfTheSession() throws Exception {
    awaitStatus("admin_down");
    route();
    awaitStatus("down");
    peer.start();
    awaitStatus("up");
    // The member overwrites a status that does not come from the session.
    host.commit(Edit.update(session, Bfd.newBuilder().setStatus("init").build(), "status"));
    awaitStatus("up");
    peer.stop();
    awaitStatus("down");
    var route = store.snapshot().rows(StaticRoute.class).keySet().iterator().next();
    host.commit(Edit.delete(StaticRoute.class, route));
    awaitStatus("admin_down");
  }

  @Test
  void sessionsOfOvnsHostsKeepTheStatusFromOvn() {
    route();
    awaitStatus("down");
    host.servedBy(HostController.OVN);
    // The members notice the change a moment later.
    time.stays("nothing happens", Duration.ofMillis(500), () -> status().equals("down"));
    host.commit(Edit.update(session, Bfd.newBuilder().setStatus("up").build(), "status"));
    time.stays("the status stays", Duration.ofSeconds(1), () -> status().equals("up"));

    host.servedBy(HostController.HEDDLE);
    awaitStatus("down");
  }

  @Test
  void endingASessionNotifiesThePeer() throws Exception {
    route();
    peer.start();
    awaitStatus("up");
    host.commit(Edit.delete(Bfd.class, session));
    time.eventually("the peer knows", () -> peerIs(BfdState.DOWN));
  }

  private boolean peerIs(BfdState state) {
    try {
      return peer.state() == state;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void anotherMemberContinuesTheSession() throws Exception {
    route();
    peer.start();
    awaitStatus("up");
    statuses.clear();

    // The old owner still receives the peer's packets and forwards them to the new owner.
    owner.set("b");
    host.commit(Edit.put(Division.newBuilder().putShares("b", 1).build()));
    assertSteady();
    peer.hearer = 1;
    assertSteady();
    assertEquals(List.of(), statuses);

    peer.stop();
    awaitStatus("down");
  }

  /** Waits longer than the detection time of both ends; the session must stay up. */
  private void assertSteady() throws Exception {
    int before = peer.heard.get();
    time.eventually("the peer is sent to", () -> peer.heard.get() > before + 30);
    assertEquals(BfdState.UP, peer.state());
  }

  @Test
  void aNextHopWithoutAChassisIsDown() throws Exception {
    route();
    peer.start();
    awaitStatus("up");
    var binding = store.snapshot().rows(PortBinding.class).keySet().iterator().next();
    host.commit(Edit.delete(PortBinding.class, binding));
    awaitStatus("down");
  }
}
