package io.heddle.runtime;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Threads that help their caller with a long list. The caller works too, and waits only for threads
 * that have begun, so it never waits for a pool to start a task.
 */
public final class Workers implements AutoCloseable {
  /** Leaves all work to the caller. */
  public static final Workers NONE = new Workers(Optional.empty(), 0);

  /** The elements that a thread takes at once. Neighbours in a list often need the same data. */
  private static final int PIECE = 32;

  private final Optional<Pool> pool;
  private final int helpers;

  private Workers(Optional<Pool> pool, int helpers) {
    this.pool = pool;
    this.helpers = helpers;
  }

  /**
   * @param threads their number, including the caller's
   */
  public static Workers of(Scheduler scheduler, String name, int threads) {
    return threads < 2 ? NONE : of(scheduler.pool(name, threads - 1), threads - 1);
  }

  /** Uses so many threads of a pool, which {@link #close} ends. */
  public static Workers of(Pool pool, int helpers) {
    return new Workers(Optional.of(pool), helpers);
  }

  /** Waits a tenth of a millisecond, for a result that another of these threads is computing. */
  public static void pause() {
    LockSupport.parkNanos(100_000);
  }

  /** Whether other threads would help with so many elements. */
  public boolean share(int elements) {
    return helpers > 0 && elements > PIECE;
  }

  /** See {@link #forEach(List, Supplier, BiConsumer)}. */
  public <T> void forEach(Collection<T> elements, Consumer<T> action) {
    if (share(elements.size())) {
      var unused = forEach(List.copyOf(elements), () -> action, Consumer::accept);
    } else {
      elements.forEach(action);
    }
  }

  /**
   * Passes each element to one thread. All earlier actions of the caller happen before this work,
   * and all of it happens before the return. The first failure ends the work, and is thrown when
   * all threads have stopped.
   *
   * @param state creates the state of one thread
   * @return the states
   */
  public <S, T> List<S> forEach(List<T> elements, Supplier<S> state, BiConsumer<S, T> action) {
    var job = new Job<>(elements, action);
    var states = new ArrayList<S>();
    for (int i = 0; i < Math.min(helpers, (elements.size() - 1) / PIECE); i++) {
      var own = state.get();
      states.add(own);
      pool.orElseThrow().execute(() -> job.help(own));
    }
    states.add(state.get());
    job.complete(states.getLast());
    return states;
  }

  @Override
  public void close() {
    var unused = pool.map(Pool::finish);
  }

  private static final class Job<S, T> {
    private final List<T> elements;
    private final BiConsumer<S, T> action;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    /** Terminates when the last working thread leaves, and then admits no other. */
    private final Phaser working = new Phaser(1);

    Job(List<T> elements, BiConsumer<S, T> action) {
      this.elements = elements;
      this.action = action;
    }

    void help(S state) {
      if (working.register() >= 0) {
        work(state);
        working.arriveAndDeregister();
      }
    }

    void complete(S state) {
      work(state);
      working.awaitAdvance(working.arriveAndDeregister());
      switch (failure.get()) {
        case null -> {}
        case Error error -> throw error;
        case Throwable other -> throw (RuntimeException) other;
      }
    }

    private void work(S state) {
      try {
        for (int from = next.getAndAdd(PIECE);
            from < elements.size() && failure.get() == null;
            from = next.getAndAdd(PIECE)) {
          for (int i = from; i < Math.min(from + PIECE, elements.size()); i++) {
            action.accept(state, elements.get(i));
          }
        }
      } catch (RuntimeException | Error thrown) {
        failure.compareAndSet(null, thrown);
      }
    }
  }
}
