package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.oracle.PlayedFiles;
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
 * -Dpackets.files} names. {@link PacketsSoak} runs all.
 */
@Tag("random")
class PacketsIT {
  /** One of so many files is run. They are sorted by name, so each topic gets its share. */
  private static final int SAMPLE = 8;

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
    return PacketFiles.tests(
        playsAll() ? all : PlayedFiles.ON_OVN.due("PacketsIT", all, SAMPLE),
        script -> assertEquals(script.text(), player.play(script).text()));
  }

  boolean playsAll() {
    return PacketFiles.areChosen();
  }
}
