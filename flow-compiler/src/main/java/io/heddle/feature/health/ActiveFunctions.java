package io.heddle.feature.health;

import io.heddle.feature.function.FunctionGroups;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.BatchWriter;
import io.heddle.model.store.BatchWriter.Batches;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.NetworkFunctionGroup;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Writes the active function of each group to its row. Hosts do not wait for this. It shows the
 * function to clients, and keeps it active when one with a lower ID works again.
 */
final class ActiveFunctions {

  private final Function<Snapshot, Ownership> ownership;
  private final BatchWriter<String> writer;

  ActiveFunctions(
      Store store, Function<Snapshot, Ownership> ownership, Scheduler scheduler, Loop loop) {
    var batches = new Batches<String>(1, HealthLimits.TICK);
    this.ownership = ownership;
    this.writer = new BatchWriter<>("active network functions", store, scheduler, loop, batches);
  }

  /** Queues a comparison of all groups, since any commit may change their active functions. */
  void follow(Snapshot snapshot) {
    if (!snapshot.rows(NetworkFunctionGroup.class).isEmpty()) {
      writer.putAll("all groups", this::edits);
    }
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
}
