package io.heddle.engine;

import io.heddle.model.schema.Kind;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;

/** Keys of domains that may have been added or removed by one update. */
final class DomainChanges {
  private record Arrival(UUID uuid, boolean exists) {}

  /** By kind. Each row is looked up only once, because many domains are rows of the same kind. */
  private final Map<Kind, List<Arrival>> rows = new HashMap<>();

  private final Map<Relation<?, ?>, RelationState> relations;

  DomainChanges(
      Snapshot now, Collection<Change> changes, Map<Relation<?, ?>, RelationState> relations) {
    this.relations = relations;
    for (var change : changes) {
      boolean exists = now.row(change.kind(), change.uuid()).isPresent();
      rows.computeIfAbsent(change.kind(), k -> new ArrayList<>())
          .add(new Arrival(change.uuid(), exists));
    }
  }

  /** The kinds of the changed rows. */
  Set<Kind> kinds() {
    return rows.keySet();
  }

  /**
   * @param each receives a key and whether it exists now; may also receive unchanged keys
   */
  void in(Domain<?> domain, BiConsumer<Object, Boolean> each) {
    if (domain instanceof Domain.Rows of) {
      for (var arrival : rows.getOrDefault(of.kind(), List.of())) {
        each.accept(arrival.uuid(), arrival.exists());
      }
    } else if (domain instanceof Domain.Keys<?> keys) {
      relations.get(keys.relation()).forEachKeyChange(each);
    } else {
      each.accept(domain, true);
    }
  }
}
