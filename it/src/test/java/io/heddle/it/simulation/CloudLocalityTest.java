package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Depth;
import io.heddle.model.Thorough;
import io.heddle.model.Work;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The {@link Work} of three whole members and their hosts does not grow with the tenants. */
@Thorough
class CloudLocalityTest {
  /** The time until new addresses are announced for the last time. */
  private static final Duration SETTLING = Duration.ofSeconds(40);

  private final GrowingCloud cloud = new GrowingCloud();

  private record Cost(long quiet, long tenant, long host) {}

  @Test
  void moreTenantsAddNoWorkAtRestOrForANewTenantOrHost() {
    cloud.join(6);
    cloud.addTenants(2);
    var small = cost();
    cloud.addTenants(Depth.choose(40, 120));
    var large = cost();
    assertAll(
        () -> assertSimilar("rest", small.quiet(), large.quiet()),
        () -> assertSimilar("a tenant", small.tenant(), large.tenant()),
        () -> assertSimilar("a host", small.host(), large.host()));
  }

  private Cost cost() {
    cloud.rest(SETTLING);
    return new Cost(
        least(() -> cloud.rest(Duration.ofSeconds(10))),
        least(() -> cloud.addTenants(1)),
        least(() -> cloud.join(1)));
  }

  /** The first repetition may load classes or grow a table. */
  private long least(Runnable change) {
    var work = new Work();
    long least = Long.MAX_VALUE;
    for (int round = 0; round < 2; round++) {
      work.run(change);
      least = Math.min(least, work.take());
      cloud.rest(Duration.ofSeconds(4));
    }
    return least;
  }

  /** The larger cloud also has two more hosts, and the order of tasks varies. */
  private static void assertSimilar(String what, long small, long large) {
    assertTrue(large <= 1.6 * small, what + ": " + small + " and " + large + " bytes");
  }
}
