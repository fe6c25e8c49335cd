package io.heddle.northbound.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DueCommitsTest {
  private static final DueCommits.Task TASK =
      new DueCommits.Task(Impact.SECURITY, "Chassis", "hv1", "delete it");

  private final List<Integer> attempts = new ArrayList<>();
  private int second;
  private final DueCommits commits = new DueCommits(() -> Duration.ofSeconds(second).toNanos());

  /** Checks once a second, and returns the last messages. */
  private List<String> checks(int count, CompletableFuture<?> outcome) {
    List<Problem> problems = List.of();
    for (int i = 0; i < count; i++, second++) {
      commits.beginCheck();
      commits.commit(
          TASK,
          () -> {
            attempts.add(second);
            return outcome;
          });
      problems = commits.endCheck();
    }
    return problems.stream().map(Problem::message).toList();
  }

  @Test
  void lastingRefusalsAreRepeatedSlowlyAndReportedWhileTheTaskIsDue() {
    var refused =
        CompletableFuture.completedFuture(
            new Outcome.Refused(Outcome.Reason.INVALID, List.of(new Violation(0, "", "", "no"))));
    assertEquals(List.of(), checks(4, refused));
    assertEquals(
        List.of("cannot delete it: the store refuses the change: no; remove the cause"),
        checks(96, refused));
    assertEquals(List.of(0, 2, 4, 7, 12, 21, 38, 69), attempts);
    commits.beginCheck();
    assertEquals(List.of(), commits.endCheck());
  }

  @Test
  void aFailureCountsAsARefusalUnlessTheStoreIsUnavailable() {
    var unknown = CompletableFuture.failedFuture(Store.UnavailableException.untouched("no leader"));
    assertEquals(List.of(), checks(5, unknown));
    assertEquals(List.of(0, 1, 2, 3, 4), attempts);
    assertEquals(
        List.of("cannot delete it: revoked; remove the cause"),
        checks(10, CompletableFuture.failedFuture(new IllegalArgumentException("revoked"))));
  }

  @Test
  void aPendingCommitIsNotRepeated() {
    checks(5, new CompletableFuture<>());
    assertEquals(List.of(0), attempts);
  }
}
