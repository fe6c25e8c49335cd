package io.heddle.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ConsoleChangesTest {
  @Test
  void aFirstPlanPrintsEachNewPercentage() {
    var plan = new CompletableFuture<String>();
    var steps =
        List.of(OptionalInt.empty(), OptionalInt.of(5), OptionalInt.of(5), OptionalInt.of(70))
            .iterator();
    Supplier<OptionalInt> progress =
        () -> {
          var percent = steps.next();
          if (!steps.hasNext()) {
            plan.complete("plan");
          }
          return percent;
        };
    var lines = new ArrayList<String>();

    assertEquals("plan", ConsoleChanges.await(plan, Duration.ZERO, progress, lines::add));
    assertEquals(
        List.of(
            "the member builds its model of the network for a first plan: 5 %",
            "the member builds its model of the network for a first plan: 70 %"),
        lines);
  }
}
