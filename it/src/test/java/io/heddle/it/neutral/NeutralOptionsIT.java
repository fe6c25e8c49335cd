package io.heddle.it.neutral;

import io.heddle.it.packets.PacketPlayer;
import io.heddle.model.Seeds;
import io.heddle.packets.Script;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;

/** Neutral options change no packet's fate on the userspace datapath. */
class NeutralOptionsIT {
  private static PacketPlayer player;

  @BeforeAll
  static void start() throws IOException {
    player = PacketPlayer.inUserspace();
  }

  @AfterAll
  static void stop() throws IOException {
    player.close();
  }

  @ParameterizedTest
  @Seeds(1)
  void randomNetworks(long seed) throws IOException {
    RealSwitches.playNetwork(seed, player);
  }

  @ParameterizedTest
  @Seeds(2)
  void packetFiles(long seed) throws IOException {
    RealSwitches.playFile(seed, Script.all(Script.FOLDER), player);
  }
}
