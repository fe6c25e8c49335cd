package io.heddle.feature.neighbour;

import inet.ipaddr.mac.MACAddress;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.punt.FairChanges;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.MacBinding;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes learned MAC addresses to the database, one commit at a time, and only the newest of each
 * neighbour. A write without a known outcome is repeated. Router ports take turns.
 */
final class MacBindingWriter {
  private static final Logger LOG = LoggerFactory.getLogger(MacBindingWriter.class);

  private final Store store;
  private final FairChanges<Neighbour, Optional<Long>> unwritten =
      new FairChanges<>(Neighbour::routerPort);
  private boolean writing;

  MacBindingWriter(Store store) {
    this.store = store;
  }

  /**
   * @param mac empty if none is known any more
   */
  synchronized void write(Neighbour neighbour, Optional<Long> mac) {
    unwritten.put(neighbour, mac);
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

  private synchronized Map<Neighbour, Optional<Long>> take() {
    var batch = unwritten.take(writing ? 0 : NeighbourLimits.EDITS_PER_COMMIT);
    writing |= !batch.isEmpty();
    return batch;
  }

  private void commit(Map<Neighbour, Optional<Long>> batch) {
    var edits = new ArrayList<Operation>();
    var snapshot = store.snapshot();
    batch.forEach((neighbour, mac) -> edit(snapshot, neighbour, mac).ifPresent(edits::add));
    BackgroundTasks.whenComplete(
        store.commit(Edit.observation(edits)), (outcome, fault) -> done(batch, outcome));
  }

  /** Queues the batch again if the store returned no outcome. */
  private synchronized void done(Map<Neighbour, Optional<Long>> batch, Outcome outcome) {
    writing = false;
    if (outcome == null) {
      batch.forEach(unwritten::restore);
    } else if (outcome instanceof Outcome.Refused refused) {
      // The packets that needed these addresses have been sent. The next ones start a new search.
      LOG.warn("{} MAC bindings were not written: {}", batch.size(), refused);
    }
  }

  private static Optional<Operation> edit(
      Snapshot snapshot, Neighbour neighbour, Optional<Long> mac) {
    var ip = Links.address(neighbour.ip()).toCanonicalString();
    var row = MacBinding.newBuilder().setLogicalPort(neighbour.routerPort()).setIp(ip);
    var key = neighbour.routerPort() + "," + ip;
    var known = snapshot.index(MacBinding.class, "logical_port,ip", key).stream().findFirst();
    if (mac.isEmpty()) {
      return known.map(uuid -> Edit.delete(MacBinding.class, uuid));
    }
    if (!FormatVersion.allowsMac(FormatVersion.of(snapshot), mac.get())) {
      return Optional.empty();
    }
    row.setMac(new MACAddress(mac.get()).toColonDelimitedString());
    return Optional.of(
        known
            .map(uuid -> Edit.update(uuid, row.build(), "mac"))
            .orElseGet(() -> Edit.put(row.build())));
  }
}
