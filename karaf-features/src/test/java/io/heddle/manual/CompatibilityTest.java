package io.heddle.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * The protos, commands, settings and metrics of the last release still exist. {@code make
 * release-baseline} records those of a new release.
 */
class CompatibilityTest {
  private static final Path RELEASED =
      SourceTree.path("karaf-features/src/test/resources/released-interface.txt");

  @Test
  void nothingOfTheLastReleaseIsBroken() throws Exception {
    var present = PublicInterface.read();
    assertEquals(
        List.of(),
        PublicInterface.breaks(Set.copyOf(Files.readAllLines(RELEASED)), present),
        "these changes break users of the last release; keep the old form beside the new one");
    if (Boolean.getBoolean("release.record")) {
      Files.write(RELEASED, present);
    }
  }

  @Test
  void onlyLossesAndNewDemandsBreakUsers() {
    var released = Set.of("field a 1", "command get", "command get requires --kind");
    var present =
        Set.of(
            "field a 2",
            "command get",
            "command get requires --name",
            "command put",
            "command put requires --name");
    assertEquals(
        List.of("lost: field a 1", "new: command get requires --name"),
        PublicInterface.breaks(released, present));
  }
}
