package io.heddle.openflow;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.model.Eventually.stays;
import static io.heddle.openflow.TablePlans.unit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.MemoryStore;
import io.heddle.model.Needs;
import io.heddle.model.cluster.Generation;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.openflow.SwitchState.Role;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.StoppableTime;
import io.heddle.v1.Controller;
import io.heddle.v1.Division;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A real switch gets its answers from another member while the owner gives none. */
class DeputyTest {
  private final MemoryStore store = new MemoryStore();
  private final TablePlans plans = new TablePlans();
  private final Map<String, OpenflowSide> members = new TreeMap<>();
  private final Map<String, CompletableFuture<Void>> stalled = new ConcurrentHashMap<>();

  /** The members that have answered each question, by its number. */
  private final Map<Integer, List<String>> answers = new ConcurrentHashMap<>();

  private final Set<String> deputies = ConcurrentHashMap.newKeySet();

  /** How often each member has found that switches need heartbeats. */
  private final Map<String, Integer> ticks = new ConcurrentHashMap<>();

  private volatile String postponing = "";
  private volatile boolean heartbeats;
  private volatile boolean current = true;
  private OvsSwitch host;
  private UUID chassis;
  private int questions;

  /** Sends each packet back into a table that drops and counts it. */
  private final class Server implements PacketInReceiver {
    private final String member;

    Server(String member) {
      this.member = member;
    }

    @Override
    public void punted(UUID from, PuntedPacket packet, Injector back) {
      if (member.equals(postponing)) {
        back.postpone(packet);
        return;
      }
      Optional.ofNullable(stalled.get(member)).ifPresent(CompletableFuture::join);
      back.inject(new Injection(packet.packet(), Map.of(), Stage.LOOKUP));
      int number = packet.packet().bytes()[11];
      // In one step, so that no reader sees an empty list.
      answers.compute(
          number,
          (same, earlier) -> {
            var all = earlier == null ? new CopyOnWriteArrayList<String>() : earlier;
            all.add(member);
            return all;
          });
    }

    @Override
    public boolean deputizes(Punt reason) {
      return true;
    }

    @Override
    public boolean sendsHeartbeats() {
      boolean sends = heartbeats;
      ticks.merge(member, sends ? 1 : 0, Integer::sum);
      return sends;
    }

    @Override
    public void deputized(UUID from, Injector back) {
      deputies.add(member);
    }

    @Override
    public void disconnected(UUID from, Injector back) {
      deputies.remove(member);
    }
  }

  DeputyTest() {
    Needs.openVswitch();
  }

  @BeforeEach
  void start() {
    host = OvsSwitch.start(0x3101);
    store
        .commit(Edit.observation(Edit.put(Division.newBuilder().putShares("m1", 100).build())))
        .join();
    for (var name : List.of("m1", "m2", "m3")) {
      Generation.begin(store, Controller.newBuilder().setName(name).build(), Scheduler.system());
      members.put(name, new OpenflowSide(store, plans, s -> ownership(s, name), new Server(name)));
    }
    clocks(StoppableTime::stop);
    chassis = members.get("m1").chassis("hv1", host);
    host.dummyPort("p1", 1);
    host.connect(members.values().stream().mapToInt(OpenflowSide::port).toArray());
    var punt = new Action.Punt(Punt.DHCP, Meter.share(7, 1));
    members
        .get("m1")
        .install(
            chassis,
            unit(
                "questions",
                Flow.of(Table.PHYSICAL_IN, 10, Match.ALL).then(Stage.SERVICES),
                Flow.of(Table.SWITCH_IN_NEIGHBOURS, 1, Match.ALL, punt),
                Flow.of(Table.SWITCH_IN_LOOKUP, 1, Match.ALL)));
    becomes(Role.SLAVE, () -> members.get("m2").role(chassis));
    becomes(Role.SLAVE, () -> members.get("m3").role(chassis));
  }

  private Ownership ownership(Snapshot snapshot, String member) {
    var known = Ownership.of(snapshot, member, false);
    return current ? known : Ownership.divided(member, known.epoch(), Map.of());
  }

  @AfterEach
  void stop() {
    stalled.values().forEach(stall -> stall.complete(null));
    members.values().forEach(OpenflowSide::close);
    host.close();
  }

  private void clocks(Consumer<StoppableTime> change) {
    members.values().forEach(member -> change.accept(member.time));
  }

  /** Sends a question, and returns the members that answer it. */
  private List<String> ask() {
    int number = send();
    eventually("a member answers", () -> answers.containsKey(number));
    return answers.get(number);
  }

  private int send() {
    int number = ++questions;
    host.appctl(
        "netdev-dummy/receive",
        "p1",
        "in_port(1),eth(src=0a:00:00:00:00:%02x,dst=ff:ff:ff:ff:ff:ff),eth_type(0x0806)"
            .formatted(number));
    return number;
  }

  /** The answers that the switch has accepted. It refuses those of a slave. */
  private int accepted() {
    var counter = ".*table_id=%d, .*n_packets=(\\d+),.*".formatted(Table.SWITCH_IN_LOOKUP.number());
    return host.appctl("bridge/dump-flows", "br-int")
        .lines()
        .filter(flow -> flow.matches(counter))
        .mapToInt(flow -> Integer.parseInt(flow.replaceFirst(counter, "$1")))
        .sum();
  }

