package io.heddle.engine;

import io.heddle.model.schema.Index;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;

/** Keys of domains that may have been added or removed by one update. */
final class DomainChanges {
  private record Arrival(UUID uuid, boolean existed, Optional<Row> row) {}

  /** By kind. Each row is looked up only once, because many domains are rows of the same kind. */
  private final Map<Kind, List<Arrival>> rows = new HashMap<>();

  private final VisibleRows now;
  private final Map<Relation<?, ?>, RelationState> relations;
  private final Map<Facts<?, ?>, RelationUpdater> facts;

  DomainChanges(
      VisibleRows now,
      Map<Relation<?, ?>, RelationState> relations,
      Map<Facts<?, ?>, RelationUpdater> facts) {
    this.now = now;
    this.relations = relations;
    this.facts = facts;
  }

  /** The kinds, relations and facts whose changes can change a domain. */
  static List<Object> sources(Domain<?> domain) {
    if (domain instanceof Domain.Rows of) {
      return of.gate().isEmpty() ? List.of(of.kind()) : List.of(of.kind(), of.gate().get());
    } else if (domain instanceof Domain.Keys<?> keys) {
      return List.of(keys.relation());
    } else if (domain instanceof Domain.Indexed of) {
      return List.of(of.index().kind(), of.values());
    }
    return domain instanceof Domain.Answers<?, ?> answers ? List.of(answers.facts()) : List.of();
  }

  /** Whether a row is a key of a domain, by the present values of the relations. */
  static boolean includes(
      Domain<?> domain, Optional<Row> row, Map<Relation<?, ?>, RelationState> relations) {
    if (row.isEmpty()) {
      return false;
    } else if (domain instanceof Domain.Rows of) {
      return of.kind().equals(row.get().kind())
          && isOpen(of.gate().map(relations::get))
          && of.test().test(row.get().value());
    }
    return domain instanceof Domain.Indexed of
        && of.index().kind().equals(row.get().kind())
        && !relations.get(of.values()).of(of.index().key(row.get().value()).value()).isEmpty();
  }

  private static boolean isOpen(Optional<RelationState> gate) {
    return gate.isEmpty() || !gate.get().of(new Domain.Once()).isEmpty();
  }

  void add(Change change) {
    var row = now.row(change.kind(), change.uuid());
    rows.computeIfAbsent(change.kind(), k -> new ArrayList<>())
        .add(new Arrival(change.uuid(), change.before().isPresent(), row));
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
      inRows(of, each);
    } else if (domain instanceof Domain.Indexed of) {
      inIndex(of.index(), relations.get(of.values()), each);
    } else if (domain instanceof Domain.Keys<?> keys) {
      relations.get(keys.relation()).forEachKeyChange(each);
    } else if (domain instanceof Domain.Answers<?, ?> answers) {
      facts.get(answers.facts()).forEachKeyChange(answers.key(), each);
    } else {
      each.accept(domain, true);
    }
  }

  private void inRows(Domain.Rows of, BiConsumer<Object, Boolean> each) {
    var gate = of.gate().map(relations::get);
    boolean open = isOpen(gate);
    var arrivals = rows.getOrDefault(of.kind(), List.of());
    if (gate.filter(RelationState::hasKeyChanges).isPresent()) {
      arrivals = new ArrayList<>(arrivals);
      for (var uuid : now.all(of.kind())) {
        arrivals.add(new Arrival(uuid, true, now.row(of.kind(), uuid)));
      }
    }
    for (var arrival : arrivals) {
      boolean exists =
          open && arrival.row().isPresent() && of.test().test(arrival.row().get().value());
      if (exists || arrival.existed()) {
        each.accept(arrival.uuid(), exists);
      }
    }
  }

  private void inIndex(Index index, RelationState values, BiConsumer<Object, Boolean> each) {
    values.forEachKeyChange(
        (value, exists) ->
            now.index(new IndexKey(index.kind(), index.name(), (String) value))
                .forEach(uuid -> each.accept(uuid, exists)));
    for (var arrival : rows.getOrDefault(index.kind(), List.of())) {
      var value = arrival.row().map(row -> index.key(row.value()).value());
      each.accept(arrival.uuid(), value.isPresent() && !values.of(value.get()).isEmpty());
    }
  }
}
