package io.heddle.feature.multicast;

import io.heddle.model.state.Snapshot;
import io.heddle.model.store.BatchWriter;
import io.heddle.model.store.BatchWriter.Batches;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.util.Optional;

/** Writes memberships. Ports take turns, so that no VM delays the memberships of others. */
final class MembershipWriter {
  private final Store store;
  private final BatchWriter<Membership> writer;

  MembershipWriter(Store store, Scheduler scheduler, Loop loop) {
    var batches =
        new Batches<>(MulticastLimits.EDITS_PER_COMMIT, MulticastLimits.TICK, Membership::port);
    this.store = store;
    this.writer = new BatchWriter<>("multicast memberships", store, scheduler, loop, batches);
  }

  /**
   * @param protocol the protocol by which the VM joined; empty if it has left
   */
  void write(Membership membership, Optional<String> protocol) {
    if (writer.hasRoom(membership, MulticastLimits.WAITING)
        || (protocol.isEmpty() && membership.row(store.snapshot()).isPresent())) {
      writer.put(membership, snapshot -> edit(snapshot, membership, protocol));
    }
  }

  private static Optional<Operation> edit(
      Snapshot snapshot, Membership membership, Optional<String> protocol) {
    var known = membership.row(snapshot);
    if (protocol.isEmpty()) {
      return known.map(uuid -> Edit.delete(IgmpGroup.class, uuid));
    }
    boolean deleted = snapshot.row(LogicalSwitchPort.class, membership.port()).isEmpty();
    return known.isPresent() || deleted
        ? Optional.empty()
        : Optional.of(
            Edit.put(
                IgmpGroup.newBuilder()
                    .setPort(membership.port().toString())
                    .setAddress(membership.address())
                    .setProtocol(protocol.get())
                    .build()));
  }
}
