package io.heddle.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The Protobuf definitions of the last release still exist, so its data and messages stay readable.
 * {@code make release-baseline} records those of a new release.
 */
class CompatibilityTest {
  private static final Path RELEASED =
      SourceTree.path("karaf-features/src/test/resources/released-interface.txt");

  @Test
  void nothingOfTheLastReleaseIsBroken() throws Exception {
    var present = PublicInterface.read();
    assertEquals(
        List.of(),
        Files.readAllLines(RELEASED).stream().filter(line -> !present.contains(line)).toList(),
        "the data and the members of the last release need these definitions");
    if (Boolean.getBoolean("release.record")) {
      Files.write(RELEASED, present);
    }
  }
}
