package io.heddle.openflow;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.openflow.SwitchUpdateTest.keys;
import static io.heddle.openflow.SwitchUpdateTest.units;
import static io.heddle.openflow.TablePlans.unit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Unit;
import io.heddle.model.Depth;
import io.heddle.model.MemoryStore;
import io.heddle.model.Needs;
import io.heddle.model.Rotation;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.store.Edit;
import io.heddle.openflow.SwitchState.Role;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Requests;
import io.heddle.v1.Division;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * One switch and three controllers. Only the owner configures the switch, and a takeover loses no
 * flow.
 */
@Order(1)
class SwitchTakeoverTest {
  private static final int FLOWS = 200;

  private final MemoryStore store = new MemoryStore();
  private final TablePlans plans = new TablePlans();
  private final Map<String, OpenflowSide> members = new TreeMap<>();

  /** Members that have not seen the latest divisions, with the ownership that they assume. */
  private final Map<String, Ownership> behind = new ConcurrentHashMap<>();

  private OvsSwitch host;
  private UUID chassis;

  SwitchTakeoverTest() {
    Needs.openVswitch();
  }

  @BeforeEach
  void start() {
    host = OvsSwitch.start(0x3001);
    for (var name : List.of("m1", "m2", "m3")) {
      members.put(
          name,
          new OpenflowSide(
              store,
              plans,
              s -> Optional.ofNullable(behind.get(name)).orElse(Ownership.of(s, name, false))));
    }
    chassis = members.get("m1").chassis("hv1", host);
    divide("m1");
    host.connect(members.values().stream().mapToInt(OpenflowSide::port).toArray());
    plans.plan(chassis, units(0, FLOWS));
    awaitMaster("m1");
    awaitInstalled("m1");
  }

  @AfterEach
  void stop() {
    members.values().forEach(OpenflowSide::close);
    host.close();
  }

  /** Makes this member the owner of the chassis. */
  private void divide(String owner) {
    var current = store.snapshot().rows(Division.class).keySet().stream().findFirst();
    // The weight changes each time, because an unchanged row starts no new epoch.
    var row =
        Division.newBuilder()
            .putShares(owner, 1 + (int) (store.snapshot().revision() % 100))
            .build();
    store.commit(Edit.observation(current.map(u -> Edit.put(u, row)).orElse(Edit.put(row)))).join();
  }

  private void awaitMaster(String owner) {
    members
        .keySet()
        .forEach(name -> becomes(name.equals(owner) ? Role.MASTER : Role.SLAVE, () -> role(name)));
  }

  /**
   * Waits for the roles in the switch's database, which Open vSwitch updates every five seconds.
   */
  private void awaitRoles(String owner) {
    var wanted = new TreeMap<Integer, String>();
    members.forEach((name, m) -> wanted.put(m.port(), name.equals(owner) ? "master" : "slave"));
    becomes(wanted, host::roles);
  }

  private void awaitInstalled(String owner) {
    becomes(
        OptionalLong.of(plans.revision()), () -> members.get(owner).progress.installed(chassis));
  }

  private Role role(String member) {
    return members.get(member).role(chassis);
  }

  private static void assertStayed(Map<String, FlowAge> before, Map<String, FlowAge> after) {
    before.forEach(
        (flow, born) ->
            assertTrue(
                after.containsKey(flow) && after.get(flow).meets(born),
                () -> flow + " was born at " + born + " and now at " + after.get(flow)));
  }

  /** The flows, once they are old enough to tell them from flows that are added again. */
  private Map<String, FlowAge> aged() {
    var born = host.born();
    OvsSwitch.awaitAged(born);
    return born;
  }

  @Test
  void onlyTheOwnerIsMaster() {
    assertEquals(keys(units(0, FLOWS)), host.born().keySet());
    awaitRoles("m1");
    for (var other : List.of("m2", "m3")) {
      assertEquals(OptionalLong.empty(), members.get(other).progress.installed(chassis));
      assertEquals(0, members.get(other).state(chassis).orElseThrow().flows());
    }
    members.values().forEach(m -> assertEquals(List.of(), m.problems.list()));
  }

