package io.heddle.runtime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits the hosts whose state a member reads at the same time. If a thousand hosts sent their
 * tables at once, a slow member would read each too late, close its connection, and begin again.
 * Hosts wait here in the order of their arrival, and no time limit runs meanwhile.
 */
public final class JoinQueue {
  /** Limit on hosts that have their turn. */
  public static final int TURNS = 32;

  /**
   * A turn ends after this time, so that silent peers cannot keep others waiting. Holders end it
   * behind the work that is queued by then, so turns last longer on a slow member.
   */
  public static final Duration TURN_TIME = Duration.ofMillis(250);

  private final Set<Turn> waiting = new LinkedHashSet<>();
  private final Set<Turn> running = new HashSet<>();
  private final int turns;

  public JoinQueue() {
    this(TURNS);
  }

  /** Creates a queue for other work of joining hosts, with its own limit. */
  public JoinQueue(int turns) {
    this.turns = Threshold.JOINING_HOSTS.of(turns);
  }

  /**
   * Queues a host.
   *
   * @param begin called once when it is the host's turn, on any thread; must only schedule work
   */
  public Turn add(Consumer<Turn> begin) {
    var turn = new Turn(begin);
    synchronized (this) {
      waiting.add(turn);
      if (running.size() >= turns) {
        RareBranch.JOIN_QUEUE_FULL.reach();
      }
    }
    proceed();
    return turn;
  }

  private void proceed() {
    var begun = new ArrayList<Turn>();
    synchronized (this) {
      for (var next = waiting.iterator(); next.hasNext() && running.size() < turns; ) {
        var turn = next.next();
        next.remove();
        running.add(turn);
        begun.add(turn);
      }
    }
    begun.forEach(turn -> turn.begin.accept(turn));
  }

  /** The place of one host. */
  public final class Turn {
    private final Consumer<Turn> begin;

    private Turn(Consumer<Turn> begin) {
      this.begin = begin;
    }

    /** Ends the turn or leaves the queue; later calls have no effect. */
    public void end() {
      synchronized (JoinQueue.this) {
        waiting.remove(this);
        running.remove(this);
      }
      proceed();
    }
  }
}
