package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.HashMultiset;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult;
import io.heddle.v1.GuardResult.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The guards that the operator of a platform writes between groups, tenants and the outside. */
public final class OrdinaryGuards {
  private static final int DECIDED_PERCENT = 95;

  private OrdinaryGuards() {}

  /**
   * Checks each rule between all ends and the outside, for all packets and for single services.
   *
   * @param published the addresses at which the outside reaches some ends
   */
  public static void assertDecided(
      Snapshot snapshot, List<String> inside, Map<String, String> published) {
    var guards = new ArrayList<Guard.Builder>();
    var ends = Stream.concat(inside.stream(), Stream.of("outside")).toList();
    for (var match : List.of("", "tcp.dst == 22", "tcp.dst == 80")) {
      for (var from : ends) {
        for (var to : ends) {
          for (var rule : List.of("never-reaches", "isolated", "always-reaches")) {
            boolean unpublished = from.equals("outside") && rule.equals("always-reaches");
            if (!from.equals(to) && !unpublished) {
              guards.add(Guard.newBuilder().setRule(rule).setFrom(from).setTo(to).setMatch(match));
            }
          }
        }
        guards.add(
            Guard.newBuilder().setRule("never-reaches").setFrom("any").setTo(from).setMatch(match));
      }
      published.forEach(
          (address, to) ->
              Stream.of("never-reaches", "always-reaches")
                  .forEach(
                      rule ->
                          guards.add(
                              Guard.newBuilder()
                                  .setRule(rule)
                                  .setFrom("outside")
                                  .setTo(to)
                                  .setMatch(match)
                                  .addVia(address))));
    }
    var named =
        IntStream.range(0, guards.size())
            .mapToObj(i -> guards.get(i).setName("g" + i).build())
            .toList();
    try (var analyzer = UntimedAnalysis.analyzer()) {
      var results = judge(analyzer, snapshot, named);
      var verdicts = HashMultiset.create(results.stream().map(GuardResult::getVerdict).toList());
      var report =
          verdicts
              + "\n"
              + results.stream()
                  .filter(result -> result.getVerdict() == Verdict.NOT_DECIDED)
                  .map(result -> result.getStatement() + ": " + result.getReason())
                  .collect(Collectors.joining("\n"));
      assertTrue(
          100 * verdicts.count(Verdict.NOT_DECIDED) <= (100 - DECIDED_PERCENT) * results.size(),
          report);
      assertTrue(verdicts.contains(Verdict.HOLDS) && verdicts.contains(Verdict.BROKEN), report);
    }
  }

  /** The results that some guards would have in a snapshot. */
  public static List<GuardResult> judge(Analyzer analyzer, Snapshot snapshot, List<Guard> guards) {
    var applied =
        StateMachine.preview(snapshot, Edit.transaction(guards.stream().map(Edit::put).toList()));
    assertInstanceOf(Outcome.Committed.class, applied.outcome(), applied.outcome()::toString);
    return analyzer.guards(applied.snapshot()).join();
  }
}
