package io.heddle.northbound.ovsdb;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Starts the transactions of one client in the order of its requests. A read-only transaction runs
 * alone, so that it sees all earlier writes of the client and no later ones. Consecutive writing
 * transactions are in the store at the same time, which keeps their order.
 */
final class TransactionQueue {
  private record Turn(boolean readOnly, Runnable begin) {}

  private final Deque<Turn> waiting = new ArrayDeque<>();
  private int running;
  private boolean exclusive;

  /**
   * @param begin starts the transaction when it is its turn; {@link #done} must be called when the
   *     transaction has ended, but not before this method returns
   */
  void take(boolean readOnly, Runnable begin) {
    waiting.add(new Turn(readOnly, begin));
    next();
  }

  /** Whether a writing transaction would start at once. */
  boolean isFree() {
    return waiting.isEmpty() && !exclusive;
  }

  void done() {
    running--;
    exclusive = false;
    next();
  }

  private void next() {
    while (!waiting.isEmpty() && !exclusive && (running == 0 || !waiting.peek().readOnly())) {
      var turn = waiting.remove();
      running++;
      exclusive = turn.readOnly();
      turn.begin().run();
    }
  }

  void forget() {
    waiting.clear();
  }
}
