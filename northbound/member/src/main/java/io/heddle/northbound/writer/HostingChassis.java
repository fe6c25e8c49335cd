package io.heddle.northbound.writer;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.model.cluster.Membership;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.AllRows;
import io.heddle.model.store.BatchWriter;
import io.heddle.model.store.BatchWriter.Batches;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Assembly;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.Operation;
import java.util.HashMap;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Writes the chassis that is the gateway of a router's port to {@code status:hosting-chassis}, as
 * ovn-northd does for ports with a gateway of their own.
 */
public final class HostingChassis implements AutoCloseable {
  private static final int PORTS_AT_ONCE = 1_000;

  private final Assembly parts = new Assembly();

  public HostingChassis(
      Store store, Membership membership, Problems problems, Scheduler scheduler) {
    var loop = parts.add(scheduler.loop("heddle-hosting-chassis"));
    var batches = new Batches<UUID>(PORTS_AT_ONCE, BatchWriter.NO_DELAY);
    var writer =
        new BatchWriter<>("the gateways of router ports", store.valid(), scheduler, loop, batches);
    Consumer<UUID> write =
        port ->
            writer.put(
                port, rows -> membership.view().leads() ? edit(port, rows) : Optional.empty());
    var stale =
        new LiveQuery<>(
            "status:hosting-chassis", Domain.rows(LogicalRouterPort.class), HostingChassis::edit);
    // A port can be stale again with the same answer, so the changed answers are not enough.
    Runnable writeAll = () -> stale.answers().keySet().forEach(write);
    parts.add(
        stale.subscribe(
            store,
            problems,
            loop.delayed(Timings.GATHERING),
            rows -> !stale.answers().isEmpty(),
            (rows, changes) -> writeAll.run()));
    parts.add(membership.subscribe(view -> loop.execute(writeAll)));
  }

  @Override
  public void close() {
    parts.close();
  }

  private static Optional<Operation> edit(UUID uuid, AllRows snapshot) {
    var port = snapshot.get(LogicalRouterPort.class, uuid);
    if (port.isEmpty()) {
      return Optional.empty();
    }
    var status = new HashMap<>(port.get().getStatusMap());
    var gateway =
        Optional.of(GatewayChoice.of(uuid, port.get(), snapshot))
            .filter(GatewayChoice::isOfPort)
            .flatMap(choice -> choice.sharedActive(snapshot))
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
