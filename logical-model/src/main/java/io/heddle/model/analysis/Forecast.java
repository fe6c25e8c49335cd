package io.heddle.model.analysis;

import io.heddle.model.observation.Replay;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.v1.HostFlows;
import io.heddle.v1.PlannedProblem;
import io.heddle.v1.PlannedRoutes;
import java.util.List;
import java.util.function.Supplier;

/**
 * What the compiler would make of a transaction that is not committed.
 *
 * @param before the snapshot to which the transaction was applied
 * @param problemsBefore all problems that the compiler finds in that snapshot
 * @param problemsAfter the same for the result
 * @param hosts the chassis that would get other flows, sorted by name
 * @param replay creates a replay with the flows of both snapshots, for any thread
 */
public record Forecast(
    Snapshot before,
    TransactionResult result,
    List<PlannedProblem> problemsBefore,
    List<PlannedProblem> problemsAfter,
    List<HostFlows> hosts,
    PlannedRoutes routes,
    Supplier<Replay> replay) {}
