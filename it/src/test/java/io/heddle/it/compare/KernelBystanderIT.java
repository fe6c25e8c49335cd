package io.heddle.it.compare;

import io.heddle.it.packets.PacketPlayer;
import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import io.heddle.openflow.wire.ListenException;
import java.io.IOException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays the stories of {@link BystanderTest} on the datapath of a real Linux kernel. */
@Tag("long")
class KernelBystanderIT {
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
    return Rotation.seeds("KernelBystanderIT", Depth.choose(2, 2, 20));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void bystandersNoticeNothing(long seed) throws ListenException {
    Neighbourhood.play(seed, player);
  }
}
