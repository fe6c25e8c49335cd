package io.heddle.it.compare;

import static org.junit.jupiter.api.Assertions.fail;

import io.heddle.model.Seeds;
import io.heddle.model.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * With the rows of each platform, all paths work, no row has a problem, and open connections
 * survive the platform's changes. {@link CompareIT} plays the same clouds on OVN.
 */
class PlatformsTest {
  @ParameterizedTest
  @Seeds(value = 8, quick = 2)
  void pathsWorkAndConnectionsSurvive(long seed) throws IOException {
    var verdict = PlatformPlay.underHeddle(seed);
    if (verdict.fault().isPresent()) {
      var folder = Files.createDirectories(SourceTree.path("it").resolve("target/platforms"));
      var file = Files.writeString(folder.resolve("cloud-" + seed + ".packets"), verdict.file());
      fail("seed %d: %s%nThe packets are in %s".formatted(seed, verdict.fault().get(), file));
    }
  }
}
