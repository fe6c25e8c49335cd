package io.heddle.feature.health;

import io.heddle.feature.function.FunctionGroups;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.NetworkFunctionGroup;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the active function of each group to its row. Hosts do not wait for this. It shows the
 * function to clients, and keeps it active when one with a lower ID works again.
 */
final class ActiveFunctions {
  private static final Logger LOG = LoggerFactory.getLogger(ActiveFunctions.class);

  private final Store store;
  private final Function<Snapshot, Ownership> ownership;

  // Guarded by this.
  private long seen = -1;
  private boolean writing;

  ActiveFunctions(Store store, Function<Snapshot, Ownership> ownership) {
    this.store = store;
    this.ownership = ownership;
  }

  /** Writes the rows that are out of date, unless a commit is under way. */
  synchronized void write() {
    var snapshot = store.snapshot();
    if (writing || snapshot.revision() == seen) {
      return;
    }
    seen = snapshot.revision();
    var edits = edits(snapshot);
    if (!edits.isEmpty()) {
      writing = true;
      BackgroundTasks.whenComplete(
          store.commit(Edit.observation(edits)), (outcome, fault) -> written(outcome));
    }
  }

  /** Whether {@link #write} must be called again. */
  synchronized boolean isBusy() {
    return writing || seen != store.snapshot().revision();
  }

  private List<Operation> edits(Snapshot snapshot) {
    var edits = new ArrayList<Operation>();
    for (var row : snapshot.rows(NetworkFunctionGroup.class).values()) {
      var group = row.as(NetworkFunctionGroup.class);
      var wanted = NetworkFunctionGroup.newBuilder();
      FunctionGroups.active(group, snapshot)
          .ifPresent(function -> wanted.setNetworkFunctionActive(function.uuid().toString()));
      if (!wanted.getNetworkFunctionActive().equals(group.getNetworkFunctionActive())
          && ownership.apply(snapshot).owns(row.uuid().toString())) {
        edits.add(Edit.update(row.uuid(), wanted.build(), "network_function_active"));
      }
    }
    return edits;
  }

  /**
   * @param outcome null if it is not known; then the next call tries again
   */
  private synchronized void written(Outcome outcome) {
    writing = false;
    if (outcome instanceof Outcome.Refused refused) {
      LOG.warn("active network functions were not written: {}", refused);
    } else {
      seen = -1;
    }
  }
}
