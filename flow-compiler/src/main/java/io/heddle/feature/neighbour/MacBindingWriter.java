package io.heddle.feature.neighbour;

import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.model.net.Address;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.BatchWriter;
import io.heddle.model.store.BatchWriter.Batches;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.MacBinding;
import io.heddle.v1.Operation;
import java.util.Optional;

/** Writes the newest learned MAC address of each neighbour. Router ports take turns. */
final class MacBindingWriter {
  private final BatchWriter<Neighbour> writer;

  MacBindingWriter(Store store, Scheduler scheduler, Loop loop) {
    var batches =
        new Batches<>(
            NeighbourLimits.EDITS_PER_COMMIT, NeighbourLimits.TICK, Neighbour::routerPort);
    this.writer = new BatchWriter<>("MAC bindings", store, scheduler, loop, batches);
  }

  /**
   * @param mac empty if none is known any more
   */
  void write(Neighbour neighbour, Optional<Long> mac) {
    writer.put(neighbour, snapshot -> edit(snapshot, neighbour, mac));
  }

  private static Optional<Operation> edit(
      Snapshot snapshot, Neighbour neighbour, Optional<Long> mac) {
    var ip = neighbour.ip().toString();
    var row = MacBinding.newBuilder().setLogicalPort(neighbour.routerPort()).setIp(ip);
    var key = neighbour.routerPort() + "," + ip;
    var known = snapshot.index(MacBinding.class, "logical_port,ip", key).stream().findFirst();
    if (mac.isEmpty()) {
      return known.map(uuid -> Edit.delete(MacBinding.class, uuid));
    }
    row.setMac(Address.mac(mac.get()).toString());
    return Optional.of(
        known
            .map(uuid -> Edit.update(uuid, row.build(), "mac"))
            .orElseGet(() -> Edit.put(row.build())));
  }
}
