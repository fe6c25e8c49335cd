package io.heddle.firewall;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.Seeds;
import io.heddle.model.Thorough;
import io.heddle.packets.TestScene;
import io.heddle.runtime.Threshold;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Random access rules treat packets as a simple model predicts. */
class FirewallTest {
  private static final int NETWORKS = 4;
  private static final int PACKETS = 100;

  @ParameterizedTest
  @Seeds(value = 4, kept = 953665952)
  void packetsPassAsInTheModel(long seed) {
    FirewallTrial.run(seed, PACKETS, new MemoryStore(), TestScene.Witness.NOBODY);
  }

  /** All port groups then share the flows of their address sets. */
  @ParameterizedTest
  @Seeds(4)
  void soDoTheyInLargePortGroups(long seed) {
    Threshold.lower(Set.of(Threshold.FEW_SCOPES));
    try {
      packetsPassAsInTheModel(seed);
    } finally {
      Threshold.lower(Set.of());
    }
  }

  /** All rules with an address set then share its conjunction. */
  @ParameterizedTest
  @Seeds(4)
  void soDoTheyIfManyGroupsNameLargeSets(long seed) {
    Threshold.lower(Set.of(Threshold.SMALL_ADDRESS_SET, Threshold.SCOPES_OF_SET));
    try {
      packetsPassAsInTheModel(seed);
    } finally {
      Threshold.lower(Set.of());
    }
  }

  /** Three of the four groups then have flags. */
  @ParameterizedTest
  @Seeds(8)
  void soDoTheyInTheGroupsOfPods(long seed) {
    var groups = List.of("vms", "k8s_pods", "k8s_isolated_ingress", "k8s_isolated_egress");
    FirewallTrial.run(seed, PACKETS, groups, new MemoryStore(), TestScene.Witness.NOBODY);
  }

  /** Shares vary between networks, so this test has fixed seeds. */
  @Test
  @Thorough
  void manyPacketsPassAndManyAreDropped() {
    var tally = FirewallTrial.Tally.NOTHING;
    for (long seed = 0; seed < NETWORKS; seed++) {
      tally =
          tally.plus(FirewallTrial.run(seed, PACKETS, new MemoryStore(), TestScene.Witness.NOBODY));
    }
    var all = tally;
    assertTrue(tally.delivered() > tally.packets() / 4, () -> "few packets passed: " + all);
    assertTrue(tally.delivered() < tally.packets() * 3 / 4, () -> "few were dropped: " + all);
    assertTrue(tally.continued() > tally.packets() / 10, () -> "few answers passed: " + all);
  }
}
