package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the data files of the packet tests on real Open vSwitch. A test fails if a switch behaves
 * differently from the tracer, and so from the file.
 */
class PacketsIT {
  private static final int USUAL_HOSTS = 4;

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
        PacketFiles.named(""),
        script ->
            assertEquals(
                script.text(),
                RealHosts.play(script, pool, DummySwitch::requireRestorable).text()));
  }
}
