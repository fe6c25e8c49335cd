package io.heddle.openflow;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterators;
import io.heddle.compiler.FollowedNetwork;
import io.heddle.compiler.TestNetwork;
import io.heddle.framework.plan.Layer;
import io.heddle.model.Depth;
import io.heddle.model.Work;
import io.heddle.model.progress.Progress;
import io.heddle.openflow.update.FlowDump;
import io.heddle.openflow.update.Meters;
import io.heddle.openflow.update.Reconciler;
import io.heddle.openflow.update.ZoneUses;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A change costs nothing for other switches, and for its own switch no more than its flows. */
class SwitchLocalityTest {
  /** A switch with the plan of a host that has one switch of ten ports for each number. */
  private static final class Host {
    final Work work = new Work();
    final Reconciler reconciler = new Reconciler();
    final FollowedNetwork network;

    Host(int switches) {
      network = new FollowedNetwork(TestNetwork.of(switches, 10, 1));
      network.follow("hv0", change -> work.run(() -> reconciler.plan().take(change)));
      var first = reconciler.resync(new FlowDump(), new Meters(), ZoneUses.NONE);
      var any =
          reconciler.plan().layers().get(new Layer.Pipeline()).iterator().next().flows().get(0);
      reconciler.refuse(first, Map.of(any.cookie(), "a flow that the switch lacks for good"));
    }

    long addPort(int n) {
      network.commit(
          TestNetwork.port("new" + n, "s0", TestNetwork.address(50_000 + n)),
          TestNetwork.bind("new" + n, "hv0", 50_000 + n));
      work.run(
          () -> {
            var bundle = reconciler.next();
            assertTrue(Iterators.size(bundle.messages(true)) > 0);
            assertFalse(reconciler.refused().isEmpty());
          });
      return work.take();
    }
  }

  @Test
  void aBundleCostsWhatItChanges() {
    Work.assertLocal("a port", new Host(2)::addPort, new Host(Depth.choose(30, 100))::addPort);
  }

  /** Returns the work to follow a revision that changes one of several switches. */
  private static IntToLongFunction revisions(int switches) {
    var progress = new Progress();
    var all =
        IntStream.range(0, switches).mapToObj(n -> new UUID(1, n)).collect(Collectors.toSet());
    progress.divided(1, Set.of(), all, Set.of());
    all.forEach(chassis -> progress.planChanged(chassis, 1));
    progress.compiled(1);
    all.forEach(chassis -> progress.installed(chassis, 1));
    var work = new Work();
    return n -> {
      work.run(
          () -> {
            var installed = progress.whenInstalled(1 + n);
            progress.planChanged(new UUID(1, n), 1 + n);
            progress.compiled(1 + n);
            assertFalse(installed.isDone());
            progress.installed(new UUID(1, n), 1 + n);
            assertTrue(installed.isDone(), "it waits for other switches");
          });
      return work.take();
    };
  }

  @Test
  void aRevisionWaitsOnlyForTheSwitchesThatItChanges() {
    Work.assertLocal("a revision", revisions(20), revisions(1_000));
  }
}
