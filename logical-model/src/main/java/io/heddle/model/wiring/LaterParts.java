package io.heddle.model.wiring;

import io.heddle.model.activity.LogLevels;
import io.heddle.model.activity.OwnActivity;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.problem.MatchCheck;
import io.heddle.model.progress.PlanHashes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The parts that the store's servers ask, but that need the store and so start after it. Each is
 * empty before its start and after its stop. Any thread may ask.
 */
public interface LaterParts {
  /** The answers of the compiler's bundle. */
  interface CompilerAnswers {
    Reachability.Source reachability();

    AccessAnalysis.Source analysis();

    MatchCheck.Reader language();

    /** Must not block. */
    CompletableFuture<PlanHashes> plans();
  }

  /** The answers of the OpenFlow side, about the switches that this member controls. */
  interface SwitchAnswers {
    CounterReader counters();

    /** The number of packets that meters kept from being sampled. */
    long unsampled();
  }

  Optional<CompilerAnswers> compiler();

  Optional<SwitchAnswers> switches();

  Optional<OwnActivity> activity();

  Optional<LogLevels> logLevels();
}
