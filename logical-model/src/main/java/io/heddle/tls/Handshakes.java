package io.heddle.tls;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Does the cryptography of incoming handshakes, apart from the threads that serve established
 * connections.
 *
 * <p>Peers give up after a few seconds and connect again. In the order of arrival, an overloaded
 * member would work only for peers that are about to give up, and complete no handshake. So
 * handshakes that have begun come first, then the newest, and closed connections cost nothing.
 */
public final class Handshakes {
  /** Limit on the bytes that a peer sends before its handshake is complete; they are buffered. */
  static final int MOST_BYTES = 256 << 10;

  private static final int IDLE_SECONDS = 10;

  private final ThreadPoolExecutor threads;
  private final Duration limit;
  private final LongSupplier clock;
  private final AtomicLong arrivals = new AtomicLong();

  /**
   * @param count number of threads; they end while there is no work
   * @param limit time for a peer to send its next message
   * @param clock as {@link System#nanoTime}
   */
  Handshakes(int count, Duration limit, LongSupplier clock) {
    this.clock = clock;
    this.limit = limit;
    this.threads =
        new ThreadPoolExecutor(
            count,
            count,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new PriorityBlockingQueue<>(),
            task -> {
              var thread = new Thread(task, "heddle-tls-handshakes");
              thread.setDaemon(true);
              return thread;
            });
    threads.allowCoreThreadTimeOut(true);
  }

  /**
   * Begins the handshake of a new connection.
   *
   * @param abort closes the connection; receives the reason
   */
  public Handshake begin(Consumer<String> abort) {
    var handshake = new Handshake(abort);
    handshake.watch();
    return handshake;
  }

  /** The number of steps that wait for a thread. */
  int backlog() {
    return threads.getQueue().size();
  }

  /** Lower ranks run first. */
  private static final class Step implements Runnable, Comparable<Step> {
    private final long rank;
    private final Runnable work;

    // Not a record, because the queue is searched for the step of each closed connection.
    Step(long rank, Runnable work) {
      this.rank = rank;
      this.work = work;
    }

    @Override
    public void run() {
      work.run();
    }

    @Override
    public int compareTo(Step other) {
      return Long.compare(rank, other.rank);
    }
  }

  /** Runs the delegated tasks of one connection's {@link javax.net.ssl.SSLEngine}. */
  public final class Handshake implements Executor {
    private final Consumer<String> abort;

    // Guarded by this.
    private long askedAt = clock.getAsLong();
    private int waiting;
    private Optional<Step> queued = Optional.empty();
    private long bytes;
    private boolean begun;
    private boolean complete;
    private boolean closed;

    private Handshake(Consumer<String> abort) {
      this.abort = abort;
    }

    @Override
    public synchronized void execute(Runnable task) {
      long arrival = arrivals.incrementAndGet();
      long rank = begun && !complete ? Long.MIN_VALUE + arrival : -arrival;
      begun = true;
      waiting++;
      var step = new Step(rank, () -> run(task));
      queued = Optional.of(step);
      threads.execute(step);
    }

    private void run(Runnable task) {
      try {
        if (!isClosed()) {
          task.run();
        }
      } finally {
        synchronized (this) {
          waiting--;
          queued = queued.filter(step -> waiting > 0);
          askedAt = clock.getAsLong();
        }
      }
    }

    private synchronized boolean isClosed() {
      return closed;
    }

    /**
     * Since when the peer could have sent its next message, as {@link System#nanoTime}. It is the
     * present time while the peer waits for this end.
     */
    public synchronized long askedAt() {
      return waiting > 0 ? clock.getAsLong() : askedAt;
    }

    /** Counts bytes from the peer, and aborts the handshake if there are too many. */
    public void received(int count) {
      boolean excessive;
      synchronized (this) {
        bytes += count;
        excessive = !complete && bytes > MOST_BYTES;
      }
      if (excessive) {
        abort.accept("it sent more than " + MOST_BYTES + " bytes during the TLS handshake");
      }
    }

    /** Ends the time limit. */
    public synchronized void completed() {
      complete = true;
    }

    /** Drops the work that is still queued. */
    public synchronized void closed() {
      closed = true;
      // Old steps come last, so they would fill the memory for as long as an overload lasts.
      queued.ifPresent(threads::remove);
    }

    private void watch() {
      synchronized (this) {
        if (complete || closed) {
          return;
        }
      }
      long left = askedAt() + limit.toNanos() - clock.getAsLong();
      if (left > 0) {
        CompletableFuture.delayedExecutor(left, TimeUnit.NANOSECONDS, Runnable::run)
            .execute(this::watch);
      } else {
        abort.accept("it did not continue the TLS handshake within " + limit.toSeconds() + " s");
      }
    }
  }
}
