package io.heddle.analysis.reach;

import com.google.common.base.Suppliers;
import io.heddle.analysis.reach.network.AccessModel;
import io.heddle.analysis.reach.network.AccessModel.Purpose;
import io.heddle.analysis.reach.network.Party;
import io.heddle.analysis.reach.network.Passage;
import io.heddle.analysis.reach.sets.AnalysisLimits;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.state.Change;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.AccessReport;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult;
import io.heddle.v1.GuardResult.Verdict;
import io.heddle.v1.UnusedAcl;
import io.heddle.v1.Verification;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Answers questions about all packets. Checks of commits have one model and thread, and plans and
 * verifications another, so that readers cannot delay writers. Each model is built by the first
 * question that needs it. The first model stays in memory while there are guards, and the second
 * one always.
 */
public final class Analyzer implements AccessAnalysis.Source, AutoCloseable {
  /** From the best result to the worst. */
  private static final List<Verdict> ORDER =
      List.of(Verdict.HOLDS, Verdict.NOT_DECIDED, Verdict.BROKEN);

  /**
   * The results of the guards about packets.
   *
   * @param complete false if the analysis failed, so that no guard is decided
   */
  private record Results(Snapshot of, List<GuardResult> guards, boolean complete) {}

  private static final String UNCHECKED =
      ", so the commit is unchecked; make the change or the network smaller, delete the guard, or set its action to warn";

  private static final Results NO_GUARDS = new Results(Snapshot.empty(), List.of(), true);

  private final Scheduler scheduler;
  private final ModelThread checks;
  private final ModelThread readers;
  private final UnaryOperator<Duration> time;

  /** The last answer of {@link #guards(Snapshot)}. */
  private volatile Results latest = NO_GUARDS;

  private volatile OptionalInt firstPlan = OptionalInt.empty();

  public Analyzer(Scheduler scheduler) {
    this(UnaryOperator.identity(), scheduler);
  }

  /**
   * @param time turns a time of {@link AnalysisLimits} into the one that applies
   */
  Analyzer(UnaryOperator<Duration> time, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.time = time;
    this.checks =
        new ModelThread("heddle-checks", () -> !latest.guards().isEmpty(), time, scheduler);
    this.readers = new ModelThread("heddle-analysis", () -> true, time, scheduler);
  }

  @Override
  public CompletableFuture<AccessReport> compare(Snapshot before, Snapshot after) {
    return readers.later(
        () -> {
          try {
            return report(before, after);
          } finally {
            firstPlan = OptionalInt.empty();
          }
        });
  }

  private AccessReport report(Snapshot before, Snapshot after) {
    var changes = changes(before, after);
    return readers
        .use(
            now -> now.plan(before, after, first -> difference(now, before, after, first)),
            why -> AccessReport.newBuilder().setTruncated(true).build())
        .toBuilder()
        .addAllGuards(withLimits(object(readers, before, after, changes), before, after, changes))
        .build();
  }

  private AccessReport difference(
      AccessModel model, Snapshot before, Snapshot after, boolean first) {
    long rows = Math.max(Configuration.size(before), Configuration.size(after));
    if (!first || rows < AnalysisLimits.ROWS_FOR_PROGRESS) {
      return AccessDifference.between(model, before, after);
    }
    return AccessDifference.between(
        model, before, after, percent -> firstPlan = OptionalInt.of(percent));
  }

  @Override
  public OptionalInt firstPlan() {
    return firstPlan;
  }

  @Override
  public CompletableFuture<List<GuardResult>> objections(Snapshot before, Snapshot after) {
    var changes = changes(before, after);
    var guards = guards(after, true);
    var objections =
        guards.isEmpty()
            ? CompletableFuture.completedFuture(List.<GuardResult>of())
            : checks.later(() -> object(checks, before, after, changes));
    if (guards.stream().allMatch(guard -> guard.getAction().equals("warn"))) {
      objections =
          scheduler.completeOnTimeout(
              objections,
              undecided(guards, "the commit did not wait for the analysis"),
              time.apply(AnalysisLimits.WARNING_TIME));
    }
    return objections.thenApply(found -> withLimits(found, before, after, changes));
  }

  @Override
  public CompletableFuture<List<GuardResult>> guards(Snapshot snapshot) {
    return checks.later(
        () -> {
          latest = judge(checks, snapshot);
          return all(latest, snapshot);
        });
  }

