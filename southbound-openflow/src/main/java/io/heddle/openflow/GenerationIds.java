package io.heddle.openflow;

import io.heddle.model.cluster.Ownership;
import io.heddle.model.cluster.RoleGenerations;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.Chassis;
import io.heddle.v1.RoleGeneration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Raises the cluster's generation IDs above those that switches remember from another cluster. */
final class GenerationIds {
  private static final Logger LOG = LoggerFactory.getLogger(GenerationIds.class);

  /** The reason why another controller still is the switch's master. */
  static final String OBSTACLE =
      "another controller with a later generation is its master; this ends by itself, unless another"
          + " cluster manages the host too: compare ovs-vsctl get-controller with heddlectl cluster";

  private final Store store;

  GenerationIds(Store store) {
    this.store = store;
  }

  /**
   * Commits a generation ID above the one that a switch remembers. The switch of a chassis that
   * this member owns refused the member's ID. All members learn the new ID from the commit. If the
   * commit fails, because there is no majority or another member owns the chassis by now, the
   * caller asks the switch again later.
   *
   * @param latest generation ID that the switch remembers
   * @param answered called unless the store is unavailable. A member without a majority must not
   *     blame the switch's master, which probably is a member with a majority
   */
  void surpass(
      Snapshot network, Ownership ownership, UUID chassis, long latest, Runnable answered) {
    if (!ownership.owns(name(network, chassis))) {
      answered.run();
      return;
    }
    BackgroundTasks.whenComplete(
        store.commit(RoleGenerations.surpass(network, ownership, chassis, latest)),
        (outcome, failure) -> {
          if (failure == null) {
            answered.run();
          }
          if (failure != null || outcome instanceof Outcome.Refused) {
            LOG.info(
                "Chassis {}: could not get a generation later than {}: {}",
                chassis,
                Long.toUnsignedString(latest),
                failure == null ? outcome : failure.toString());
          }
        });
  }

  private static String name(Snapshot network, UUID chassis) {
    return network.row(Chassis.class, chassis).map(Row::name).orElse("");
  }

  /** Chassis whose own generation ID has changed. */
  static Set<UUID> changed(List<Change> changes) {
    return changes.stream()
        .filter(c -> c.kind().type() == RoleGeneration.class)
        .flatMap(c -> c.after().stream())
        .map(row -> UUID.fromString(row.as(RoleGeneration.class).getChassis()))
        .collect(Collectors.toSet());
  }
}
