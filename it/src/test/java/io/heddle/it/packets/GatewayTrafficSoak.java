package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.gateway.GatewayTrial;
import io.heddle.gateway.GatewayTrial.Tally;
import io.heddle.model.MemoryStore;
import io.heddle.model.Rotation;
import io.heddle.openflow.wire.ListenException;
import io.heddle.packets.TestScene;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Many random gateways and address translations treat packets as a simple model predicts. */
class GatewayTrafficSoak {
  private static final int PACKETS = 100_000;
  private static final int PACKETS_ON_SWITCHES = 5_000;
  private static final int PACKETS_PER_NETWORK = 200;

  private static final long FIRST_SEED = Rotation.seed("GatewayTrafficSoak");

  @Test
  void packetsArriveAsInTheModel() {
    var tally = Tally.NOTHING;
    for (long seed = FIRST_SEED; tally.packets() < PACKETS; seed++) {
      tally =
          tally.plus(
              GatewayTrial.run(
                  seed, PACKETS_PER_NETWORK, new MemoryStore(), TestScene.Witness.NOBODY));
    }
    assertTrue(tally.continued() > PACKETS / 4, "few replies arrived: " + tally);
  }

  @Test
  void switchesAgreeWithTheTracer() throws IOException, ListenException {
    var tally = GatewayTrafficIT.play(FIRST_SEED, PACKETS_ON_SWITCHES, PACKETS_PER_NETWORK);
    assertTrue(tally.continued() > tally.packets() / 4, "few replies arrived: " + tally);
  }
}