  @Override
  public CompletableFuture<Verification> verify(Snapshot snapshot) {
    return readers.later(
        () -> {
          var results =
              known(snapshot).filter(Results::complete).orElseGet(() -> judge(readers, snapshot));
          var verification =
              Verification.newBuilder()
                  .setRevision(snapshot.revision())
                  .addAllGuards(all(results, snapshot));
          var unused =
              readers.answer(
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

  private Optional<Results> known(Snapshot snapshot) {
    return Optional.of(latest)
        .filter(last -> !last.guards().isEmpty() && changes(last.of(), snapshot).get().isEmpty());
  }

  private static Results judge(ModelThread thread, Snapshot snapshot) {
    var guards = guards(snapshot, true);
    if (guards.isEmpty()) {
      return NO_GUARDS;
    }
    return thread.answer(
        Purpose.GUARDS,
        now -> {
          // The model keeps only what was asked last, and the next check needs this.
          var unused = new EmptiedEnds(now, snapshot, guards);
          var results =
              guards.stream().map(guard -> now.ask(snapshot, new Judgement.Of(guard)).result());
          return new Results(snapshot, results.toList(), true);
        },
        why -> new Results(snapshot, undecided(guards, why), false));
  }

  private static List<GuardResult> all(Results aboutPackets, Snapshot snapshot) {
    var results = new ArrayList<>(aboutPackets.guards());
    guards(snapshot, false).forEach(guard -> results.add(Deletions.judge(guard, List.of())));
    return sorted(results);
  }

  private static Supplier<List<Change>> changes(Snapshot before, Snapshot after) {
    return Suppliers.memoize(
        () -> Configuration.changes(Difference.between(before, after, kind -> !kind.observed())));
  }

  /** Adds the objections of the guards that limit deletions. */
  private static List<GuardResult> withLimits(
      List<GuardResult> others, Snapshot before, Snapshot after, Supplier<List<Change>> changes) {
    var results = new ArrayList<>(others);
    // A commit that wipes all rows must not escape a limit by deleting its guard too.
    var limits = new HashMap<String, Guard>();
    guards(before, false).forEach(guard -> limits.put(guard.getName(), guard));
    guards(after, true).forEach(guard -> limits.remove(guard.getName()));
    guards(after, false).forEach(guard -> limits.put(guard.getName(), guard));
    limits.values().forEach(guard -> results.add(Deletions.judge(guard, changes.get())));
    results.removeIf(result -> result.getVerdict() == Verdict.HOLDS);
    return sorted(results);
  }

  /** If the analysis fails, all guards object, because the commit may break any of them. */
  private List<GuardResult> object(
      ModelThread thread, Snapshot before, Snapshot after, Supplier<List<Change>> changes) {
    return guards(after, true).isEmpty()
        ? List.of()
        : thread.answer(
            Purpose.GUARDS,
            now -> worse(now, before, after, changes),
            why -> undecided(guards(after, true), why + UNCHECKED));
  }

  /** A guard that did not hold before must not block its repair, nor all other commits. */
  private static List<GuardResult> worse(
      AccessModel model, Snapshot before, Snapshot after, Supplier<List<Change>> changes) {
    var known = Set.copyOf(guards(before, true));
    var guards = guards(after, true);
    var ends = new EmptiedEnds(model, before, guards.stream().filter(known::contains).toList());
    var judged = new LinkedHashMap<Guard, Judgement>();
    for (var guard : guards) {
      var judgement = model.ask(after, new Judgement.Of(guard));
      var emptied = known.contains(guard) ? ends.of(guard, after) : Map.<String, Party>of();
      if (!emptied.isEmpty()) {
        var former = model.ask(after, new Judgement.Of(guard, emptied));
        judgement = isWorse(former, judgement) ? former.ofFormer(emptied.keySet()) : judgement;
      }
      judged.put(guard, judgement);
    }
    judged.values().removeIf(judgement -> judgement.result().getVerdict() == Verdict.HOLDS);
    var worse = new ArrayList<GuardResult>();
    judged.forEach(
        (guard, judgement) -> {
          if (!known.contains(guard)) {
            worse.add(judgement.result());
          } else if (isWorse(judgement, model.ask(before, new Judgement.Of(guard)))) {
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

  private static boolean isWorse(Judgement one, Judgement other) {
    return ORDER.indexOf(one.result().getVerdict()) > ORDER.indexOf(other.result().getVerdict());
  }

  private static List<GuardResult> undecided(List<Guard> guards, String why) {
    return guards.stream()
        .map(
            guard -> GuardText.result(guard).setVerdict(Verdict.NOT_DECIDED).setReason(why).build())
        .toList();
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

  /** Number of queries that the present model of the checks has run, a measure of work. */
  long queriesRun() {
    return checks.queriesRun();
  }

  /** The same for plans. */
  long queriesOfPlans() {
    return readers.queriesRun();
  }

  /** Questions that were asked already still get their answers. */
  @Override
  public void close() {
    checks.close();
    readers.close();
  }
}
