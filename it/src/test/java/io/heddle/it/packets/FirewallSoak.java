package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.firewall.FirewallTrial;
import io.heddle.firewall.FirewallTrial.Tally;
import io.heddle.firewall.PlacesTrial;
import io.heddle.model.MemoryStore;
import io.heddle.model.Rotation;
import io.heddle.openflow.wire.ListenException;
import io.heddle.packets.TestScene;
import java.io.IOException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Many random access rules treat packets as a simple model predicts, wherever the ports are. */
class FirewallSoak {
  private static final int PACKETS = 100_000;
  private static final int PACKETS_ON_SWITCHES = 5_000;
  private static final int PACKETS_PER_NETWORK = 200;
  private static final int SCATTERED_NETWORKS = 1_000;

  private static final long FIRST_SEED = Rotation.seed("FirewallSoak");

  @Test
  void packetsPassAsInTheModel() {
    var tally = Tally.NOTHING;
    for (long seed = FIRST_SEED; tally.packets() < PACKETS; seed++) {
      tally =
          tally.plus(
              FirewallTrial.run(
                  seed, PACKETS_PER_NETWORK, new MemoryStore(), TestScene.Witness.NOBODY));
    }
    assertTrue(tally.continued() > PACKETS / 10, "few answers passed: " + tally);
  }

  @Test
  void verdictsDoNotDependOnPlaces() {
    var tally =
        LongStream.range(FIRST_SEED, FIRST_SEED + SCATTERED_NETWORKS)
            .mapToObj(PlacesTrial::run)
            .reduce(Tally.NOTHING, Tally::plus);
    assertTrue(tally.continued() > tally.packets() / 10, "few answers passed: " + tally);
  }

  @Test
  void switchesAgreeWithTheTracer() throws IOException, ListenException {
    var tally = FirewallIT.play(FIRST_SEED, PACKETS_ON_SWITCHES, PACKETS_PER_NETWORK);
    assertTrue(tally.continued() > tally.packets() / 10, "few answers passed: " + tally);
  }
}
