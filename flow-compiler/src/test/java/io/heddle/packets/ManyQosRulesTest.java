package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.Network;
import io.heddle.model.Depth;
import io.heddle.model.MemoryStore;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.packets.TestScene.Witness;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Hundreds of Qos rules with the same priority, which can match the same packets. */
class ManyQosRulesTest {
  private static final int RULES = Depth.choose(120, 300);

  /** More than a new rule needs, but fewer than there are rules. */
  private static final int QUERIES = 100;

  private static final String RULE = "row Qos switches=s1 direction=from-lport priority=7 ";

  /** Counts the queries of the last change. */
  private static final class Queries implements Witness {
    private long last;

    @Override
    public void changing(Network network, Snapshot after, List<Change> changes) {
      long before = network.queriesRun();
      network.update(after, changes);
      last = network.queriesRun() - before;
    }
  }

  private final Queries queries = new Queries();
  private final TestScene scene = new TestScene(new MemoryStore(), queries);

  private void network() {
    scene.perform("host hv1 geneve 192.0.2.1");
    scene.perform("switch s1");
    scene.perform("port a on s1 at hv1 addresses \"0a:0a 10.0.0.1 fd00::1\"");
  }

  @Test
  void aNewRuleIsNotComparedWithAllOthers() {
    network();
    for (int i = 0; i < RULES; i++) {
      scene.perform(RULE + "match=ip4.src==10.1.%d.%d action.dscp=1".formatted(i / 100, i % 100));
    }
    assertTrue(queries.last < QUERIES, "a new rule runs " + queries.last + " queries");
    assertEquals(List.of(), scene.perform("problems"));
    scene.perform(RULE + "match=ip4.src==10.1.0.7 action.dscp=2");
    int last = RULES - 1;
    scene.perform(
        RULE + "match=ip4.src==10.1.%d.%d action.dscp=2".formatted(last / 100, last % 100));
    assertEquals(
        2, scene.perform("problems").size(), "equal matches are found among any number of rules");
  }

  @Test
  void rulesAboutPortsComeBeforeThoseAboutAll() {
    network();
    for (int i = 0; i < RULES; i++) {
      scene.perform("port p%d on s1".formatted(i));
      scene.perform(RULE + "match=inport==\"p%d\" action.dscp=1".formatted(i));
    }
    assertTrue(queries.last < QUERIES, "a new rule runs " + queries.last + " queries");
    scene.perform(RULE + "match=ip4 action.dscp=2");
    var problems = scene.perform("problems");
    assertEquals(1, problems.size(), problems::toString);
    assertTrue(problems.get(0).startsWith("Qos s1 from-lport 7 ip4: "), problems::toString);
  }
}
