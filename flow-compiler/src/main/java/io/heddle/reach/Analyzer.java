package io.heddle.reach;

import com.google.common.base.Suppliers;
import io.heddle.model.AccessAnalysis;
import io.heddle.model.BackgroundTasks;
import io.heddle.model.Store;
import io.heddle.model.state.Change;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Snapshot;
import io.heddle.reach.network.AccessModel;
import io.heddle.reach.network.AccessModel.Purpose;
import io.heddle.reach.network.AnalysisLimits;
import io.heddle.reach.network.Passage;
import io.heddle.reach.sets.TooComplexException;
import io.heddle.v1.AccessReport;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult;
import io.heddle.v1.GuardResult.Verdict;
import io.heddle.v1.UnusedAcl;
import io.heddle.v1.Verification;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers questions about all packets, one at a time on a thread of its own. It builds its model at
 * the first question, and drops it when there are neither guards nor questions.
 */
public final class Analyzer implements AccessAnalysis.Source, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Analyzer.class);

  /** From the best result to the worst. */
  private static final List<Verdict> ORDER =
      List.of(Verdict.HOLDS, Verdict.NOT_DECIDED, Verdict.BROKEN);

  private final ScheduledExecutorService thread = BackgroundTasks.thread("heddle-analysis");

  // Used only on that thread.
  private Optional<AccessModel> model = Optional.empty();
  private boolean guarded;
  private long lastQuestion;

  public Analyzer() {
    long idle = AnalysisLimits.IDLE.toSeconds();
    BackgroundTasks.repeat(thread, this::dropIfIdle, idle, idle / 10, TimeUnit.SECONDS);
  }

  @Override
  public CompletableFuture<AccessReport> compare(Snapshot before, Snapshot after) {
    return later(
        () ->
            answer(
                    Purpose.PLAN,
                    now -> AccessDifference.between(now, before, after),
                    why -> AccessReport.newBuilder().setTruncated(true).build())
                .toBuilder()
                .addAllGuards(object(before, after))
                .build());
  }

  @Override
  public CompletableFuture<List<GuardResult>> objections(Snapshot before, Snapshot after) {
    return later(() -> object(before, after));
  }

  @Override
  public CompletableFuture<List<GuardResult>> guards(Snapshot snapshot) {
    return later(() -> judge(snapshot));
  }

  @Override
  public CompletableFuture<Verification> verify(Snapshot snapshot) {
    return later(
        () -> {
          var verification =
              Verification.newBuilder()
                  .setRevision(snapshot.revision())
                  .addAllGuards(judge(snapshot));
          var unused =
              answer(
                  Purpose.OTHER,
                  now -> Optional.of(now.read(snapshot, UnusedAcls::find)),
                  why -> Optional.<List<UnusedAcl>>empty());
          unused.stream()
              .flatMap(List::stream)
              .limit(AnalysisLimits.UNUSED_ACLS)
              .forEach(verification::addUnusedAcls);
          return verification
              .setTruncated(
                  unused.filter(all -> all.size() <= AnalysisLimits.UNUSED_ACLS).isEmpty())
              .build();
        });
  }

  private List<GuardResult> judge(Snapshot snapshot) {
    guarded = !guards(snapshot, true).isEmpty();
    var results =
        new ArrayList<>(
            aboutPackets(
                snapshot,
                now ->
                    guards(snapshot, true).stream()
                        .map(guard -> now.ask(snapshot, new Judgement.Of(guard)).result())
                        .toList()));
    guards(snapshot, false).forEach(guard -> results.add(Deletions.judge(guard, List.of())));
    return sorted(results);
  }

  private List<GuardResult> object(Snapshot before, Snapshot after) {
    Supplier<List<Change>> changes =
        Suppliers.memoize(() -> Configuration.changes(Difference.between(before, after)));
    var results = new ArrayList<>(aboutPackets(after, now -> worse(now, before, after, changes)));
    // A commit that wipes all rows must not escape a limit by deleting its guard too.
    var limits = new HashMap<String, Guard>();
    guards(before, false).forEach(guard -> limits.put(guard.getName(), guard));
    guards(after, true).forEach(guard -> limits.remove(guard.getName()));
    guards(after, false).forEach(guard -> limits.put(guard.getName(), guard));
    limits.values().forEach(guard -> results.add(Deletions.judge(guard, changes.get())));
    results.removeIf(result -> result.getVerdict() == Verdict.HOLDS);
    return sorted(results);
  }

  /** A guard that did not hold before must not block its repair, nor all other commits. */
  private static List<GuardResult> worse(
      AccessModel model, Snapshot before, Snapshot after, Supplier<List<Change>> changes) {
    var judged = new LinkedHashMap<Guard, Judgement>();
    guards(after, true)
        .forEach(guard -> judged.put(guard, model.ask(after, new Judgement.Of(guard))));
    judged.values().removeIf(judgement -> judgement.result().getVerdict() == Verdict.HOLDS);
    var known = judged.isEmpty() ? Set.<Guard>of() : Set.copyOf(guards(before, true));
    var worse = new ArrayList<GuardResult>();
    judged.forEach(
        (guard, judgement) -> {
          if (!known.contains(guard)) {
            worse.add(judgement.result());
          } else if (ORDER.indexOf(judgement.result().getVerdict())
              > ORDER.indexOf(model.ask(before, new Judgement.Of(guard)).result().getVerdict())) {
            var earlier =
                model.read(
                    before,
                    network -> judgement.finding().flatMap(finding -> finding.explain(network)));
            worse.add(
                judgement.blaming(
                    earlier.map(Passage::trail).orElse(List.of()), changes.get(), after));
          }
        });
    return worse;
  }

  /** If the analysis fails, no guard about packets is decided. */
  private List<GuardResult> aboutPackets(
      Snapshot snapshot, Function<AccessModel, List<GuardResult>> question) {
    var guards = guards(snapshot, true);
    return guards.isEmpty()
        ? List.of()
        : answer(
            Purpose.GUARDS,
            question,
            why ->
                guards.stream()
                    .map(
                        guard ->
                            GuardText.result(guard)
                                .setVerdict(Verdict.NOT_DECIDED)
                                .setReason(why)
                                .build())
                    .toList());
  }

  private static List<Guard> guards(Snapshot snapshot, boolean aboutPackets) {
    return snapshot.rows(Guard.class).values().stream()
        .map(row -> row.as(Guard.class).toBuilder().clearExternalIds().build())
        .filter(guard -> guard.getRule().equals(GuardText.DELETIONS) != aboutPackets)
        .toList();
  }

  private static List<GuardResult> sorted(List<GuardResult> results) {
    return results.stream().sorted(Comparator.comparing(GuardResult::getGuard)).toList();
  }

  /**
   * @param failed the answer if there is none, for a reason
   */
  private <V> V answer(
      Purpose purpose, Function<AccessModel, V> question, Function<String, V> failed) {
    var used = model;
    model = Optional.empty();
    try {
      var now = used.orElseGet(AccessModel::new);
      var answer = now.answer(purpose, question);
      model = Optional.of(now);
      return answer;
    } catch (TooComplexException e) {
      if (e.ofMemory() && used.isPresent()) {
        // The nodes may belong to earlier questions.
        return answer(purpose, question, failed);
      }
      LOG.warn("A question about all packets has no answer: {}", e.getMessage());
      return failed.apply(e.getMessage());
    } catch (RuntimeException e) {
      LOG.error("The analysis of all packets failed", e);
      return failed.apply("the analysis failed; see the controller's log");
    } finally {
      lastQuestion = System.nanoTime();
    }
  }

  private <V> CompletableFuture<V> later(Supplier<V> work) {
    try {
      return CompletableFuture.supplyAsync(work, thread);
    } catch (RejectedExecutionException closed) {
      return CompletableFuture.failedFuture(
          Store.UnavailableException.untouched("the compiler has stopped"));
    }
  }

  private void dropIfIdle() {
    if (!guarded && System.nanoTime() - lastQuestion > AnalysisLimits.IDLE.toNanos()) {
      model = Optional.empty();
    }
  }

  /** Number of queries that the present model has run, a measure of work. */
  long queriesRun() {
    return later(() -> model.map(AccessModel::queriesRun).orElse(0L)).join();
  }

  /** Questions that were asked already still get their answers. */
  @Override
  public void close() {
    thread.shutdown();
  }
}
