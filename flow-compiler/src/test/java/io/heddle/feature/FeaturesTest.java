package io.heddle.feature;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.framework.flow.Punt;
import java.util.Arrays;
import java.util.Comparator;
import org.junit.jupiter.api.Test;

class FeaturesTest {
  @Test
  void everyPacketInReasonHasOneHandler() {
    var handled =
        Features.registered().stream()
            .flatMap(packets -> packets.reasons().stream())
            .sorted(Comparator.naturalOrder())
            .toList();
    assertEquals(Arrays.asList(Punt.values()), handled);
  }
}
