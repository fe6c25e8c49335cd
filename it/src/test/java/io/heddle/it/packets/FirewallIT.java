package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.firewall.FirewallTrial;
import io.heddle.firewall.FirewallTrial.Tally;
import io.heddle.model.Rotation;
import io.heddle.openflow.wire.ListenException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * Open vSwitch treats the packets of connections as the tracer and a simple model predict, while
 * random access rules change.
 */
class FirewallIT {
  private static final int NETWORKS = 3;
  private static final int PACKETS = 60;

  /** Plays networks with consecutive seeds on the same switches until enough packets were sent. */
  static Tally play(long firstSeed, int packets, int packetsPerNetwork)
      throws IOException, ListenException {
    var tally = Tally.NOTHING;
    try (var pool = new SwitchPool(FirewallTrial.HOSTS.size())) {
      for (long seed = firstSeed; tally.packets() < packets; seed++) {
        try (var hosts = new RealHosts(pool)) {
          tally = tally.plus(FirewallTrial.run(seed, packetsPerNetwork, hosts.store(), hosts));
        }
      }
    }
    return tally;
  }

  @Test
  void switchesAgreeWithTheTracer() throws IOException, ListenException {
    var tally = play(Rotation.seed("FirewallIT"), NETWORKS * PACKETS, PACKETS);
    assertTrue(tally.continued() > tally.packets() / 10, "few answers passed: " + tally);
  }
}
