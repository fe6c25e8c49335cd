package io.heddle.feature.health;

import io.heddle.model.cluster.Ownership;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.LogicalSwitchPortHealthCheck;
import io.heddle.v1.Operation;
import io.heddle.v1.ServiceMonitor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the results of checks to rows, one commit at a time. Failed writes are repeated. */
final class MonitorRows {
  private static final Logger LOG = LoggerFactory.getLogger(MonitorRows.class);

  private final Store store;

  // Guarded by this.
  private final Set<UUID> marked = new HashSet<>();

  /** Rows that this member writes although it does no check for them; empty to delete the row. */
  private final Map<UUID, Optional<ServiceMonitor>> idle = new HashMap<>();

  /** The {@link LogicalSwitchPortHealthCheck} rows that have the status of a row, too. */
  private final Map<UUID, List<UUID>> reports = new HashMap<>();

  private boolean writing;

  MonitorRows(Store store) {
    this.store = store;
  }

  /** Marks a row whose check may have a new result. */
  synchronized void mark(UUID row) {
    marked.add(row);
  }

  /** Marks all rows after a change of the checks. */
  synchronized void follow(
      Map<UUID, CheckedService> services, Ownership owners, Snapshot snapshot) {
    idle.clear();
    reports.clear();
    services.forEach(
        (row, service) -> {
          marked.add(row);
          reports.put(row, service.reports());
          if (owners.owns(owner(row, service))) {
            unchecked(service)
                .map(status -> service.row(Optional.of(status)))
                .ifPresent(wanted -> idle.put(row, Optional.of(wanted)));
          }
        });
    for (var row : snapshot.rows(ServiceMonitor.class).keySet()) {
      if (!services.containsKey(row) && owners.owns(row.toString())) {
        marked.add(row);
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

  /**
   * Writes the marked rows that differ from what they should be.
   *
   * @param checks returns the row of a check of this member; empty for other rows
   */
  void write(Function<UUID, Optional<ServiceMonitor>> checks) {
    var edits = new LinkedHashMap<UUID, List<Operation>>();
    var snapshot = store.snapshot();
    for (var row : take()) {
      var changes = edits(row, checks.apply(row), snapshot);
      if (changes.isEmpty()) {
        unmark(row);
      } else if (edits.size() < HealthLimits.EDITS_PER_COMMIT) {
        edits.put(row, changes);
      }
    }
    if (!edits.isEmpty()) {
      commit(edits);
    }
  }

  /** Whether {@link #write} must be called again. */
  synchronized boolean isBusy() {
    return !marked.isEmpty();
  }

  /** The marked rows; none while a commit is under way. */
  private synchronized List<UUID> take() {
    return writing ? List.of() : List.copyOf(marked);
  }

  private synchronized void unmark(UUID row) {
    marked.remove(row);
  }

  private synchronized List<Operation> edits(
      UUID row, Optional<ServiceMonitor> checked, Snapshot snapshot) {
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

  private void commit(Map<UUID, List<Operation>> edits) {
    synchronized (this) {
      writing = true;
    }
    BackgroundTasks.whenComplete(
        store.commit(Edit.observation(edits.values().stream().flatMap(List::stream).toList())),
        (outcome, fault) -> written(edits.keySet(), outcome));
  }

  /** Rows stay marked until the next look finds them up to date. */
  private synchronized void written(Set<UUID> rows, Outcome outcome) {
    writing = false;
    if (outcome instanceof Outcome.Refused refused) {
      // The next result of each check marks its row again.
      marked.removeAll(rows);
      LOG.warn("results of health checks were not written: {}", refused);
    }
  }
}
