package io.heddle.feature.multicast;

import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.punt.FairChanges;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes memberships to the database, one commit at a time. A write without a known outcome is
 * repeated. Ports take turns, so that no VM delays the memberships of others.
 */
final class MembershipWriter {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipWriter.class);

  private final Store store;

  // Guarded by this.

  /** By membership, the protocol by which the VM joined; empty if it has left. */
  private final FairChanges<Membership, Optional<String>> unwritten =
      new FairChanges<>(Membership::port);

  private int most = MulticastLimits.EDITS_PER_COMMIT;
  private boolean writing;

  MembershipWriter(Store store) {
    this.store = store;
  }

  synchronized void write(Membership membership, Optional<String> protocol) {
    boolean joining = unwritten.get(membership).filter(Optional::isPresent).isPresent();
    if (protocol.isEmpty() && joining && membership.row(store.snapshot()).isEmpty()) {
      unwritten.remove(membership);
    } else if (protocol.isEmpty() || unwritten.hasRoom(membership, MulticastLimits.WAITING)) {
      unwritten.put(membership, protocol);
    }
  }

  /** Whether {@link #flush} must be called again. */
  synchronized boolean isBusy() {
    return writing || !unwritten.isEmpty();
  }

  void flush() {
    var batch = take();
    if (!batch.isEmpty()) {
      commit(batch);
    }
  }

  private synchronized Map<Membership, Optional<String>> take() {
    return writing ? Map.of() : unwritten.take(most);
  }

  private void commit(Map<Membership, Optional<String>> batch) {
    var edits = new ArrayList<Operation>();
    var snapshot = store.snapshot();
    batch.forEach((member, protocol) -> edit(snapshot, member, protocol).ifPresent(edits::add));
    if (edits.isEmpty()) {
      return;
    }
    synchronized (this) {
      writing = true;
    }
    BackgroundTasks.whenComplete(
        store.commit(Edit.observation(edits)), (outcome, fault) -> done(batch, outcome));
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

  /**
   * Repeats a commit without an outcome. After a refusal, for example because a port was deleted
   * meanwhile, it commits fewer at once until it has found the cause.
   */
  private synchronized void done(Map<Membership, Optional<String>> batch, Outcome outcome) {
    writing = false;
    if (outcome instanceof Outcome.Refused refused) {
      if (batch.size() == 1) {
        LOG.warn("a multicast membership was not written: {}", refused);
        return;
      }
      most = (batch.size() + 1) / 2;
    } else if (outcome != null) {
      most = MulticastLimits.EDITS_PER_COMMIT;
      return;
    }
    batch.forEach(unwritten::restore);
  }
}
