package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.Work;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.Division;
import io.heddle.v1.HaChassis;
import io.heddle.v1.HaChassisGroup;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.LostHost;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Ports that no interface of a chassis has. */
class PortStatusTest {

  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final MemoryStore store = new MemoryStore();
  private final Progress progress = new Progress();
  private PortStatus status;
  private String owner = "m1";

  @BeforeEach
  void start() {
    commit(TestNetwork.logicalSwitch("s"));
    var hosts = new ArrayList<>(TestNetwork.chassis("hv1", 1, "geneve"));
    hosts.addAll(TestNetwork.chassis("hv2", 2, "geneve"));
    commit(hosts.toArray(Operation[]::new));
    status =
        new PortStatus(
            store,
            progress,
            snapshot -> Ownership.divided("m1", 1, Map.of(owner, 100)),
            (host, revision) -> CompletableFuture.completedFuture(null),
            scheduler);
  }

  @AfterEach
  void stop() {
    status.close();
  }

  private void commit(Operation... operations) {
    var outcome = store.commit(Edit.observation(List.of(operations))).join();
    assertTrue(outcome instanceof Outcome.Committed, outcome::toString);
  }

  private UUID port(String name) {
    return store.snapshot().index(LogicalSwitchPort.class, "name", name).iterator().next();
  }

  private void await(String name, boolean up) {
    time.eventually(
        name + " is " + (up ? "up" : "down"),
        () -> {
          var row = store.snapshot().get(LogicalSwitchPort.class, port(name)).orElseThrow();
          return row.hasUp() && row.getUp() == up;
        });
  }

  private static LogicalSwitchPort.Builder named(String name) {
    return LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch("s");
  }

  @Test
  void aNewOwnerWritesWhatTheFormerOneHasLeft() {
    divide("m2");
    commit(
        Edit.put(named("vm").build()),
        TestNetwork.bind("vm", "hv1", 1),
        Edit.put(named("ln").setType("localnet").build()),
        Edit.put(named("unplugged").setUp(true).build()));
    long revision = store.snapshot().revision();
    time.runFor(Duration.ofSeconds(1));
    assertEquals(revision, store.snapshot().revision());

    divide("m1");
    store
        .snapshot()
        .rows(Chassis.class)
        .keySet()
        .forEach(chassis -> progress.installed(chassis, revision + 100));
    await("vm", true);
    await("ln", true);
    await("unplugged", false);
  }

  @Test
  void thePortsOfALostHostAreDownUntilItConnects() {
    var host = store.snapshot().rowByName(Chassis.class, "hv1").orElseThrow().uuid();
    commit(
        Edit.put(named("vm").build()),
        Edit.put(named("pod").setParentName("vm").setTagRequest(7).build()),
        TestNetwork.bind("vm", "hv1", 1));
    progress.installed(host, store.snapshot().revision() + 100);
    await("vm", true);
    await("pod", true);

    progress.gone(host);
    var lost = new UUID(7, 7);
    commit(Edit.put(lost, LostHost.newBuilder().setChassis("hv1").build()));
    await("vm", false);
    await("pod", false);

    commit(Edit.delete(LostHost.class, lost));
    progress.installed(host, store.snapshot().revision() + 100);
    await("vm", true);
    await("pod", true);
  }

  @Test
  void aTakeoverCostsNothingForPortsWithTheRightStatus() {
    long few = takeover();
    commit(
        IntStream.range(0, 2_000)
            .mapToObj(n -> Edit.put(named("p" + n).build()))
            .toArray(Operation[]::new));
    long many = takeover();
    assertTrue(many < 2 * few, few + " and " + many + " bytes");
  }

  private long takeover() {
    divide("m2");
    divide("m3");
    var work = new Work();
    work.run(() -> divide("m1"));
    return work.take();
  }

  private void divide(String member) {
    owner = member;
    commit(Edit.put(Ownership.ROW, Division.newBuilder().putShares(member, 100).build()));
    time.runFor(Duration.ofSeconds(1));
  }

