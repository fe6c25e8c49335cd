package io.heddle.engine;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The steps of an update in their order. There are hundreds, and a commit concerns few, so only the
 * steps that are due run.
 */
final class Agenda<S> {
  private final List<S> steps = new ArrayList<>();

  /** Positions by the {@link DomainChanges#sources} of their domains. */
  private final Map<Object, BitSet> bySource = new HashMap<>();

  private final BitSet due = new BitSet();

  /** The position of the step that runs; beyond all steps between updates. */
  private int current;

  /** The position of the step that is added next. */
  int size() {
    return steps.size();
  }

  /** Appends a step, which is due in the first update. */
  void add(Domain<?> domain, S step) {
    DomainChanges.sources(domain).forEach(source -> watch(source, size()));
    due.set(size());
    steps.add(step);
  }

  /** Lets the changes of a source schedule a step. */
  void watch(Object source, int position) {
    bySource.computeIfAbsent(source, first -> new BitSet()).set(position);
  }

  /** Whether any step is about a source. */
  boolean watches(Object source) {
    return bySource.containsKey(source);
  }

  void schedule(int position) {
    due.set(position);
  }

  /** Schedules all steps about a source. */
  void changed(Object source) {
    var positions = bySource.get(source);
    if (positions != null) {
      due.or(positions);
    }
  }

  /** Whether a step has run in this update, or was not due at its turn. */
  boolean hasPassed(int position) {
    return position < current;
  }

  /** Runs the steps that are due. A step may schedule later ones. */
  void run(Consumer<S> action) {
    for (int next = due.nextSetBit(0); next >= 0; next = due.nextSetBit(next + 1)) {
      current = next;
      due.clear(next);
      action.accept(steps.get(next));
    }
    current = size();
  }
}
