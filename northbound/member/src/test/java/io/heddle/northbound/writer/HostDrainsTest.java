package io.heddle.northbound.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.activity.ActivityReader;
import io.heddle.model.activity.ActivityReport;
import io.heddle.model.bgp.BgpState;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.gateway.Drain;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MemberActivity;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The gateway gw1 is drained, and gw2 is its standby in a provider network. */
class HostDrainsTest {
  private static final Duration ENOUGH = Duration.ofSeconds(15);
  private static final List<String> DRAIN =
      List.of("preparing", "handing-over", "announcing", "drained");
  private static final UUID HOST = new UUID(2, 1);

  private final VirtualTime time = new VirtualTime(1);
  private final MemoryStore store = new MemoryStore();
  private final SettableMembership members = new SettableMembership(View.alone("m1", 1));
  private final Problems problems = new Problems();
  private final Progress progress = new Progress();
  private final MemberActivity.Builder member = MemberActivity.newBuilder().setMember("m1");

  /** The stages that the host has entered since the last {@link #stagesAfter}. */
  private final List<String> stages = new ArrayList<>();

  private HostDrains leader;
  private boolean installs = true;

  HostDrainsTest() {
    commit(
        Edit.put(HOST, Chassis.newBuilder().setName("gw1").build()),
        Edit.put(Chassis.newBuilder().setName("gw2").build()),
        Edit.put(LogicalRouter.newBuilder().setName("r").build()),
        Edit.put(
            LogicalRouterPort.newBuilder()
                .setName("out")
                .setLogicalRouter("r")
                .setMac("0a:00:00:00:00:01")
                .build()),
        Edit.put(LogicalSwitch.newBuilder().setName("pub").build()),
        Edit.put(port("ln", "localnet").build()),
        Edit.put(port("link", "router").putOptions("router-port", "out").build()),
        gateway("gw1", 2),
        gateway("gw2", 1));
    List.of("gw1", "gw2")
        .forEach(name -> member.addHostsBuilder().setName(name).setOpenflow("192.0.2.1:1"));
    progress.divided(1, Set.of(), Set.of(HOST), Set.of());
    var loop = time.process().loop("hosts");
    store.subscribe(
        (after, changes) -> {
          loop.after(Duration.ofMillis(30), () -> install(after.revision()));
          changes.stream()
              .filter(change -> change.uuid().equals(HOST))
              .map(
                  change ->
                      change
                          .sides()
                          .map(row -> row.as(Chassis.class).getDrainStage())
                          .distinct()
                          .toList())
              .filter(both -> both.size() == 2)
              .forEach(both -> stages.add(host().getDrainStage()));
        });
    install(store.snapshot().revision());
    leader = start();
  }

  @AfterEach
  void close() {
    leader.close();
  }

  private HostDrains start() {
    var activity =
        new ActivityReader() {
          @Override
          public CompletableFuture<ActivityReport> read() {
            return CompletableFuture.completedFuture(
                new ActivityReport(List.of(member.build()), List.of()));
          }

          @Override
          public BgpState bgp() {
            throw new UnsupportedOperationException();
          }
        };
    return new HostDrains(store, members, progress, activity, problems, time.process());
  }

  private void install(long revision) {
    progress.compiled(revision);
    if (installs) {
      progress.installed(HOST, revision);
    }
  }

  private static LogicalSwitchPort.Builder port(String name, String type) {
    return LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch("pub").setType(type);
  }

  private static Operation gateway(String name, int priority) {
    return Edit.put(
        GatewayChassis.newBuilder()
            .setName(name)
            .addRouterPorts("out")
            .setChassisName(name)
            .setPriority(priority)
            .build());
  }

  private void commit(Operation... operations) {
    assertInstanceOf(Outcome.Committed.class, store.commit(Edit.transaction(operations)).join());
  }

  private Chassis host() {
    return store.snapshot().get(Chassis.class, HOST).orElseThrow();
  }

  private void edit(UnaryOperator<Chassis.Builder> change) {
    commit(Edit.put(HOST, change.apply(host().toBuilder()).build()));
  }

  private void request(boolean drain) {
    edit(row -> row.setDrain(drain).setDrainRequest(row.getDrainRequest() + 1));
  }

  private List<String> stagesAfter(Duration duration) {
    time.runFor(duration);
    var seen = List.copyOf(stages);
    stages.clear();
    return seen;
  }

  private void assertVerdict(String stage, String obstacle) {
    assertEquals(stage, host().getDrainStage());
    assertEquals(host().getDrainRequest(), host().getDrainAnswered());
    var found = String.join("\n", host().getDrainObstaclesList());
    assertTrue(obstacle.isEmpty() ? found.isEmpty() : found.contains(obstacle), found);
    long revision = store.snapshot().revision();
    time.runFor(Duration.ofMinutes(1));
    assertEquals(revision, store.snapshot().revision());
  }

  @Test
  void aDrainAndItsReturnPassTheirStagesWithPauses() {
    request(true);
    assertEquals(List.of("preparing"), stagesAfter(Duration.ofMillis(1_500)));
    assertEquals(List.of("handing-over"), stagesAfter(Duration.ofMillis(1_500)));
    assertEquals(List.of("announcing"), stagesAfter(Duration.ofSeconds(4)));
    assertEquals(List.of("drained"), stagesAfter(Duration.ofSeconds(2)));
    member.getHostsBuilder(0).clearOpenflow();
    assertVerdict("drained", "");
    request(false);
    assertEquals(List.of("handing-over"), stagesAfter(Duration.ofMillis(1_500)));
    assertEquals(List.of("preparing", ""), stagesAfter(ENOUGH));
    assertVerdict("", "");
  }

