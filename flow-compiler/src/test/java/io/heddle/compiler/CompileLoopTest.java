package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterables;
import io.heddle.feature.Features;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.Plans;
import io.heddle.framework.plan.Plans.PlanChange;
import io.heddle.framework.plan.Units;
import io.heddle.model.MemoryStore;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation.Insert;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import io.vavr.collection.TreeSet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CompileLoopTest {
  private final VirtualTime time = new VirtualTime(1);
  private final MemoryStore store = new MemoryStore();
  private final Progress progress = new Progress();
  private final Problems problems = new Problems();
  private final CompileLoop loop =
      new CompileLoop(store, Features.ALL, progress, problems, new Announcements(), time.process());

  @AfterEach
  void stop() {
    loop.close();
  }

  private void commit(Transaction transaction) {
    var outcome = store.commit(transaction).join();
    assertTrue(outcome instanceof Outcome.Committed, outcome::toString);
  }

  private void chassis(String name, int number) {
    commit(Edit.observation(TestNetwork.chassis(name, number, "geneve")));
  }

  private UUID uuid(String chassis) {
    return store.snapshot().named(Schema.rows().kind(Chassis.class), chassis).iterator().next();
  }

  /** Applies plan changes as a switch would. */
  private final class Follower implements Plans.Follower {
    final Map<Layer, Units> units = new HashMap<>();
    final Queue<PlanChange> changes = new ArrayDeque<>();

    @Override
    public void planned(PlanChange change) {
      if (change.whole()) {
        units.clear();
      }
      change.lost().forEach(units::remove);
      units.putAll(change.layers());
      changes.add(change);
    }

    PlanChange await(long revision) {
      while (true) {
        time.eventually("a plan for revision " + revision, () -> !changes.isEmpty());
        var change = changes.remove();
        if (change.revision() >= revision) {
          return change;
        }
      }
    }

    Set<Flow> flows() {
      var flows = new HashSet<Flow>();
      Iterables.concat(units.values()).forEach(u -> flows.addAll(u.flows()));
      return flows;
    }
  }

  private Set<Flow> compiled(UUID chassis) {
    var flows = new HashSet<Flow>();
    Network.of(Features.ALL, store.snapshot().valid())
        .plan(chassis)
        .forEach(u -> flows.addAll(u.flows()));
    return flows;
  }

  @Test
  void followersReceiveEveryChangeOfThePlan() {
    chassis("hv1", 1);
    chassis("hv2", 2);
    // Otherwise the follower could get the plan of revision 2 first, and then only the changes of
    // revision 3.
    time.join(progress.whenCompiled(2));
    var follower = new Follower();
    loop.follow(uuid("hv1"), follower);
    assertTrue(follower.await(3).whole());
    commit(
        Edit.observation(
            List.of(
                TestNetwork.logicalSwitch("s1"),
                TestNetwork.port("p1", "s1", TestNetwork.address(1)),
                TestNetwork.port("p2", "s1", "unknown"),
                TestNetwork.bind("p1", "hv1", 1),
                TestNetwork.bind("p2", "hv2", 1))));
    assertFalse(follower.await(4).whole());
    assertEquals(compiled(uuid("hv1")), follower.flows());
    commit(Edit.transaction(Edit.delete(LogicalSwitchPort.class, "p1")));
    follower.await(5);
    assertEquals(compiled(uuid("hv1")), follower.flows());
    time.join(progress.whenCompiled(4));
  }

  @Test
  void anUnknownChassisHasNoPlan() {
    chassis("hv1", 1);
    time.join(progress.whenCompiled(1));
    var hv2 = Edit.put(UUID.randomUUID(), Chassis.newBuilder().setName("hv2").build());
    var follower = new Follower();
    loop.follow(UUID.fromString(hv2.getPut().getUuid()), follower);
    commit(Edit.transaction(TestNetwork.logicalSwitch("s1")));
    time.join(progress.whenCompiled(2));
    time.join(loop.read(Network::chassis));
    assertTrue(follower.changes.isEmpty(), "an empty plan would wipe the switch");
    commit(Edit.transaction(hv2));
    var first = follower.await(4);
    assertTrue(first.whole());
    assertFalse(follower.flows().isEmpty());
  }

  @Test
  void aSwitchHasRevisionsWithoutChangesAtOnce() {
    chassis("hv1", 1);
    var follower = new Follower();
    var following = loop.follow(uuid("hv1"), follower);
    follower.await(2);
    progress.installed(uuid("hv1"), 2);
    compile(Edit.transaction(TestNetwork.logicalSwitch("s1")));
    assertEquals(List.of(), List.copyOf(follower.changes));
    assertEquals(OptionalLong.of(3), progress.installed(uuid("hv1")));

    compile(
        Edit.observation(
            TestNetwork.port("p1", "s1", "unknown"), TestNetwork.bind("p1", "hv1", 1)));
    compile(Edit.transaction(TestNetwork.logicalSwitch("s2")));
    assertEquals(OptionalLong.of(3), progress.installed(uuid("hv1")));
    progress.installed(uuid("hv1"), follower.await(4).revision());
    assertEquals(OptionalLong.of(5), progress.installed(uuid("hv1")));

    following.close();
    compile(Edit.transaction(Edit.delete(LogicalSwitchPort.class, "p1")));
    assertEquals(OptionalLong.of(5), progress.installed(uuid("hv1")), "nothing follows the plan");
  }

  private void compile(Transaction transaction) {
    commit(transaction);
    time.join(progress.whenCompiled(store.snapshot().revision()));
    time.join(loop.read(Network::chassis));
  }

  /**
   * Inserts rows like a client of OVN, which may write unknown port types and invalid addresses.
   */
  private void ovsdb(Insert... inserts) {
    var ovsdb = OperationMessages.write(List.of(inserts));
    var outcome = store.commit(Transaction.newBuilder().setOvsdb(ovsdb).build()).join();
    assertTrue(outcome instanceof Outcome.Executed, outcome::toString);
  }

  private static Datum texts(String... texts) {
    return new Datum.Atoms(TreeSet.ofAll(Arrays.stream(texts).map(Atom::of).toList()));
  }

  @Test
  void reportsInvalidRowsAndDoesNotCompileThem() {
    chassis("hv1", 1);
    var follower = new Follower();
    loop.follow(uuid("hv1"), follower);
    follower.await(2);
    var p1 = new UUID(1, 1);
    var p2 = new UUID(1, 2);
    var ports = new Datum.Ids(Set.of(p1, p2));
    ovsdb(
        new Insert("Logical_Switch", new UUID(1, 0), io.vavr.collection.HashMap.of("ports", ports)),
        new Insert(
            "Logical_Switch_Port",
            p1,
            io.vavr.collection.HashMap.of(
                "name", texts("p1"), "addresses", texts("00:00:00:00:00:01", "x"))),
        new Insert(
            "Logical_Switch_Port",
            p2,
            io.vavr.collection.HashMap.of("name", texts("p2"), "type", texts("nonsense"))));
    commit(Edit.observation(TestNetwork.bind("p1", "hv1", 1), TestNetwork.bind("p2", "hv1", 2)));
    follower.await(4);
    assertEquals(compiled(uuid("hv1")), follower.flows());
    // Only one of the addresses of p1 is missing, but p2 does not work at all.
    assertEquals(
        List.of("p2", "p1"), problems.list().stream().map(Problem::name).distinct().toList());
    int without = follower.flows().size();

    var type = LogicalSwitchPort.getDefaultInstance();
    commit(Edit.transaction(Edit.update(p2, type, "type")));
    follower.await(5);
    assertEquals(compiled(uuid("hv1")), follower.flows());
    assertTrue(follower.flows().size() > without, "p2 works now");
    assertEquals(List.of("p1"), problems.list().stream().map(Problem::name).toList());
  }

  @Test
  void reportsInterfacesWithoutAPort() {
    chassis("hv1", 1);
    compile(Edit.observation(TestNetwork.bind("p1", "hv1", 1)));
    var problem = problems.list().get(0);
    assertEquals("Chassis hv1", problem.kind() + " " + problem.name());
    assertTrue(problem.message().startsWith("interface \"if1\" has external_ids:iface-id \"p1\""));
    compile(Edit.transaction(TestNetwork.logicalSwitch("s1"), TestNetwork.port("p1", "s1")));
    assertEquals(List.of(), problems.list());
  }

  @Test
  void aFailingFollowerDoesNotAffectOthers() {
    chassis("hv1", 1);
    loop.follow(
        uuid("hv1"),
        change -> {
          throw new IllegalStateException("broken");
        });
    var follower = new Follower();
    loop.follow(uuid("hv1"), follower);
    commit(
        Edit.observation(
            TestNetwork.logicalSwitch("s1"),
            TestNetwork.port("p1", "s1"),
            TestNetwork.bind("p1", "hv1", 1)));
    follower.await(3);
  }

  @Test
  void unfollowingAClosedLoopIsHarmless() {
    chassis("hv1", 1);
    var following = loop.follow(uuid("hv1"), new Follower());
    loop.close();
    following.close();
    commit(Edit.transaction(TestNetwork.logicalSwitch("s1")));
  }

  @Test
  void aPortIsUpOnceItsChassisHasConfirmed() {
    try (var status =
        new PortStatus(
            store,
            progress,
            snapshot -> Ownership.sole("m1", 1),
            (host, revision) -> CompletableFuture.completedFuture(null),
            time.process())) {
      chassis("hv1", 1);
      chassis("hv2", 2);
      progress.connected(uuid("hv1"));
      commit(
          Edit.observation(
              List.of(
                  TestNetwork.logicalSwitch("s1"),
                  TestNetwork.port("p1", "s1", TestNetwork.address(1)),
                  TestNetwork.bind("p1", "hv1", 1))));
      // The newest revision may already be the one that marks the port as down.
      var binding =
          store.snapshot().rows(io.heddle.v1.PortBinding.class).values().iterator().next();
      long bound = binding.created();
      await(false);
      progress.installed(uuid("hv1"), bound - 1);
      time.runFor(Duration.ofSeconds(1));
      await(false);
      progress.installed(uuid("hv1"), bound);
      await(true);

      commit(Edit.observation(TestNetwork.bind("p1", "hv2", 1)));
      await(false);
      progress.installed(uuid("hv2"), store.snapshot().revision());
      await(true);

      var bindings = store.snapshot().rows(io.heddle.v1.PortBinding.class).keySet();
      commit(
          Edit.observation(
              bindings.stream().map(b -> Edit.delete(io.heddle.v1.PortBinding.class, b)).toList()));
      await(false);
    }
  }

  @Test
  void routerPortsAndAllPortsOfALargeNetworkComeUp() {
    chassis("hv1", 1);
    progress.connected(uuid("hv1"));
    int ports = 2_500;
    var operations = new ArrayList<Operation>(List.of(TestNetwork.logicalSwitch("s1")));
    for (int i = 1; i <= ports; i++) {
      operations.add(TestNetwork.port("p" + i, "s1", TestNetwork.address(i)));
      operations.add(TestNetwork.bind("p" + i, "hv1", i));
    }
    var toRouter =
        LogicalSwitchPort.newBuilder().setName("to-r").setLogicalSwitch("s1").setType("router");
    operations.add(Edit.put(toRouter.build()));
    commit(Edit.observation(operations));
    progress.installed(uuid("hv1"), store.snapshot().revision());
    try (var status =
        new PortStatus(
            store,
            progress,
            snapshot -> Ownership.sole("m1", 1),
            (host, revision) -> CompletableFuture.completedFuture(null),
            time.process())) {
      await("to-r", true);
      for (int i = 1; i <= ports; i++) {
        await("p" + i, true);
      }
    }
  }

  /** Writing the status of every new port would double the number of commits. */
  @Test
  void writesNoStatusOfNewPortsThatAreDown() {
    commit(Edit.observation(TestNetwork.logicalSwitch("s1")));
    try (var status =
        new PortStatus(
            store,
            progress,
            snapshot -> Ownership.sole("m1", 1),
            (host, revision) -> CompletableFuture.completedFuture(null),
            time.process())) {
      for (int i = 1; i <= 30; i++) {
        commit(Edit.transaction(TestNetwork.port("p" + i, "s1", TestNetwork.address(i))));
      }
      var toRouter =
          LogicalSwitchPort.newBuilder().setName("to-r").setLogicalSwitch("s1").setType("router");
      commit(Edit.transaction(Edit.put(toRouter.build())));
      await("to-r", true);
      commit(Edit.transaction(Edit.put(toRouter.setName("to-s").setType("switch").build())));
      await("to-s", true);
    }
    await("p1", false);
    assertEquals(2 + 30 + 1 + 2, store.snapshot().revision());
  }

  /** The port's initial status is down, although its interface existed before. */
  @Test
  void aNewPortWithAnExistingInterfaceComesUp() {
    chassis("hv1", 1);
    commit(Edit.observation(TestNetwork.logicalSwitch("s1")));
    try (var status =
        new PortStatus(
            store,
            progress,
            snapshot -> Ownership.sole("m1", 1),
            (host, revision) -> CompletableFuture.completedFuture(null),
            time.process())) {
      progress.connected(uuid("hv1"));
      var toRouter =
          LogicalSwitchPort.newBuilder().setName("to-r").setLogicalSwitch("s1").setType("router");
      commit(Edit.observation(TestNetwork.bind("p1", "hv1", 1), Edit.put(toRouter.build())));
      await("to-r", true);
      commit(Edit.transaction(TestNetwork.port("p1", "s1", TestNetwork.address(1))));
      progress.installed(uuid("hv1"), store.snapshot().revision());
      await(true);
    }
  }

  /**
   * Without a chassis, a port has no owner that could report its status, so one member must do it.
   */
  @Test
  void oneMemberWritesTheStatusOfUnboundPorts() {
    var shares = Map.of("m1", 100, "m2", 100);
    commit(Edit.observation(TestNetwork.logicalSwitch("s1")));
    try (var m1 =
            new PortStatus(
                store,
                progress,
                s -> Ownership.divided("m1", 1, shares),
                (host, revision) -> CompletableFuture.completedFuture(null),
                time.process());
        var m2 =
            new PortStatus(
                store,
                progress,
                s -> Ownership.divided("m2", 1, shares),
                (host, revision) -> CompletableFuture.completedFuture(null),
                time.process())) {
      for (int i = 1; i <= 5; i++) {
        commit(Edit.observation(TestNetwork.port("p" + i, "s1", TestNetwork.address(i))));
      }
      for (int i = 1; i <= 5; i++) {
        await("p" + i, false);
      }
    }
  }

  private void await(boolean up) {
    await("p1", up);
  }

  private void await(String name, boolean up) {
    var port =
        store.snapshot().named(Schema.rows().kind(LogicalSwitchPort.class), name).iterator().next();
    time.becomes(
        Optional.of(up),
        () ->
            store
                .snapshot()
                .get(LogicalSwitchPort.class, port)
                .filter(LogicalSwitchPort::hasUp)
                .map(LogicalSwitchPort::getUp));
  }
}
