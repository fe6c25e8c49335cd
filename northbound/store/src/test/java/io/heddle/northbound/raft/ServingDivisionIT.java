package io.heddle.northbound.raft;

import static io.heddle.model.Eventually.becomes;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.model.cluster.Ownership;
import io.heddle.model.progress.ConnectedHosts.Protocol;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Edit;
import io.heddle.northbound.division.ChassisDivider;
import io.heddle.northbound.division.ChassisDivider.Pace;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import io.heddle.v1.Division;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member gets a host only when it can serve it. */
@Timeout(120)
class ServingDivisionIT {
  private static final Pace AT_ONCE =
      new Pace(Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO);
  private static final Map<String, Integer> TWO = Map.of("m1", 100, "m2", 100);
  private static final Map<String, Integer> ALL = Map.of("m1", 100, "m2", 100, "m3", 100);

  @TempDir Path data;
  private TestCluster members;
  private String name;
  private final List<ChassisDivider> dividers = new ArrayList<>();

  @AfterEach
  void closeAll() {
    dividers.forEach(ChassisDivider::close);
    members.close();
  }

  @Test
  void aLiveMemberWaitsForItsListenersItsCompilerAndItsHosts() throws Exception {
    members = new TestCluster(data);
    members.open("m1", "m2", "m3");
    // This host belongs to m3 by the hash.
    var first = Ownership.divided("m3", 0, ALL);
    name =
        IntStream.range(0, 1_000)
            .mapToObj(i -> "hv" + i)
            .filter(first::owns)
            .findFirst()
            .orElseThrow();
    var chassis = UUID.randomUUID();
    members
        .store("m1")
        .commit(
            Edit.observation(
                Edit.put(Ownership.ROW, Division.newBuilder().putAllShares(TWO).build()),
                Edit.put(chassis, Chassis.newBuilder().setName(name).build())))
        .join();
    for (var member : TWO.keySet()) {
      var progress = start(member);
      progress.compiled(Long.MAX_VALUE);
      listen(progress, Set.of(chassis));
    }
    var starting = start("m3");
    becomes(TWO, this::shares);
    assertStays();

    Set<UUID> connected = ConcurrentHashMap.newKeySet();
    connected.add(chassis);
    listen(starting, connected);
    assertStays();

    connected.clear();
    starting.compiled(Long.MAX_VALUE);
    assertStays();

    connected.add(chassis);
    becomes(true, this::hasMoved);

    starting.hosts().closed(Protocol.OPENFLOW);
    becomes(TWO, this::shares);
  }

  private Progress start(String member) {
    var store = members.store(member);
    store.fresh().join();
    var progress = new Progress();
    dividers.add(
        new ChassisDivider(
            store, store.membership(), progress, store.messenger(), AT_ONCE, Scheduler.system()));
    return progress;
  }

  private static void listen(Progress progress, Set<UUID> connected) {
    for (var protocol : Protocol.values()) {
      progress.hosts().listening(protocol, connected);
    }
  }

  /** Outlasts several reports. */
  private void assertStays() throws InterruptedException {
    Thread.sleep(2_000);
    assertFalse(hasMoved());
  }

  private boolean hasMoved() {
    return Ownership.of(members.store("m1").snapshot(), "m3", false).owns(name);
  }

  private Map<String, Integer> shares() {
    return members
        .store("m1")
        .snapshot()
        .get(Division.class, Ownership.ROW)
        .orElseThrow()
        .getSharesMap();
  }
}
