package io.heddle.it.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.common.io.Resources;
import io.heddle.it.oracle.Oracle;
import io.heddle.it.packets.SwitchPool;
import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Random networks behave as in OVN, whatever the order of their rows. {@code make compare} runs
 * more networks.
 */
class CompareIT {
  /** A network whose differences all have reasons. */
  private static final long KEPT = 1035;

  /** Neutron with distributed floating IPs, and few routers. */
  private static final long KEPT_CLOUD = 12;

  /** Shrinking takes minutes for each difference. */
  private static final boolean SHRINKS = Boolean.getBoolean("compare.shrinks");

  private static final Path FILES = Path.of("target", "compare").toAbsolutePath();

  private static SwitchPool switches;

  @BeforeAll
  static void start() throws IOException {
    switches = Oracle.switches();
  }

  @AfterAll
  static void stop() throws IOException {
    switches.close();
  }

  @TestFactory
  Stream<DynamicTest> networks() {
    return Rotation.seeds("CompareIT", 0, KEPT)
        .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> compare(seed)));
  }

  /** CI takes a cloud of Neutron, and {@code make compare} one for each of its seeds. */
  @TestFactory
  Stream<DynamicTest> platforms() {
    return Rotation.seeds("CompareIT#platforms", Depth.choose(0, 0, 8), KEPT_CLOUD)
        .mapToObj(seed -> DynamicTest.dynamicTest("cloud " + seed, () -> comparePlatform(seed)));
  }

  private static void comparePlatform(long seed) throws Exception {
    assertEquals(Optional.empty(), PlatformPlay.underOvn(seed, switches), "under OVN");
    assertEquals(Optional.empty(), PlatformPlay.underHeddle(seed).fault(), "under Heddle");
  }

  @Test
  void eachKnownDifferenceHasAReason() throws IOException {
    var file = Resources.getResource("compare/differences.txt");
    var lines = Resources.readLines(file, StandardCharsets.UTF_8);
    for (var known : KnownDifferences.values()) {
      int at = lines.indexOf(known.name());
      assertTrue(at > 0 && lines.get(at - 1).startsWith("# ovn: "), known.name());
    }
  }

  private static void compare(long seed) throws Exception {
    var trial = Trial.of(seed);
    var result = Comparison.of(trial, switches);
    assertEquals(List.of(), result.refused());
    var unknown =
        result.differences().stream()
            .filter(one -> KnownDifferences.reason(one).isEmpty())
            .toList();
    if (unknown.isEmpty()) {
      return;
    }
    var first = unknown.get(0);
    var where = "make compare SEED=" + seed + " NETWORKS=1 shrinks it to a packet file";
    if (SHRINKS) {
      var file = Files.createDirectories(FILES).resolve("seed-" + seed + ".packets");
      where = "see " + Files.writeString(file, Shrinking.of(trial, first, switches));
    }
    fail(
        "seed %d has %d differences; %s. The first, with %s:%n%s"
            .formatted(seed, unknown.size(), where, first.conversation().traits(), first));
  }
}
