package io.heddle.it.chaos;

import io.heddle.model.Rotation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@link ChaosIT} for half an hour. */
class ChaosSoak {
  private static final long SEED = Rotation.seed("ChaosSoak");
  private static final int SECONDS = Integer.getInteger("heddle.chaos.seconds", 1_800);

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void nothingAcknowledgedIsLostOrDoneTwice() throws Exception {
    Chaos.run(SEED, Duration.ofSeconds(SECONDS), Path.of("target", "chaos", "" + SEED), true);
  }
}
