package io.heddle.analysis.capture;

import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.model.state.Snapshot;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** The newest compiled revision. */
public interface CompiledFlows {
  /** Runs a function of its rows and flows, on the compiler's thread. */
  <T> CompletableFuture<T> read(BiFunction<Snapshot, TracedNetwork, T> reading);
}
