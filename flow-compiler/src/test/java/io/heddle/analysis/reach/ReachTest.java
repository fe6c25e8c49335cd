package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Seeds;
import io.heddle.model.Thorough;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** The flows of random networks treat packets as a simple model predicts. */
class ReachTest {
  private static final int NETWORKS = 50;
  private static final int PACKETS = 40;

  @ParameterizedTest
  @Seeds(value = 8, quick = 8)
  void packetsArriveAsInTheModel(long seed) {
    ReachTrial.run(seed, PACKETS);
  }

  /** Shares vary between networks, so this test has fixed seeds. */
  @Test
  @Thorough
  void manyPacketsAreDeliveredAndRouted() {
    var tally = ReachTrial.Tally.NOTHING;
    for (long seed = 0; seed < NETWORKS; seed++) {
      tally = tally.plus(ReachTrial.run(seed, PACKETS));
    }
    var all = tally;
    assertTrue(tally.delivered() > tally.packets() / 5, () -> "few packets came out: " + all);
    assertTrue(tally.routed() > tally.packets() / 20, () -> "few packets were routed: " + all);
    assertTrue(tally.handed() > tally.packets() / 10, () -> "few packets were handed over: " + all);
  }
}
