package io.heddle.framework.punt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.TestNetwork;
import io.heddle.framework.punt.TunnelTrials.First;
import io.heddle.model.MemoryStore;
import io.heddle.model.store.Edit;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Which probes a port waits for. */
class TunnelTrialsTest {
  private static final UUID HOST = new UUID(0, 1);

  private final MemoryStore store = new MemoryStore();
  private final TunnelTrials trials = new TunnelTrials(store);

  private long join(String name, int key) {
    store.commit(Edit.observation(TestNetwork.chassis(name, key, "geneve"))).join();
    return store.snapshot().revision();
  }

  @Test
  void aLaterPortWaitsForTheTunnelToAHostThatHasJoined() {
    long before = join("hv1", 1);
    trials.first(HOST, before).complete(null);
    long after = join("gw1", 2);

    var later = trials.first(HOST, after);

    assertFalse(later.isDone());
    assertEquals(Set.of(new First(HOST, before)), trials.open().keySet());
    later.complete(null);
    assertTrue(trials.first(HOST, after + 1).isDone());
  }

  @Test
  void hostsThatKeepJoiningDelayNoEarlierPort() {
    long port = join("hv1", 1);
    trials.first(HOST, port).complete(null);
    join("hv2", 2);

    assertTrue(trials.first(HOST, port).isDone());
  }
}