  @Test
  void aTakeoverChangesNoFlows() {
    var before = aged();
    members.remove("m1").close();
    divide("m2");
    becomes(Role.MASTER, () -> role("m2"));
    awaitInstalled("m2");
    plans.plan(chassis, units(0, FLOWS + 10));
    awaitInstalled("m2");
    var after = host.born();
    assertEquals(keys(units(0, FLOWS + 10)), after.keySet());
    assertStayed(before, after);
  }

  @Test
  void connectionsSurviveATakeover() {
    host.keepConnections(5);
    host.dummyPort("p1", 1);
    plans.plan(chassis, ZoneReuseTest.tracking(1, 7, 5));
    awaitInstalled("m1");
    assertEquals(Set.of(5), ZoneReuseTest.track(host));
    members.remove("m1").close();
    plans.plan(chassis, ZoneReuseTest.tracking(2, 7, 5));
    divide("m2");
    awaitInstalled("m2");
    assertEquals(Set.of(5), ZoneReuseTest.zones(host));
  }

  @Test
  void aFormerOwnerIsASlaveAndCanBecomeMasterAgain() {
    var before = aged();
    var connection = members.get("m1").state(chassis).orElseThrow().remote();
    int more = 0;
    for (var owner : List.of("m2", "m3", "m1", "m2", "m3", "m1")) {
      // Confirmations of this plan that still reach the old owner come too late to count.
      plans.plan(chassis, units(0, FLOWS + ++more));
      divide(owner);
      awaitMaster(owner);
      awaitInstalled(owner);
      members.forEach(
          (name, m) ->
              becomes(name.equals(owner), () -> m.progress.installed(chassis).isPresent()));
    }
    assertStayed(before, host.born());
    awaitRoles("m1");
    assertEquals(connection, members.get("m1").state(chassis).orElseThrow().remote());
  }

  /**
   * Another member owns the chassis in between, for less time than the old owner needs to release
   * it.
   */
  @Test
  void aBriefChangeOfTheOwnerIsHandled() {
    for (int i = 0; i < 20; i++) {
      divide("m2");
      divide("m1");
      awaitInstalled("m1");
    }
  }

  /**
   * The old owner keeps its role until a later epoch outranks it, and then does not request it
   * again.
   */
  @Test
  void anIsolatedOwnerDoesNotReclaimTheSwitch() {
    behind.put("m1", Ownership.of(store.snapshot(), "m1", false));
    divide("m3");
    becomes(Role.MASTER, () -> role("m3"));
    awaitInstalled("m3");
    var connection = members.get("m1").state(chassis).orElseThrow().remote();
    // All members get this plan; the switch refuses the changes of m1.
    plans.plan(chassis, units(0, FLOWS + 5));
    awaitInstalled("m3");
    eventually("m1 knows that it is outranked", () -> role("m1") == Role.NONE);
    eventually(
        "that lasts, which is a problem",
        () -> members.get("m1").hasProblem("hv1", "another controller"));
    assertEquals(Role.MASTER, role("m3"));
    assertEquals(keys(units(0, FLOWS + 5)), host.born().keySet());
    behind.clear();
    divide("m3");
    awaitMaster("m3");
    becomes(Role.SLAVE, () -> role("m1"));
    becomes(List.of(), () -> members.get("m1").problems.list());
    assertEquals(connection, members.get("m1").state(chassis).orElseThrow().remote());
  }

  /**
   * The new owner has not seen the epoch that the switch already knows. It takes over when it has.
   */
  @Test
  void aMemberThatLagsTakesOverOnceItIsCurrent() {
    var old = Ownership.of(store.snapshot(), "m2", false);
    // An epoch so old that m2 was never master in it.
    behind.put("m2", Ownership.divided("m2", old.epoch() - 1, Map.of("m2", 100)));
    divide("m3");
    becomes(Role.MASTER, () -> role("m3"));
    divide("m2");
    becomes(Role.SLAVE, () -> role("m3"));
    becomes(Role.NONE, () -> role("m2"));
    behind.clear();
    divide("m2");
    awaitMaster("m2");
    awaitInstalled("m2");
    assertEquals(keys(units(0, FLOWS)), host.born().keySet());
  }

  static List<Long> generations() {
    return Depth.choose(
        List.of(Long.MAX_VALUE, -1L),
        List.of(1_000_000L, Long.MAX_VALUE, Long.MIN_VALUE, -2L, -1L));
  }

