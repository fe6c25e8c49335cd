package io.heddle.engine;

import io.heddle.runtime.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Roots whose answers may be outdated, each once, in the order of their creation. */
final class OutdatedRoots {
  private final BiConsumer<Optional<Object>, Object> answers;
  private final Runnable filled;

  private List<Memo> memos = new ArrayList<>();

  OutdatedRoots() {
    this((before, after) -> {}, () -> {});
  }

  /**
   * @param answers receives a root's last answer, if any, and its new one when they differ. This
   *     happens in {@link #drain}, or earlier if another query reads the root.
   * @param filled runs when the first root is added after {@link #drain}
   */
  OutdatedRoots(BiConsumer<Optional<Object>, Object> answers, Runnable filled) {
    this.filled = filled;
    this.answers = answers;
  }

  void answered(Optional<Object> before, Object after) {
    answers.accept(before, after);
  }

  /** Adds a memo, which keeps track of whether it is here already. */
  void add(Memo memo) {
    if (memos.isEmpty()) {
      filled.run();
    }
    memos.add(memo);
  }

  boolean isEmpty() {
    return memos.isEmpty();
  }

  /**
   * Answers new roots on several threads, before {@link #drain}. This thread then passes the
   * answers on in the order of the roots, so the result does not depend on the threads.
   */
  void answerNew(Graph graph, Workers workers) {
    if (workers.share(memos.size())) {
      var open = memos.stream().filter(memo -> memo.state() == Memo.State.DIRTY).toList();
      graph.answerAll(open, workers);
      for (var memo : open) {
        if (memo.state() == Memo.State.CLEAN) {
          answered(Optional.empty(), memo.held());
        }
      }
    }
  }

  /** Removes all memos and passes on those that still are roots. */
  void drain(Consumer<Memo> each) {
    var taken = memos;
    memos = new ArrayList<>();
    for (var memo : taken) {
      memo.dequeued();
      if (memo.root()) {
        each.accept(memo);
      }
    }
  }
}
