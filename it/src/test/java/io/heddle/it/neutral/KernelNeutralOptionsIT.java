package io.heddle.it.neutral;

import io.heddle.it.packets.PacketPlayer;
import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import io.heddle.packets.Script;
import java.io.IOException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Neutral options change no packet's fate on the datapath of a real Linux kernel. */
@Tag("long")
class KernelNeutralOptionsIT {
  private static PacketPlayer player;

  @BeforeAll
  static void start() throws IOException {
    player = PacketPlayer.onKernel();
  }

  @AfterAll
  static void stop() throws IOException {
    player.close();
  }

  static LongStream seeds() {
    return Rotation.seeds("KernelNeutralOptionsIT", Depth.choose(2, 2, 20));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void randomNetworks(long seed) throws IOException {
    RealSwitches.playNetwork(seed, player);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void packetFiles(long seed) throws IOException {
    RealSwitches.playFile(seed, Script.all(Script.FOLDER), player);
  }
}
