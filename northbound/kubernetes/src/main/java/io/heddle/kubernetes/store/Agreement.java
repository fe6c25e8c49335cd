package io.heddle.kubernetes.store;

import io.heddle.kubernetes.object.ObjectId;
import io.heddle.model.schema.Kind;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Compares a follower's desired rows with those that the leader writes. A row may differ because
 * the leader has not written it yet, which is harmless. If it was written and still differs, the
 * follower lacks a change of an object, or has made another choice. It must not take over then.
 */
public final class Agreement {
  private final DesiredRows desired;

  /** The rows that were written since they were last as desired. */
  private final Set<UUID> written = new HashSet<>();

  /** The rows that differed at their last comparison. */
  private final Map<UUID, Kind> different = new HashMap<>();

  public Agreement(DesiredRows desired) {
    this.desired = desired;
  }

  /**
   * Notes a change of the store. The first must be no later than the list of objects.
   *
   * @return the object whose desired row it concerns
   */
  public Optional<ObjectId> changed(Change change) {
    if (change.sides().noneMatch(OwnedRows::isOwned)) {
      return Optional.empty();
    }
    written.add(change.uuid());
    desired.check(change);
    return desired.owner(change.uuid()).flatMap(DesiredRows.Owner::subject).map(Part.Subject::id);
  }

  /** Compares the rows that have changed on either side. */
  public void compare(Snapshot snapshot) {
    var rows = desired.takeUnchecked();
    var difference = new RowDifference(desired, snapshot, Set.of(), Set.of(), rows);
    var open = new HashSet<UUID>();
    difference.steps(Integer.MAX_VALUE).forEach(step -> open.add(step.uuid()));
    rows.forEach(
        (uuid, kind) -> {
          if (open.contains(uuid)) {
            different.put(uuid, kind);
          } else {
            different.remove(uuid);
            written.remove(uuid);
          }
        });
    difference.kept().keySet().forEach(row -> different.put(row.uuid(), row.kind()));
  }

  /** Returns the rows that contradicted the store at the last {@link #compare}. */
  public Set<UUID> contradictions() {
    return Set.copyOf(written);
  }

  /** Leaves the differences to a {@link RowWriter}. */
  public void end() {
    different.forEach(desired::check);
  }
}
