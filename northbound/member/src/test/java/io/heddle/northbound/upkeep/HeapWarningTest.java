package io.heddle.northbound.upkeep;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.problem.Problems;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapWarningTest {
  @Test
  void problemBeginsAt80PercentAndEndsBelow75() {
    var problems = new Problems();
    var counts = new ArrayList<Integer>();
    try (var warning = new HeapWarning("m1", 1000L << 20, problems)) {
      for (long live : List.of(790, 800, 760, 740, 790, 950)) {
        warning.follow(live << 20);
        counts.add(problems.byRow().size());
      }
      assertEquals(List.of(0, 1, 1, 0, 0, 1), counts);
      var problem = problems.byRow().get(0);
      assertEquals("m1", problem.name());
      assertTrue(problem.message().matches(".*1000 MB.*HEDDLE_HEAP.*2000m.*"), problem.message());
    }
    assertEquals(List.of(), problems.byRow());
  }
}
