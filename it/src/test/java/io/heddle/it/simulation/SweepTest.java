package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SweepTest {
  @Test
  void eachSeedRunsOnceAlthoughOneFails(@TempDir Path stories) throws IOException {
    var lines = new ConcurrentLinkedQueue<String>();
    var story = stories.resolve("7.txt");

    assertEquals(Set.of(7L), new Sweep(SweepTest::simulate, stories, lines::add).run(7, 3, 2));

    assertEquals(
        List.of(
            "FAILED seed 7: no DHCP (" + story + ")",
            "passed seed 8: 8 tasks, fingerprint 00000000000000ff",
            "passed seed 9: 9 tasks, fingerprint 00000000000000ff"),
        lines.stream().sorted().toList());
    assertTrue(Files.readString(story).contains("== KILL m1"));
  }

  private static Simulation.Trace simulate(long seed) {
    if (seed == 7) {
      throw new AssertionError("seed 7: no DHCP\n1.000  == KILL m1");
    }
    return new Simulation.Trace(seed, 255, List.of());
  }
}
