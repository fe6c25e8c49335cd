package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class VersionTest {
  @Test
  void theChartTheManifestAndTheManualHaveTheVersionOfThePom() throws Exception {
    var check =
        new ProcessBuilder("release/set-version", "--check").redirectErrorStream(true).start();
    var output = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, check.waitFor(), output);
  }
}
