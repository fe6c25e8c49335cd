package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.oracle.PlayedFiles;
import io.heddle.model.Rotation;
import io.heddle.openflow.wire.ListenException;
import io.heddle.packets.Installation;
import io.heddle.packets.Script;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the data files of the packet tests on real Open vSwitch. A test fails if a switch behaves
 * differently from the tracer, and so from the file.
 *
 * <p>It runs the new and the changed files and a sample of the others, or those that {@code
 * -Dpackets.files} names. It also runs a sample in old formats. {@link PacketsSoak} runs all in
 * both.
 */
@Tag("random")
class PacketsIT {
  /** One of so many files is run. They are sorted by name, so each topic gets its share. */
  private static final int SAMPLE = 8;

  /** The same for the old formats of the files. */
  private static final int OLD_SAMPLE = 24;

  private static PacketPlayer player;

  @BeforeAll
  static void start() throws IOException {
    player = PacketPlayer.inUserspace();
  }

  @AfterAll
  static void stop() throws IOException {
    player.close();
  }

  @TestFactory
  Stream<DynamicTest> files() throws IOException {
    var all = PacketFiles.named("");
    if (playsAll()) {
      return PacketFiles.inBothFormats(all, all, PacketsIT::play);
    }
    return PacketFiles.inBothFormats(
        PlayedFiles.ON_OVN.due("PacketsIT", all, SAMPLE),
        Rotation.share("PacketsIT old_format", all, OLD_SAMPLE),
        PacketsIT::play);
  }

  boolean playsAll() {
    return PacketFiles.areChosen();
  }

  /** PacketsTest checks the tracer's results in old formats. */
  private static void play(Script script, Installation installation) throws ListenException {
    var played = player.play(script, installation);
    if (installation.equals(Installation.NEW)) {
      assertEquals(script.text(), played.text());
    }
  }
}