  @Test
  void aHostThatIsNoGatewaySilencesNothing() {
    commit(Edit.delete(GatewayChassis.class, "gw1"));
    request(true);
    assertEquals(List.of("announcing", "drained"), stagesAfter(ENOUGH));
    request(false);
    assertEquals(List.of(""), stagesAfter(ENOUGH));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 5})
  void aNewLeaderContinues(int seconds) {
    request(true);
    time.runFor(Duration.ofSeconds(seconds));
    var all = new TreeSet<>(List.of("m1", "m2", "m3"));
    members.set(new View("m1", all, all, Optional.of("m2"), 2));
    var left = host();
    time.runFor(ENOUGH);
    assertEquals(left, host());
    leader.close();
    members.set(new View("m2", all, all, Optional.of("m2"), 2));
    leader = start();
    assertEquals(DRAIN, stagesAfter(ENOUGH));
  }

  @ParameterizedTest
  @CsvSource({
    "1,preparing ",
    "2,preparing handing-over preparing ",
    "5,preparing handing-over announcing handing-over preparing "
  })
  void aWithdrawnDrainGoesBackByTheSameStages(int seconds, String expected) {
    request(true);
    time.runFor(Duration.ofSeconds(seconds));
    request(false);
    assertEquals(expected, String.join(" ", stagesAfter(ENOUGH)).strip());
    assertVerdict("", "");
  }

  @Test
  void aSuccessorThatMayNotWorkBlocksTheDrain() {
    member.getHostsBuilder(1).clearOpenflow();
    request(true);
    assertEquals(List.of("blocked"), stagesAfter(ENOUGH));
    assertVerdict("blocked", "gw2 would take over out, but is not connected");
    member.getHostsBuilder(1).setOpenflow("192.0.2.2:1");
    member.getHostsBuilder(0).addUnheardGateways("gw2");
    assertEquals(List.of(), stagesAfter(ENOUGH));
    assertVerdict("blocked", "but does not answer gw1");
    request(false);
    assertEquals(List.of(""), stagesAfter(ENOUGH));
    assertVerdict("", "");

    edit(row -> row.setForceDrain(true));
    request(true);
    assertEquals(DRAIN, stagesAfter(ENOUGH));
  }

  @Test
  void aLaggingHostKeepsNoGatewaySilentAndPreventsTheVerdict() {
    installs = false;
    request(true);
    assertEquals(List.of("preparing"), stagesAfter(DrainStep.PATIENCE));
    assertEquals(List.of("handing-over", "announcing"), stagesAfter(Duration.ofMinutes(5)));
    assertTrue(host().getDrainObstacles(0).startsWith("not all hosts have installed"));

    var session = member.addBgpSessionsBuilder().setPeer("tor").setState("Established");
    installs = true;
    install(store.snapshot().revision());
    assertEquals(List.of(), stagesAfter(ENOUGH));
    assertEquals(
        List.of("member m1 has not sent its routes to tor yet"), host().getDrainObstaclesList());
    session.setRevision(Long.MAX_VALUE);
    assertEquals(List.of("drained"), stagesAfter(ENOUGH));
  }

  @Test
  void theVerdictFollowsThePortsThatNeedTheHost() {
    var many = new ArrayList<Problem>();
    IntStream.range(0, Problems.PER_SOURCE)
        .forEach(i -> many.add(new Problem("Acl", "a" + i, "is bad " + i)));
    problems.replaceCommon("compiler", many);
    var vm = List.of(new Problem(Impact.NOTICE, Drain.PROBLEMS, "gw1", "has vm1"));
    problems.changeCommon("compiler", List.of(), vm);
    request(true);
    time.runFor(ENOUGH);
    assertVerdict("incomplete", "gw1 has vm1");
    problems.changeCommon("compiler", vm, List.of());
    time.runFor(ENOUGH);
    assertVerdict("drained", "");
    problems.changeCommon("compiler", List.of(), vm);
    time.runFor(ENOUGH);
    assertVerdict("incomplete", "gw1 has vm1");
  }

  @Test
  void aHostWithoutAConnectionMayStillBeAGateway() {
    member.getHostsBuilder(0).clearOpenflow();
    installs = false;
    progress.gone(HOST);
    request(true);
    time.runFor(ENOUGH);
    assertVerdict("incomplete", "gw1 is not connected");
  }

  @ParameterizedTest
  @CsvSource({
    "drained,announcing drained",
    "drained handing-over,handing-over announcing drained",
    "handing-over,preparing"
  })
  void aDrainOfTheLastReleaseEnds(String keys, String expected) {
    leader.close();
    edit(row -> row.putExternalIds("rack", "7"));
    List.of(keys.split(" ")).forEach(key -> edit(row -> row.putExternalIds(key, "true")));
    boolean moved = Drain.is(host());
    leader = start();
    assertEquals(expected, String.join(" ", stagesAfter(ENOUGH)).strip());
    assertVerdict(moved ? "drained" : "", "");
    assertEquals(moved, host().getDrain());
    assertEquals(Map.of("rack", "7"), host().getExternalIdsMap());
  }
}
