package io.heddle.it.neutral;

import io.heddle.it.compare.OpenConnections.Shape;
import io.heddle.it.packets.PacketPlayer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Plays combinations of neutral options on real switches. The tracer first checks the fates, and
 * the switches must then agree with the tracer. It cannot predict their hashes, so no result may
 * depend on them.
 */
final class RealSwitches {
  private static final Shape SHAPE = new Shape(4, 3, /* choices= */ false, /* userspace= */ true);
  private static final int SWITCHES = 4;

  private RealSwitches() {}

  static void playNetwork(long seed, PacketPlayer player) throws IOException {
    play(Baseline.ofNetwork(seed, SHAPE), seed, EnumSet.allOf(NeutralOption.class), player);
  }

  static void playFile(long seed, List<Path> files, PacketPlayer player) throws IOException {
    var file = files.get(Math.floorMod(seed, files.size()));
    var options = EnumSet.complementOf(EnumSet.of(NeutralOption.DATAPATH_HASH));
    play(Baseline.ofFile(file), seed, options, player);
  }

  private static void play(
      Baseline baseline, long seed, Set<NeutralOption> options, PacketPlayer player)
      throws IOException {
    var play = NeutralPlay.of(baseline, seed, SWITCHES, options);
    try {
      player.play(play.script());
    } catch (Exception | AssertionError e) {
      throw new AssertionError(play.save(seed) + ": " + e, e);
    }
  }
}