  @Test
  void onlyTheOwnerAnswersWhileItWorks() {
    var answered = ask();
    // The answer and its receipt.
    becomes("2", () -> host.appctl("coverage/read-counter", "ofproto_packet_out").strip());
    clocks(time -> time.pass(Deputies.PATIENCE.plus(Deputies.NEXT.multipliedBy(2))));
    stays("one answer", Duration.ofSeconds(1), () -> answered.equals(List.of("m1")));
  }

  /** The division stays as it is, as without a majority. */
  @Test
  void theLastMemberAnswersWithoutANewDivision() {
    clocks(StoppableTime::resume);
    var flows = host.born().keySet();
    members.remove("m1").close();
    var deputy = ask().get(0);
    eventually("the switch accepts the answer", () -> accepted() > 0);
    members.remove(deputy).close();
    int before = accepted();
    assertEquals(List.copyOf(members.keySet()), ask());
    eventually("the switch accepts the next answer", () -> accepted() > before);
    assertEquals(flows, host.born().keySet());
  }

  /** An overloaded switch gets deputies, and copies for them would multiply its load. */
  @Test
  void aDeputyGetsNoCopiesForCaptures() {
    int copies = 90;
    var limit = new Limit(Meter.ofCapture(1, Limit.Unit.PACKETS), Limit.Unit.PACKETS, 1000, 1000);
    var copy = new Action.Copy(new UUID(1, 1), false, limit);
    var punt = new Action.Punt(Punt.DHCP, Meter.share(7, 1));
    members
        .get("m1")
        .install(
            chassis,
            unit(
                "questions",
                Flow.of(Table.PHYSICAL_IN, 20, Match.of(Field.ETH_TYPE, 0x0800), copy),
                Flow.of(Table.PHYSICAL_IN, 10, Match.ALL).then(Stage.SERVICES),
                Flow.of(Table.SWITCH_IN_NEIGHBOURS, 1, Match.ALL, punt),
                Flow.of(Table.SWITCH_IN_LOOKUP, 1, Match.ALL)));
    clocks(StoppableTime::resume);
    members.remove("m1").close();
    ask();
    long before = messagesSent();
    host.flood("p1", "in_port(1),eth(),eth_type(0x0800)", copies);
    ask();
    long sent = messagesSent() - before;
    assertTrue(sent < copies, sent + " messages");
  }

  private long messagesSent() {
    return Long.parseLong(host.appctl("coverage/read-counter", "rconn_queued").strip());
  }

  /** As after a recovery, when the owner fails before it has written its row. */
  @Test
  void aDeputyAnswersForAnOwnerThatOnlyTheDivisionNames() {
    clocks(StoppableTime::resume);
    for (var name : List.of("m1", "m3")) {
      members.remove(name).close();
      store.commit(Edit.observation(Edit.delete(Controller.class, name))).join();
    }
    assertEquals(List.of("m2"), ask());
    eventually("the switch accepts the answer", () -> accepted() > 0);
  }

  /** As after a divergence, which no commit announces. */
  @Test
  void anOwnerThatIsNoLongerCurrentGivesUpTheSwitchAndStillAnswers() {
    clocks(StoppableTime::resume);
    members.remove("m2").close();
    members.remove("m3").close();
    current = false;
    becomes(Role.SLAVE, () -> members.get("m1").role(chassis));
    assertEquals(List.of("m1"), ask());
    eventually("the switch accepts the answer", () -> accepted() > 0);
  }

  @Test
  void aDeputyIsASlaveAgainWhenTheOwnerRecovers() {
    clocks(StoppableTime::resume);
    stalled.put("m1", new CompletableFuture<>());
    var answered = ask();
    assertTrue(!answered.contains("m1"), answered::toString);
    stalled.remove("m1").complete(null);
    becomes(Set.of(), () -> deputies);
    var roles = new TreeMap<Integer, String>();
    members.forEach((name, m) -> roles.put(m.port(), name.equals("m1") ? "master" : "slave"));
    becomes(roles, host::roles);
    clocks(StoppableTime::stop);
    assertEquals("m1", ask().get(0));
  }

  @Test
  void anotherMemberAnswersWhatTheOwnerHasOnlyPostponed() {
    members.remove("m3").close();
    clocks(StoppableTime::resume);
    postponing = "m1";
    assertEquals(List.of("m2"), ask());
    becomes(1, this::accepted);
  }

  @Test
  void aRelievedDeputyFinishesItsAnswers() {
    members.remove("m3").close();
    clocks(StoppableTime::resume);
    members.keySet().forEach(name -> stalled.put(name, new CompletableFuture<>()));
    send();
    becomes(Set.of("m2"), () -> deputies);
    members.get("m2").time.stop();
    stalled.remove("m1").complete(null);
    becomes(1, this::accepted);
    stays("the deputy works", Duration.ofSeconds(1), () -> deputies.contains("m2"));
    stalled.remove("m2").complete(null);
    becomes(2, this::accepted);
  }

  @Test
  void aDeputySendsTheHeartbeatsOfAnOwnerThatIsGone() {
    members.remove("m1").close();
    heartbeats = true;
    eventually(
        "both expect heartbeats",
        () -> members.keySet().stream().allMatch(name -> ticks.getOrDefault(name, 0) > 1));
    clocks(time -> time.pass(Deputies.SILENCE));
    becomes(1, deputies::size);
  }
}