  @Test
  void aMachineIsUpWhileAChassisServesIt() {
    commit(
        Edit.put(HaChassisGroup.newBuilder().setName("g").build()),
        Edit.put(named("m").setType("external").setHaChassisGroup("g").build()));
    await("m", false);
    var member = HaChassis.newBuilder().addGroups("g").setChassisName("hv2").setPriority(1);
    commit(Edit.put(member.build()));
    await("m", true);
    var chassis = store.snapshot().index(Chassis.class, "name", "hv2").iterator().next();
    commit(Edit.delete(Chassis.class, chassis));
    await("m", false);
  }

  @Test
  void aSharedAddressIsUpWithTheVmThatHasIt() {
    commit(
        Edit.put(named("a").build()),
        Edit.put(named("b").build()),
        Edit.put(named("v").setType("virtual").putOptions("virtual-parents", "a,b").build()),
        TestNetwork.bind("a", "hv1", 1));
    for (var chassis : store.snapshot().rows(Chassis.class).keySet()) {
      progress.connected(chassis);
      progress.installed(chassis, store.snapshot().revision() + 100);
    }
    await("a", true);
    await("v", false);
    announced("a");
    await("v", true);
    announced("b");
    await("v", false);
    commit(TestNetwork.bind("b", "hv2", 1));
    await("v", true);
    commit(Edit.delete(LogicalSwitchPort.class, port("b")));
    await("v", false);
    assertEquals(2, store.snapshot().rows(PortBinding.class).size());
  }

  @Test
  void aContainerIsDownWithoutThePortOfItsVm() {
    commit(
        Edit.put(named("vm").build()),
        Edit.put(named("box").setParentName("vm").setTagRequest(7).build()),
        TestNetwork.bind("vm", "hv1", 1));
    for (var chassis : store.snapshot().rows(Chassis.class).keySet()) {
      progress.connected(chassis);
      progress.installed(chassis, store.snapshot().revision() + 100);
    }
    await("box", true);
    commit(Edit.delete(LogicalSwitchPort.class, port("vm")));
    await("box", false);
    commit(Edit.put(named("vm").build()));
    await("box", true);
    commit(Edit.update(port("vm"), named("other").build(), "name"));
    await("box", false);
  }

  @Test
  void aLocalPortStaysDownAsInOvn() {
    commit(
        Edit.put(named("metadata").setType("localport").build()),
        Edit.put(named("vm").build()),
        TestNetwork.bind("metadata", "hv1", 1),
        TestNetwork.bind("vm", "hv1", 2));
    for (var chassis : store.snapshot().rows(Chassis.class).keySet()) {
      progress.connected(chassis);
      progress.installed(chassis, store.snapshot().revision() + 100);
    }
    await("vm", true);
    await("metadata", false);
  }

  private void announced(String parent) {
    var row = LogicalSwitchPort.newBuilder().setVirtualParent(parent).build();
    commit(Edit.update(port("v"), row, "virtual_parent"));
  }

  @Test
  void aPortWaitsForOtherChassisButNotForLong() {
    var hv1 = store.snapshot().index(Chassis.class, "name", "hv1").iterator().next();
    progress.divided(1, Set.of(), store.snapshot().rows(Chassis.class).keySet(), Set.of());
    progress.compiled(1_000);
    progress.installed(hv1, 1_000);
    commit(Edit.put(named("a").build()), TestNetwork.bind("a", "hv1", 1));
    await("a", false);
    await("a", true);
  }

  @Test
  void aPortComesUpWithARevisionThatChangesNoFlows() {
    var chassis = store.snapshot().index(Chassis.class, "name", "hv1").iterator().next();
    progress.planChanged(chassis, store.snapshot().revision());
    progress.compiled(store.snapshot().revision());
    progress.installed(chassis, store.snapshot().revision());
    commit(Edit.put(named("a").build()), TestNetwork.bind("a", "hv1", 1));
    time.eventually("the port waits", () -> progress.waiting() > 0);
    progress.compiled(store.snapshot().revision());
    await("a", true);
  }
}
