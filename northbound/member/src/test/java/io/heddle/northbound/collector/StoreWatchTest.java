package io.heddle.northbound.collector;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.runtime.VirtualTime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class StoreWatchTest {
  private final VirtualTime time = new VirtualTime(1);
  private final Problems problems = new Problems();
  private final AtomicReference<Optional<String>> fault = new AtomicReference<>(Optional.empty());

  private List<String> reported() {
    return problems.list().stream().map(Problem::toString).toList();
  }

  @Test
  void reportsAFaultUntilItIsOver() throws Exception {
    var full = new Problem(Impact.OUTAGE, "Controller", "m1", "the disk is full");
    try (var watch = new StoreWatch("m1", fault::get, problems, time.process())) {
      fault.set(Optional.of("the disk is full"));
      time.becomes(List.of(full.toString()), this::reported);
      fault.set(Optional.empty());
      time.becomes(List.of(), this::reported);
      fault.set(Optional.of("the disk is full"));
      time.becomes(List.of(full.toString()), this::reported);
    }
    assertEquals(List.of(), problems.list());
  }
}
