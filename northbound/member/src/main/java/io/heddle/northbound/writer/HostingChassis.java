package io.heddle.northbound.writer;

import io.heddle.model.cluster.Membership;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Writes the chassis that is the gateway of a router's port to {@code status:hosting-chassis}, as
 * ovn-northd does for ports with a gateway of their own.
 */
public final class HostingChassis extends LeaderWriter {

  /**
   * Limit on ports that are checked at once. A new leader checks all, and commits wait meanwhile.
   */
  private static final int PORTS_AT_ONCE = 1_000;

  private final Store store;
  private final Scheduler scheduler;

  // Guarded by this.
  private final Set<UUID> unchecked = new LinkedHashSet<>();
  private Snapshot before;

  public HostingChassis(Store store, Membership membership, Scheduler scheduler) {
    super(store.valid(), membership, "the gateways of router ports", scheduler);
    this.store = store.valid();
    this.scheduler = scheduler;
    Store.Subscription commits;
    synchronized (this) {
      commits = this.store.subscribe(this::committed);
      before = commits.from();
    }
    start(commits);
  }

  private void committed(Snapshot after, List<Change> changes) {
    synchronized (this) {
      if (leading()) {
        for (var change : changes) {
          unchecked.addAll(
              change.kind().type() == ClusterVersion.class
                  ? all(after)
                  : GatewayChoice.affected(before, after, change));
        }
      }
      before = after;
    }
    write();
  }

  private static Set<UUID> all(Snapshot snapshot) {
    return snapshot.rows(LogicalRouterPort.class).keySet();
  }

  @Override
  protected void leadershipChanged(boolean leads) {
    unchecked.clear();
    if (leads) {
      unchecked.addAll(all(store.snapshot()));
    }
  }

  /** A port may have been deleted at the same time, which refuses the whole transaction. */
  @Override
  protected void failed() {
    unchecked.addAll(all(store.snapshot()));
  }

  @Override
  protected Optional<Transaction> next() {
    var snapshot = store.snapshot();
    if (FormatVersion.of(snapshot) < FormatVersion.HOSTING_CHASSIS) {
      return Optional.empty();
    }
    var edits = new ArrayList<Operation>();
    for (var port : unchecked.stream().limit(PORTS_AT_ONCE).toList()) {
      edit(port, snapshot).ifPresent(edits::add);
      unchecked.remove(port);
    }
    if (edits.isEmpty() && !unchecked.isEmpty()) {
      scheduler.after(Duration.ofMillis(1), this::write);
    }
    return edits.isEmpty() ? Optional.empty() : Optional.of(Edit.observation(edits));
  }

  private static Optional<Operation> edit(UUID uuid, Snapshot snapshot) {
    var port = snapshot.get(LogicalRouterPort.class, uuid);
    if (port.isEmpty()) {
      return Optional.empty();
    }
    var status = new HashMap<>(port.get().getStatusMap());
    var gateway =
        Optional.of(GatewayChoice.of(uuid, port.get(), snapshot))
            .filter(GatewayChoice::isOfPort)
            .flatMap(choice -> choice.active(snapshot))
            .flatMap(chassis -> snapshot.get(Chassis.class, chassis));
    status.remove(GatewayChoice.HOSTING_CHASSIS);
    gateway.ifPresent(chassis -> status.put(GatewayChoice.HOSTING_CHASSIS, chassis.getName()));
    return status.equals(port.get().getStatusMap())
        ? Optional.empty()
        : Optional.of(
            Edit.update(
                uuid, LogicalRouterPort.newBuilder().putAllStatus(status).build(), "status"));
  }
}
