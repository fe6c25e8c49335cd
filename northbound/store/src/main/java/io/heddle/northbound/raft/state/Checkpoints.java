package io.heddle.northbound.raft.state;

import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a {@link Checkpoint} whenever the part of the log that a start would have to apply has
 * become long compared to the state itself, and one at the end. So the time of a start depends on
 * the size of the network and not on its history, and all checkpoints together write a small
 * multiple of the log.
 */
public final class Checkpoints implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
  private static final Duration CLOSING = Duration.ofSeconds(10);

  private final Path folder;
  private final int smallestLogBytes;
  private final Scheduler scheduler;
  private final Loop thread;

  /** The newest state, which the next checkpoint would hold. */
  private Checkpoint newest;

  /** The index of the newest checkpoint that is written or about to be. */
  private long taken;

  private long logBytes;
  private long dueLogBytes;
  private boolean writing;
  private boolean closed;

  /** The store has given up its folder, which another one may use by now. */
  private volatile boolean abandoned;

  /**
   * @param start the state to which log entries are applied from now on
   */
  public Checkpoints(Path folder, Checkpoint start, int smallestLogBytes, Scheduler scheduler) {
    this.smallestLogBytes = smallestLogBytes;
    this.dueLogBytes = smallestLogBytes;
    this.scheduler = scheduler;
    this.thread = scheduler.loop("heddle-store-checkpoints");
    this.folder = folder;
    this.newest = start;
    this.taken = start.index();
  }

  /**
   * Takes note of a new state, and writes a checkpoint if one is due.
   *
   * @param state the state after an entry of this member's own log
   * @param bytes size of the transactions that a start would have to execute; those with a state
   *     delta count less
   */
  synchronized void applied(Checkpoint state, int bytes) {
    newest = state;
    logBytes += bytes;
    if (logBytes >= dueLogBytes && !writing && !closed) {
      take();
    }
  }

  private void take() {
    var state = newest;
    taken = state.index();
    logBytes = 0;
    writing = true;
    thread.execute(() -> write(state));
  }

  private void write(Checkpoint state) {
    long size = 0;
    try {
      size = abandoned ? 0 : state.prepare(folder);
      if (!abandoned) {
        Checkpoint.publish(folder);
      }
    } catch (IOException | RuntimeException | Error e) {
      LOG.warn("Cannot write a checkpoint, so the next start applies more of the log", e);
    } finally {
      synchronized (this) {
        dueLogBytes = Math.max(size / 2, smallestLogBytes);
        writing = false;
      }
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      if (newest.index() > taken) {
        take();
      }
    }
    var written = thread.supply(() -> true);
    thread.finish();
    if (!scheduler.await(written, CLOSING)) {
      abandoned = true;
      LOG.warn("The last checkpoint takes too long, so the next start applies more of the log");
    }
  }
}
