package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.reach.ReachTrial;
import io.heddle.model.Rotation;
import org.junit.jupiter.api.Test;

/** Many random networks handle packets as a simple model predicts. */
class ReachSoak {
  private static final int PACKETS = 100_000;
  private static final int PACKETS_PER_NETWORK = 40;
  private static final long FIRST_SEED = Rotation.seed("ReachSoak");

  @Test
  void packetsFareAsTheModelSays() {
    var tally = ReachTrial.Tally.NOTHING;
    for (long seed = FIRST_SEED; tally.packets() < PACKETS; seed++) {
      tally = tally.plus(ReachTrial.run(seed, PACKETS_PER_NETWORK));
    }
    assertTrue(tally.routed() > PACKETS / 20, "few packets were routed: " + tally);
  }
}
