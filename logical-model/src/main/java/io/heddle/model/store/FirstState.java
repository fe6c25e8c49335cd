package io.heddle.model.store;

import io.heddle.model.state.Snapshot;
import java.util.concurrent.atomic.AtomicReference;

/** Hands over {@link Store.Subscription#from}, and then no longer keeps it in memory. */
public final class FirstState {
  private final AtomicReference<Snapshot> state;

  public FirstState(Snapshot state) {
    this.state = new AtomicReference<>(state);
  }

  /**
   * @throws IllegalStateException at the second call
   */
  public Snapshot take() {
    var first = state.getAndSet(null);
    if (first == null) {
      throw new IllegalStateException("the first state of a subscription can be taken only once");
    }
    return first;
  }
}
