package io.heddle.gateway;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.Seeds;
import io.heddle.model.Thorough;
import io.heddle.packets.TestScene;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Gateways pass packets on and translate their addresses as a simple model predicts. */
class GatewayTest {
  private static final int NETWORKS = 5;
  private static final int PACKETS = 60;

  @ParameterizedTest
  @Seeds(4)
  void packetsArriveAsInTheModel(long seed) {
    GatewayTrial.run(seed, PACKETS, new MemoryStore(), TestScene.Witness.NOBODY);
  }

  /** Shares vary between networks, so this test has fixed seeds. */
  @Test
  @Thorough
  void manyPacketsAndRepliesArrive() {
    var tally = GatewayTrial.Tally.NOTHING;
    for (long seed = 0; seed < NETWORKS; seed++) {
      tally =
          tally.plus(GatewayTrial.run(seed, PACKETS, new MemoryStore(), TestScene.Witness.NOBODY));
    }
    var all = tally;
    assertTrue(tally.delivered() > tally.packets() / 2, () -> "few packets arrived: " + all);
    assertTrue(tally.continued() > tally.packets() / 4, () -> "few replies arrived: " + all);
  }
}
