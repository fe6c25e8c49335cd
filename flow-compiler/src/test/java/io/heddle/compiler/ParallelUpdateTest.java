package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.feature.Features;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Workers;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The first update gives the same network on any number of threads. */
class ParallelUpdateTest {
  private static final int TENANTS = 80;

  private final Workers workers = Workers.of(Scheduler.system(), "worker", 4);
  private final TestNetwork world = new TestNetwork();
  private final Snapshot cloud = cloud();

  private Snapshot cloud() {
    var rows = new ArrayList<>(Tenants.cloud(4));
    for (int t = 0; t < TENANTS; t++) {
      rows.addAll(Tenants.tenant(t, false, "hv" + t % 4, "hv" + (t + 1) % 4));
    }
    var unused = world.commitOnly(Edit.observation(rows));
    return world.snapshot();
  }

  @AfterEach
  void close() {
    workers.close();
  }

  @Test
  void flowsAndLaterUpdatesAreThoseOfOneThread() {
    var alone = Network.of(Features.ALL, cloud);
    var shared = new Network(Features.ALL);
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    shared.observe(_ -> threads.add(Thread.currentThread()));
    shared.update(cloud, Network.all(cloud), workers);
    assertTrue(threads.size() > 1, threads::toString);
    assertAlike(alone, shared);

    // A read that no thread had recorded would leave a flow of these rows behind.
    var before = alone.units();
    var deletions = new ArrayList<>(List.of(TestNetwork.logicalSwitch("new")));
    for (int t = 0; t < TENANTS; t++) {
      deletions.add(Edit.delete(LogicalSwitchPort.class, "p" + t + "-" + t % 2));
    }
    var changes = world.commitOnly(Edit.observation(deletions));
    alone.update(world.snapshot(), changes);
    shared.update(world.snapshot(), changes);
    assertNotEquals(before, alone.units());
    assertAlike(alone, shared);
  }

  @Test
  void aFullHeapOnAnyThreadStopsAll() {
    var caller = Thread.currentThread();
    var network =
        new Network(
            Features.ALL, new HeapGuard("m1", () -> !Thread.currentThread().equals(caller)));
    assertThrows(HeapGuard.Full.class, () -> network.update(cloud, Network.all(cloud), workers));
  }

  private static void assertAlike(Network expected, Network actual) {
    assertEquals(expected.hashes(), actual.hashes());
    assertEquals(Set.copyOf(expected.problems()), Set.copyOf(actual.problems()));
    assertEquals(expected.queriesRun(), actual.queriesRun());
    assertEquals(expected.cells(), actual.cells());
  }
}
