package io.heddle.feature.health;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.BatchWriter;
import io.heddle.model.store.BatchWriter.Batches;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.LogicalSwitchPortHealthCheck;
import io.heddle.v1.Operation;
import io.heddle.v1.ServiceMonitor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** Writes the results of checks to rows. All methods but {@link #mark} run on the loop. */
final class MonitorRows implements AutoCloseable {
  private final Function<UUID, Optional<ServiceMonitor>> checks;
  private final BatchWriter<UUID> writer;
  private final Store.Subscription newRows;

  /** Rows that this member writes although it does no check for them; empty to delete the row. */
  private final Map<UUID, Optional<ServiceMonitor>> idle = new HashMap<>();

  /** The {@link LogicalSwitchPortHealthCheck} rows that have the status of a row, too. */
  private final Map<UUID, List<UUID>> reports = new HashMap<>();

  /**
   * @param checks returns the row of a check of this member; empty for other rows
   */
  MonitorRows(
      Store store,
      Problems problems,
      Function<UUID, Optional<ServiceMonitor>> checks,
      Scheduler scheduler,
      Loop loop) {
    var batches = new Batches<UUID>(HealthLimits.EDITS_PER_COMMIT, HealthLimits.TICK);
    this.checks = checks;
    this.writer = new BatchWriter<>("results of health checks", store, scheduler, loop, batches);
    this.newRows =
        new LiveQuery<>(
                "results of health checks",
                Domain.rows(ServiceMonitor.class, row -> !row.hasStatus()),
                (row, reads) -> Optional.of(row))
            .subscribe(
                store,
                problems,
                Runnable::run,
                (rows, changes) -> changes.forEach(one -> one.after().ifPresent(this::mark)));
  }

  /** Marks a row whose check may have a new result. */
  void mark(UUID row) {
    writer.putAll(row, snapshot -> creation(row, snapshot).orElseGet(() -> edits(row, snapshot)));
  }

  /** A new row gets its status in a second commit, because Octavia notices only changes of rows. */
  private Optional<List<Operation>> creation(UUID row, Snapshot snapshot) {
    var wanted =
        checks
            .apply(row)
            .or(() -> idle.getOrDefault(row, Optional.empty()))
            .filter(ServiceMonitor::hasStatus);
    if (wanted.isEmpty() || snapshot.get(ServiceMonitor.class, row).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(List.of(Edit.put(row, wanted.get().toBuilder().clearStatus().build())));
  }

  /** Marks all rows after a change of the checks. */
  void follow(Map<UUID, CheckedService> services, Ownership owners, Snapshot snapshot) {
    idle.clear();
    reports.clear();
    services.forEach(
        (row, service) -> {
          mark(row);
          reports.put(row, service.reports());
          if (owners.owns(owner(row, service))) {
            unchecked(service)
                .map(status -> service.row(Optional.of(status)))
                .ifPresent(wanted -> idle.put(row, Optional.of(wanted)));
          }
        });
    for (var row : snapshot.rows(ServiceMonitor.class).keySet()) {
      if (!services.containsKey(row) && owners.owns(row.toString())) {
        mark(row);
        idle.put(row, Optional.empty());
      }
    }
  }

  /** The name by which the work for a service is assigned. */
  private static String owner(UUID row, CheckedService service) {
    return service.place().map(Place::chassisName).orElse(row.toString());
  }

  /** The status of a service that cannot be checked; empty if it can. */
  private static Optional<String> unchecked(CheckedService service) {
    if (service.place().isEmpty()) {
      return Optional.of(ServiceCheck.OFFLINE);
    }
    return service.place().filter(place -> place.mac() == 0).map(place -> "error");
  }

  @Override
  public void close() {
    newRows.close();
  }

  /** Writes marked rows before the next tick. */
  void flush() {
    writer.flush();
  }

  private List<Operation> edits(UUID row, Snapshot snapshot) {
    var checked = checks.apply(row);
    if (checked.isEmpty() && !idle.containsKey(row)) {
      return List.of();
    }
    var wanted = checked.isPresent() ? checked : idle.get(row);
    var edits = new ArrayList<Operation>();
    if (!wanted.equals(snapshot.get(ServiceMonitor.class, row))) {
      edits.add(
          wanted
              .map(message -> Edit.put(row, message))
              .orElseGet(() -> Edit.delete(ServiceMonitor.class, row)));
    }
    wanted
        .filter(ServiceMonitor::hasStatus)
        .ifPresent(
            message -> report(reports.getOrDefault(row, List.of()), message, snapshot, edits));
    return edits;
  }

  private static void report(
      List<UUID> reports, ServiceMonitor monitor, Snapshot snapshot, List<Operation> edits) {
    var status = LogicalSwitchPortHealthCheck.newBuilder().setStatus(monitor.getStatus()).build();
    for (var report : reports) {
      snapshot
          .get(LogicalSwitchPortHealthCheck.class, report)
          .filter(written -> !written.getStatus().equals(monitor.getStatus()))
          .ifPresent(written -> edits.add(Edit.update(report, status, "status")));
    }
  }
}
