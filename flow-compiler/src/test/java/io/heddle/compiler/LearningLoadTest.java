package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.feature.Features;
import io.heddle.model.MemoryStore;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.LearnedNextHops;
import io.heddle.v1.LearnedRoute;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The compiler, in virtual time, while the leader writes learned routes as fast as it may. */
class LearningLoadTest {
  private static final UUID HOPS = new UUID(9, 9);

  /** Longer than a task waits for its thread, and much shorter than the collecting of changes. */
  private static final Duration AT_ONCE = Duration.ofMillis(10);

  private final VirtualTime time = new VirtualTime(1);
  private final MemoryStore store = new MemoryStore();
  private final Progress progress = new Progress();

  @Test
  void otherChangesAreCompiledWithoutAPause() {
    commit(Tenants.cloud(1));
    commit(Tenants.tenant(0, false, "hv0"));
    var hops = LearnedNextHops.newBuilder().setLogicalRouter("r0").putPorts("100.64.0.1", "rx0");
    commit(List.of(Edit.put(HOPS, hops.build())));
    try (var unused =
        new CompileLoop(
            store, Features.ALL, progress, new Problems(), new Announcements(), time.process())) {
      for (int batch = 0; batch < 20; batch++) {
        time.runFor(BgpLimits.WRITE_PAUSE);
        commit(routes(batch));
        commit(List.of(TestNetwork.port("new" + batch, "s0")));
        long revision = store.snapshot().revision();
        assertTrue(time.runUntil(() -> progress.compiled() == revision, AT_ONCE), "port " + batch);
      }
    }
  }

  private static List<Operation> routes(int batch) {
    var route = LearnedRoute.newBuilder().setLogicalRouter("r0").setNexthops(HOPS.toString());
    return IntStream.range(0, BgpLimits.ROUTES_AT_ONCE)
        .mapToObj(n -> Edit.put(route.setIpPrefix("198.18." + batch + "." + n + "/32").build()))
        .toList();
  }

  private void commit(List<Operation> rows) {
    var outcome = store.commit(Edit.observation(rows)).join();
    assertInstanceOf(Outcome.Committed.class, outcome, outcome::toString);
  }
}
