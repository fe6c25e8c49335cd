package io.heddle.engine;

import io.heddle.runtime.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Updates all relations that are derived from the same facts. */
final class RelationUpdater {
  private record Move(Optional<Object> before, Optional<Object> after) {}

  private final Facts<?, ?> facts;
  private final Graph graph;
  private final List<RelationState> relations = new ArrayList<>();
  private final Agenda<?> agenda;
  private final int position;
  private final OutdatedRoots outdatedRoots;
  private final List<Runnable> conclusions = new ArrayList<>();
  private final Consumer<Facts<?, ?>> changed;

  /** The answers that have changed in this update, if a domain follows them. */
  private List<Move> moves = new ArrayList<>();

  private boolean isDomain;

  /**
   * @param position its own in the agenda
   * @param changed is called at the first change in each update, if a domain follows the answers
   */
  RelationUpdater(
      Facts<?, ?> facts,
      Graph graph,
      Agenda<?> agenda,
      int position,
      Consumer<Facts<?, ?>> changed) {
    this.changed = changed;
    this.facts = facts;
    this.graph = graph;
    this.agenda = agenda;
    this.position = position;
    this.outdatedRoots =
        new OutdatedRoots(
            (before, after) -> move(before, Optional.of(after)), () -> agenda.schedule(position));
  }

  int position() {
    return position;
  }

  void add(RelationState relation) {
    relations.add(relation);
  }

  /** Adds work that follows each {@link #settle}. */
  void conclude(Runnable work) {
    conclusions.add(work);
  }

  /** Whether the relations can be read. During an update, only earlier relations can. */
  boolean settled() {
    return agenda.hasPassed(position);
  }

  void settle(DomainChanges domainChanges, Workers workers) {
    domainChanges.in(facts.of(), (subject, exists) -> follow(facts, subject, exists));
    outdatedRoots.answerNew(graph, workers);
    outdatedRoots.drain(graph::validate);
    conclusions.forEach(Runnable::run);
  }

  /** Prepares for {@link #forEachKeyChange}. */
  void keepChanges() {
    isDomain = true;
  }

  /** Passes on the keys that answers have gained (true) or lost (false) in this update. */
  @SuppressWarnings("unchecked") // The function is one of these answers.
  <A, K> void forEachKeyChange(Function<A, Optional<K>> key, BiConsumer<Object, Boolean> each) {
    for (var move : moves) {
      var before = ((Optional<A>) move.before()).flatMap(key);
      var after = ((Optional<A>) move.after()).flatMap(key);
      if (!before.equals(after)) {
        before.ifPresent(lost -> each.accept(lost, false));
        after.ifPresent(gained -> each.accept(gained, true));
      }
    }
  }

  void endUpdate() {
    moves = new ArrayList<>();
  }

  @SuppressWarnings("unchecked")
  private <S> void follow(Facts<S, ?> of, Object subject, boolean exists) {
    var query = of.question().apply((S) subject);
    if (!exists) {
      graph.release(query).ifPresent(root -> move(root.answer(), Optional.empty()));
      return;
    }
    var memo = graph.memo(query);
    if (!memo.root()) {
      memo.becomeRoot(outdatedRoots);
      move(Optional.empty(), memo.answer());
    }
  }

  private void move(Optional<Object> before, Optional<Object> after) {
    if (before.isEmpty() && after.isEmpty()) {
      return;
    }
    for (int i = 0; i < relations.size(); i++) {
      relations.get(i).move(before, after);
    }
    if (isDomain) {
      if (moves.isEmpty()) {
        changed.accept(facts);
      }
      moves.add(new Move(before, after));
    }
  }
}
