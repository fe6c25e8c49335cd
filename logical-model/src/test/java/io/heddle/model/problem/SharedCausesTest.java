package io.heddle.model.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SharedCausesTest {
  private static final String MISSING = "there is no address set s; create it";

  private final Problems problems = new Problems();

  private static List<Problem> rules(int number) {
    return IntStream.range(0, number)
        .mapToObj(n -> new Problem("Acl", "a%04d".formatted(n), MISSING))
        .toList();
  }

  @Test
  void manyRowsShareOneProblemAndDisplaceNoOther() {
    var found = new ArrayList<>(rules(2 * Problems.PER_SOURCE));
    var other = new Problem("Nat", "n", "external_ip is a network; set one address");
    found.add(other);
    problems.replaceCommon("compiler", found);
    var names = "a0001, a0002, a0003, a0004, a0005, a0006, a0007, a0008, a0009, a0010, …";
    assertEquals(
        List.of(
            new Problem("Acl", "a0000", MISSING + " (also 1999 other rows: " + names + ")"), other),
        problems.list());
    assertEquals(rules(Problems.PER_SOURCE), problems.byRow());

    problems.replaceCommon("compiler", List.of());
    assertEquals(List.of(), problems.list());
  }

  @Test
  void aFewRowsKeepTheirOwnProblems() {
    problems.replaceCommon("compiler", rules(SharedCauses.APART));
    assertEquals(rules(SharedCauses.APART), problems.list());
  }

  @Test
  void aProblemStaysUntilEachOfItsReportsHasEnded() {
    problems.replaceCommon("compiler", rules(2));
    problems.changeCommon("compiler", List.of(), rules(1));
    assertEquals(rules(2), problems.list());
    problems.changeCommon("compiler", rules(2), List.of());
    assertEquals(rules(1), problems.list());
    problems.changeCommon("compiler", rules(1), List.of());
    assertEquals(List.of(), problems.byRow());
  }

  @Test
  void oneMoreProblemCostsLittleAmongThousands() {
    var all = rules(5_002);
    problems.changeCommon("compiler", List.of(), all.subList(0, 5_001));
    var work = new Work();
    Runnable change = () -> problems.changeCommon("compiler", List.of(), List.of(all.get(5_001)));
    work.run(change);
    long bytes = work.take();
    assertTrue(bytes < 5_000, bytes + " bytes");
    assertTrue(problems.list().get(0).message().contains("5001 other rows"));
  }
}
