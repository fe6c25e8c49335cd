package io.heddle.it.compare;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Guards, traces and plans agree with the connections of real Linux machines, in random networks on
 * real switches. {@code make judge} runs more networks.
 */
class JudgeIT {
  private static final long[] KEPT = {
    2006, 4024, 4030, 4133, 212031, 330050, 330096, 340028, 341080
  };

  private static final int IN_CI = 2;

  private static final Path FILES = Path.of("target", "judge").toAbsolutePath();

  private static GuestLab lab;

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    lab = new GuestLab(data);
  }

  @AfterAll
  static void stop() throws Exception {
    lab.close();
  }

  @TestFactory
  Stream<DynamicTest> networks() {
    var kept = Depth.isComplete() ? KEPT : Arrays.copyOf(KEPT, IN_CI);
    return Rotation.seeds("JudgeIT", Depth.choose(0, 0, 24), kept)
        .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> judge(seed)));
  }

  private static void judge(long seed) throws Exception {
    var trial = GuestTrial.of(seed);
    var outcome = Hearing.of(lab, trial);
    var found = outcome.disagreements();
    System.out.printf("seed %d: %d disagreements, %s%n", seed, found.size(), outcome.counts());
    assertTrue(outcome.counts().get("connections") > 0, "no connection works");
    if (!found.isEmpty()) {
      var lines = new ArrayList<>(found);
      lines.add("\n# The network");
      lines.addAll(trial.rows());
      lines.add("\n# The change");
      lines.addAll(trial.change());
      var file =
          Files.write(Files.createDirectories(FILES).resolve("seed-" + seed + ".txt"), lines);
      fail(
          "make judge SEED=%d NETWORKS=1 has %d disagreements; see %s. The first:%n%s"
              .formatted(seed, found.size(), file, found.get(0)));
    }
  }
}
