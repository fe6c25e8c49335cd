package io.heddle.it.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.heddle.model.MemoryStore;
import io.heddle.model.Seeds;
import io.heddle.model.SourceTree;
import io.heddle.model.Thorough;
import io.heddle.packets.Script;
import io.heddle.packets.TestScene;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No row and no packet of one tenant harms another. {@link Neighbourhood} is the judge. */
class BystanderTest {
  @ParameterizedTest
  @Seeds(10)
  void bystandersNoticeNothing(long seed) throws IOException {
    var story = Neighbourhood.of(seed, /* lowerable= */ true);
    if (story.judge().fault().isPresent()) {
      var verdict = story.shrunk().judge();
      var folder = Files.createDirectories(SourceTree.path("it").resolve("target/bystander"));
      var file =
          Files.writeString(folder.resolve("bystander-" + seed + ".packets"), verdict.file());
      fail(
          "seed %d: %s%nThe packets are in %s"
              .formatted(seed, verdict.fault().orElseThrow(), file));
    }
  }

  /** Each of these seeds fails without the repair of a fault in release 0.4.0. */
  @ParameterizedTest(name = "{1}")
  @Thorough
  @CsvSource({
    "1, a refused VIP is announced",
    "2, the refused address of a new router is announced; a disabled twin keeps an address",
    "3, routers believe a request that the host answers",
    "4, an invalid NAT row is announced",
    "5, routers believe a reply to another VM",
    "6, hosts follow a claim to a floating IP",
    "8, routers believe frames that an ACL drops",
    "12, a back end of another tenant stalls untracked pods"
  })
  void keptSeeds(long seed, String fault) {
    var story = Neighbourhood.of(seed, /* lowerable= */ true);
    assertEquals(Optional.empty(), story.judge().fault(), fault);
  }

  @Test
  @Thorough
  void thePacketFileOfAStoryNeedsNoController(@TempDir Path folder) throws IOException {
    var text = Neighbourhood.of(1, /* lowerable= */ false).judge().file();
    var script = Script.read(Files.writeString(folder.resolve("story.packets"), text));
    var scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
    assertEquals(text, script.play(scene).text());
  }
}
