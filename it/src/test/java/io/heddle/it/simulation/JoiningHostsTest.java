package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.simulation.GrowingCloud.Counts;
import io.heddle.model.Depth;
import io.heddle.model.Work;
import java.time.Duration;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;

/** What hosts cost three whole members while they join together, and afterwards. */
class JoiningHostsTest {
  private static final int FEW = 8;
  private static final int MANY = Depth.choose(24, 64);
  private static final Duration SETTLING = Duration.ofSeconds(10);

  private record Cost(Counts join, long work, int flows, Counts rest, Counts oneMore) {}

  private static Cost cost(int hosts) {
    var cloud = new GrowingCloud();
    int flows = cloud.flows();
    var work = new Work();
    var join = cloud.during(() -> work.run(() -> cloud.join(hosts)));
    cloud.rest(SETTLING);
    var rest = cloud.during(() -> cloud.rest(Duration.ofSeconds(10)));
    return new Cost(
        join, work.take(), cloud.flows() - flows, rest, cloud.during(() -> cloud.join(1)));
  }

  @Test
  void eachOfManyHostsCostsNoMoreThanOneOfFew() {
    // The first run also loads the classes.
    cost(1);
    var few = cost(FEW);
    var many = cost(MANY);
    assertAll(
        () -> assertLinear("commits", cost -> cost.join().commits(), few, many),
        () -> assertLinear("bundles", cost -> cost.join().bundles(), few, many),
        () -> assertLinear("transactions", cost -> cost.join().transactions(), few, many),
        () -> assertLinear("probes", cost -> cost.join().probes(), few, many),
        () -> assertLinear("messages", cost -> cost.join().messages(), few, many),
        () -> assertLinear("work", Cost::work, few, many),
        () -> assertTrue(many.flows() <= 2 * MANY, "flows for other hosts: " + many),
        () -> assertTrue(many.oneMore().bundles() <= FEW, "bundles for one host: " + many),
        () -> assertOnlyHeartbeats(few.rest(), many.rest()));
  }

  private static void assertLinear(String what, ToLongFunction<Cost> count, Cost few, Cost many) {
    double each = (double) count.applyAsLong(few) / FEW;
    double eachOfMany = (double) count.applyAsLong(many) / MANY;
    assertTrue(eachOfMany <= 1.25 * each, what + " for each host: " + each + " and " + eachOfMany);
  }

  /** Each host sends a short and a long probe every two seconds. */
  private static void assertOnlyHeartbeats(Counts few, Counts many) {
    assertEquals(0, many.commits() + many.bundles() + many.transactions(), many::toString);
    assertTrue(many.probes() <= 10L * (MANY + 3), many::toString);
    assertTrue(many.messages() <= 1.1 * few.messages(), few + " and " + many);
    assertTrue(many.bytes() <= 16 * many.messages(), many::toString);
  }
}
