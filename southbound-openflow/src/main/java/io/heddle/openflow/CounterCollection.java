package io.heddle.openflow;

import io.heddle.model.counter.CounterLimits;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.RowCount;
import io.heddle.model.counter.SingleFlow;
import io.heddle.runtime.Scheduler;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Adds up the counters of all switches that this member controls. */
final class CounterCollection {
  private CounterCollection() {}

  /** Returns the sum of the switches that answer in time. */
  static CompletableFuture<CounterReport> of(
      List<OpenflowConnection> switches, Set<UUID> rows, Scheduler scheduler) {
    var sum = CompletableFuture.completedFuture(CounterReport.NONE);
    for (var connection : switches) {
      sum = sum.thenCombine(read(connection, rows, scheduler), CounterReport::plus);
    }
    return sum;
  }

  private static CompletableFuture<CounterReport> read(
      OpenflowConnection connection, Set<UUID> rows, Scheduler scheduler) {
    var chassis = connection.state().chassis().orElseThrow();
    var counts = new CompletableFuture<Map<UUID, RowCount>>();
    var channel = connection.channel();
    channel.executor().execute(channel.guarded(() -> connection.count(rows, counts)));
    return scheduler
        .orTimeout(counts, CounterLimits.SWITCH_TIME)
        .thenApply(found -> new CounterReport(Set.of(chassis), found))
        .exceptionally(missing -> late(chassis, rows));
  }

  /** The report of a switch that did not answer in time. */
  private static CounterReport late(UUID chassis, Set<UUID> rows) {
    var state = SingleFlow.state(chassis);
    return rows.contains(state)
        ? new CounterReport(Set.of(), Map.of(state, SingleFlow.count(false)))
        : CounterReport.NONE;
  }
}
