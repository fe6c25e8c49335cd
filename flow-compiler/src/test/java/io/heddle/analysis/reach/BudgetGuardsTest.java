package io.heddle.analysis.reach;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.heddle.v1.GuardResult.Verdict;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Guards know which rows the network's budget leaves out. */
class BudgetGuardsTest extends GuardedNetwork {
  @Test
  void aRuleBeyondTheBudgetOpensNoWay() {
    var others = IntStream.range(0, 200).mapToObj(n -> "" + (1 + n * n)).collect(joining(","));
    scene.perform(SQL.replace("5432", "{5432," + others + "}"));
    holds("rule=always-reaches from=group:web to=group:db match=tcp.dst==5432");
    assertNotEquals(Verdict.HOLDS, objection("row NbGlobal options.flow_budget=100").getVerdict());
  }
}
