package io.heddle.it.chaos;

import io.heddle.model.Rotation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whatever faults members have, acknowledged commits are never lost and never applied twice. */
@Tag("long")
class ChaosIT {
  private static final long SEED = Rotation.seed("ChaosIT");
  private static final int SECONDS = Integer.getInteger("heddle.chaos.seconds", 45);

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void nothingAcknowledgedIsLostOrDoneTwice() throws Exception {
    Chaos.run(SEED, Duration.ofSeconds(SECONDS), Path.of("target", "chaos", "" + SEED), false);
  }
}
