package io.heddle.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Updates all relations that are derived from the same facts. */
final class RelationUpdater {
  private final Facts<?, ?> facts;
  private final Graph graph;
  private final List<RelationState> relations = new ArrayList<>();
  private final Agenda<?> agenda;
  private final int position;
  private final OutdatedRoots outdatedRoots;
  private final List<Runnable> conclusions = new ArrayList<>();

  /**
   * @param position its own in the agenda
   */
  RelationUpdater(Facts<?, ?> facts, Graph graph, Agenda<?> agenda, int position) {
    this.facts = facts;
    this.graph = graph;
    this.agenda = agenda;
    this.position = position;
    this.outdatedRoots = new OutdatedRoots(this::answered, () -> agenda.schedule(position));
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

  void settle(DomainChanges domainChanges) {
    domainChanges.in(facts.of(), (subject, exists) -> follow(facts, subject, exists));
    outdatedRoots.drain(graph::validate);
    conclusions.forEach(Runnable::run);
  }

  @SuppressWarnings("unchecked")
  private <S> void follow(Facts<S, ?> of, Object subject, boolean exists) {
    var memo = graph.memo(of.question().apply((S) subject));
    if (exists) {
      if (!memo.root()) {
        memo.becomeRoot(outdatedRoots);
        move(Optional.empty(), memo.answer());
      }
    } else {
      if (memo.root()) {
        move(memo.answer(), Optional.empty());
      }
      graph.release(memo);
    }
  }

  private void answered(Optional<Object> before, Object after) {
    if (before.isPresent()) {
      move(before, Optional.of(after));
      return;
    }
    for (int i = 0; i < relations.size(); i++) {
      relations.get(i).add(after);
    }
  }

  private void move(Optional<Object> before, Optional<Object> after) {
    if (!before.equals(after)) {
      for (int i = 0; i < relations.size(); i++) {
        relations.get(i).move(before, after);
      }
    }
  }
}
