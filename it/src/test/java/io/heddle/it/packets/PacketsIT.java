package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.oracle.PlayedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the data files of the packet tests on real Open vSwitch. A test fails if a switch behaves
 * differently from the tracer, and so from the file.
 *
 * <p>It runs the new and the changed files and a sample of the others, or those that {@code
 * -Dpackets.files} names. {@link PacketsSoak} runs all.
 */
class PacketsIT {
  private static final int USUAL_HOSTS = 4;

  /** One of so many files is run. They are sorted by name, so each topic gets its share. */
  private static final int SAMPLE = 8;

  private static SwitchPool pool;

  @BeforeAll
  static void start() throws IOException {
    pool = new SwitchPool(USUAL_HOSTS);
  }

  @AfterAll
  static void stop() throws IOException {
    pool.close();
  }

  @TestFactory
  Stream<DynamicTest> files() throws IOException {
    return PacketFiles.tests(
        chosen(PacketFiles.named("")),
        script ->
            assertEquals(
                script.text(),
                RealHosts.play(script, pool, DummySwitch::requireRestorable).text()));
  }

  List<Path> chosen(List<Path> files) throws IOException {
    if (System.getProperty("packets.files") != null) {
      return files;
    }
    return PlayedFiles.ON_OVN.due("PacketsIT", files, SAMPLE);
  }
}