  /** Generation IDs are compared by their signed distance, so none is the highest. */
  @ParameterizedTest
  @MethodSource("generations")
  void theClusterContinuesFromTheGenerationOfAnother(long generation) {
    var before = aged();
    obeyOthers(generation);
    awaitMaster("m1");
    awaitInstalled("m1");
    behind.put("m1", Ownership.of(store.snapshot(), "m1", false));
    divide("m2");
    becomes(Role.MASTER, () -> role("m2"));
    plans.plan(chassis, units(0, FLOWS + 5));
    awaitInstalled("m2");
    // The switch refuses m1, which still claims the role and cannot write to the log either.
    eventually("m1 is refused", () -> members.get("m1").hasProblem("hv1", "another controller"));
    assertEquals(Role.MASTER, role("m2"));
    assertStayed(before, host.born());
    behind.clear();
    divide("m3");
    awaitMaster("m3");
    awaitInstalled("m3");
    members.values().forEach(m -> becomes(List.of(), m.problems::list));
  }

  /** Makes the switch accept another controller as master for a moment. */
  private void obeyOthers(long generation) {
    var steps =
        generation < 0
            ? LongStream.of(Long.MAX_VALUE, Long.MIN_VALUE, generation)
            : LongStream.of(generation);
    var requests = steps.mapToObj(id -> Requests.role(1, Protocol.ROLE_MASTER, id)).toList();
    assertEquals(List.of(), host.openflow(requests));
  }

  @Test
  void onlyTheOwnerReceivesPacketIns() {
    host.vsctl("add-port", "br-int", "p1", "--", "set", "Interface", "p1", "type=dummy");
    var punt = new Action.Punt(Punt.NEIGHBOUR_HEARD_ARP, Meter.share(7, 1));
    var hand =
        unit(
            "hand",
            Flow.of(Table.PHYSICAL_IN, 10, Match.ALL).then(Stage.SERVICES),
            Flow.of(Table.SWITCH_IN_NEIGHBOURS, 1, Match.ALL, punt));
    plans.plan(chassis, List.of(hand));
    awaitInstalled("m1");
    hears("m1");
    divide("m2");
    awaitMaster("m2");
    awaitInstalled("m2");
    hears("m2");
  }

  private long heard(String member) {
    var punts = members.get(member).state(chassis).orElseThrow().punts();
    return punts.taken().values().stream().mapToLong(n -> n).sum() + punts.strange();
  }

  private void hears(String owner) {
    var before = new TreeMap<String, Long>();
    members.keySet().forEach(m -> before.put(m, heard(m)));
    host.appctl(
        "netdev-dummy/receive",
        "p1",
        "in_port(1),eth(src=0a:00:00:00:00:07,dst=ff:ff:ff:ff:ff:ff),eth_type(0x0806)");
    eventually("the owner hears", () -> heard(owner) > before.get(owner));
    members.keySet().stream()
        .filter(m -> !m.equals(owner))
        .forEach(m -> assertEquals(before.get(m), heard(m), m));
  }

  @Test
  void manyTakeoversDuringChangesConverge() {
    var random = Rotation.random(11);
    var names = List.copyOf(members.keySet());
    List<Unit> last = units(0, FLOWS);
    var constant = keys(units(0, FLOWS / 2));
    var before = aged();
    before.keySet().retainAll(constant);
    var owner = "m1";
    for (int i = 0; i < 60; i++) {
      owner = names.get(random.nextInt(names.size()));
      divide(owner);
      int to = FLOWS / 2 + random.nextInt(FLOWS);
      last = units(0, to);
      plans.plan(chassis, last);
      if (random.nextInt(3) == 0) {
        pause(random.nextInt(30));
      }
    }
    awaitMaster(owner);
    awaitInstalled(owner);
    assertEquals(keys(last), host.born().keySet());
    assertStayed(before, host.born());
    assertEquals(
        1,
        LongStream.of(names.stream().mapToLong(n -> role(n) == Role.MASTER ? 1 : 0).toArray())
            .sum());
  }

  private static void pause(int milliseconds) {
    try {
      Thread.sleep(milliseconds);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
