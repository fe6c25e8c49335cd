package io.heddle.firewall;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.firewall.FirewallTrial.Tally;
import io.heddle.model.Seeds;
import io.heddle.model.Thorough;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Access rules treat packets alike, wherever the ports are. */
class PlacesTest {
  private static final int NETWORKS = 12;

  @ParameterizedTest
  @Seeds(4)
  void verdictsDoNotDependOnPlaces(long seed) {
    PlacesTrial.run(seed);
  }

  /** Shares vary between networks, so this test has fixed seeds. */
  @Test
  @Thorough
  void manyPacketsPassAndManyAreDropped() {
    var tally =
        LongStream.range(0, NETWORKS).mapToObj(PlacesTrial::run).reduce(Tally.NOTHING, Tally::plus);
    assertTrue(tally.delivered() > tally.packets() / 4, () -> "few packets passed: " + tally);
    assertTrue(tally.delivered() < tally.packets() * 3 / 4, () -> "few were dropped: " + tally);
    assertTrue(tally.continued() > tally.packets() / 10, () -> "few answers passed: " + tally);
  }
}
