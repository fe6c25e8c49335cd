package io.heddle.model.change;

import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Forecast;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.apply.PrunedGuards;
import io.heddle.model.observation.Traffic;
import io.heddle.model.problem.ChangedRows;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.AccessReport;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.PlannedProblem;
import io.heddle.v1.Precondition;
import io.heddle.v1.Receipt;
import io.heddle.v1.RowId;
import io.heddle.v1.Transaction;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Tells what a transaction would do, from the state machine, the compiler, the analysis of access
 * and the observed connections.
 */
public record Planner(Reachability compiler, AccessAnalysis analysis) {
  /** The store would refuse the transaction. */
  public static final class RefusedException extends RuntimeException {
    private final transient Outcome.Refused refusal;

    RefusedException(Outcome.Refused refusal) {
      super(refusal.violations().toString());
      this.refusal = refusal;
    }

    public Outcome.Refused refusal() {
      return refusal;
    }
  }

  /**
   * A plan, and what is needed to carry it out.
   *
   * @param receipt what a commit at the plan's revision would return
   */
  public record Planned(ChangePlan plan, Transaction transaction, Receipt receipt) {
    /**
     * Returns a transaction that does exactly this, or is refused as stale. Its puts have UUIDs,
     * because those of new rows depend on the revision, which facts raise.
     */
    public Transaction saved() {
      var saved = transaction.toBuilder().clearRequestId();
      for (int i = 0; i < Math.min(saved.getOperationsCount(), receipt.getRowsCount()); i++) {
        if (saved.getOperations(i).hasPut()) {
          saved.getOperationsBuilder(i).getPutBuilder().setUuid(receipt.getRows(i).getUuid());
        }
      }
      return saved
          .addPreconditions(
              Precondition.newBuilder().setConfigurationRevision(plan.getConfigurationRevision()))
          .build();
    }
  }

  /**
   * Tries a transaction out. The future fails if the compiler is not available.
   *
   * @param revision the forecast is for this revision or a later one
   */
  public CompletableFuture<Forecast> forecast(Transaction transaction, long revision) {
    return compiler.forecast(transaction, revision);
  }

  /** Makes a plan without observed connections. */
  public CompletableFuture<Planned> plan(Transaction transaction, Forecast forecast) {
    return plan(transaction, forecast, Traffic.NONE, () -> 0);
  }

  /**
   * Makes the plan from a transaction's forecast. It compares the rows and replays the observed
   * connections on the caller's thread, which must not be the compiler's. The future completes with
   * the analysis.
   *
   * @param nanos the clock for the replay's time limit
   * @throws RefusedException if the transaction is invalid or a precondition is not met
   */
  public CompletableFuture<Planned> plan(
      Transaction transaction, Forecast forecast, Traffic traffic, LongSupplier nanos) {
    var result = forecast.result();
    if (result.outcome() instanceof Outcome.Refused refused) {
      throw new RefusedException(refused);
    }
    var receipt = ((Outcome.Committed) result.outcome()).receipt();
    var before = forecast.before();
    var access =
        analysis
            .compare(before, result.snapshot())
            .thenCompose(
                report -> withPrunedGuards(report, transaction, before, result.snapshot()));
    var named = receipt.getRowsList().stream().map(RowId::getUuid).collect(Collectors.toSet());
    var rows = new Differences(before, result.changes());
    boolean restores = !transaction.getBackup().isEmpty();
    var plan =
        ChangePlan.newBuilder()
            .setRevision(before.revision())
            .setConfigurationRevision(before.history.newest())
            .setOwner(transaction.getOwner())
            .setDifference(
                rows.whole(change -> !restores && !named.contains(change.uuid().toString())))
            .addAllHosts(forecast.hosts())
            .setRoutes(forecast.routes());
    addProblems(forecast, plan);
    TrafficForecast.of(transaction, forecast, traffic, nanos).ifPresent(plan::setTraffic);
    if (!transaction.getOwner().isEmpty()) {
      var foreign = ForeignRows.of(result.snapshot(), transaction.getOwner());
      if (foreign.getAdded() > 0) {
        plan.setForeignRows(foreign);
      }
    }
    return access.thenApply(
        report ->
            new Planned(
                plan.setAccess(restores ? unguarded(report) : report).build(),
                transaction,
                receipt));
  }

  private CompletableFuture<AccessReport> withPrunedGuards(
      AccessReport report, Transaction transaction, Snapshot before, Snapshot after) {
    return PrunedGuards.added(
            report.getGuardsList(),
            before,
            transaction,
            after,
            kept -> analysis.compare(before, kept).thenApply(AccessReport::getGuardsList))
        .thenApply(all -> report.toBuilder().clearGuards().addAllGuards(all).build());
  }

  /** No guard refuses a restore. */
  private static AccessReport unguarded(AccessReport report) {
    var shown = report.toBuilder();
    shown.getGuardsBuilderList().forEach(guard -> guard.clearRefuses());
    return shown.build();
  }

  private static void addProblems(Forecast forecast, ChangePlan.Builder plan) {
    var after = forecast.result().snapshot();
    var changes = forecast.result().changes();
    var old = new HashSet<>(forecast.problemsBefore());
    old.addAll(
        Problem.planned(
            ChangedRows.problems(
                after, forecast.before(), changes.stream().map(Change::inverse).toList())));
    var now = new HashSet<>(forecast.problemsAfter());
    now.addAll(Problem.planned(ChangedRows.problems(forecast.before(), after, changes)));
    plan.addAllNewProblems(only(now, old, plan)).addAllResolvedProblems(only(old, now, plan));
  }

  private static List<PlannedProblem> only(
      Set<PlannedProblem> these, Set<PlannedProblem> others, ChangePlan.Builder plan) {
    var found = these.stream().filter(problem -> !others.contains(problem)).toList();
    if (found.size() > ChangeLimits.LISTED_PROBLEMS) {
      plan.setProblemsTruncated(true);
    }
    return found.stream()
        .sorted(Comparator.comparing(Planner::problem, Problem.ORDER))
        .limit(ChangeLimits.LISTED_PROBLEMS)
        .toList();
  }

  private static Problem problem(PlannedProblem planned) {
    var impact = Impact.valueOf(planned.getImpact().toUpperCase(Locale.ROOT));
    return new Problem(impact, planned.getKind(), planned.getName(), planned.getMessage());
  }
}
