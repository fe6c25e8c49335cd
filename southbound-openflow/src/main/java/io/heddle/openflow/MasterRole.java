package io.heddle.openflow;

import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Requests;
import io.heddle.openflow.message.SwitchError;
import io.heddle.openflow.wire.OpenflowMessage;
import io.heddle.runtime.Backoff;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * The role of master at one switch, which this member requests with a generation ID (OpenFlow 1.3.5
 * section 6.3.6). If the switch refuses because it remembers a later ID, it is asked for that ID,
 * so that the cluster can continue from there. Runs on the connection's executor.
 */
final class MasterRole {
  private enum State {
    ASKED,
    /** The switch refused the generation ID and is asked for the one that it remembers. */
    REFUSED,
    /** No request is pending. Ends with a later generation ID of the cluster or at the deadline. */
    RESTING,
    GRANTED
  }

  /** How often the pause before the next request may double. */
  private static final int DOUBLINGS = 6;

  private final SwitchSession session;
  private final Outbox outbox;
  private final Scheduler scheduler;
  private final Duration retry;
  private final IntSupplier xids;
  private long generation;
  private State state = State.RESTING;

  /** Generation ID of the last request. */
  private long asked;

  private int awaited;

  /** Deadline of the reply, or end of the pause; by {@link Scheduler#nanos}. */
  private long deadline;

  /** Consecutive refused requests. */
  private int refusals;

  /** Grows while another controller keeps taking the role away. */
  private final Backoff losses;

  private long lostAt;

  /**
   * @param retry initial pause
   * @param xids returns unused transaction IDs
   */
  MasterRole(
      SwitchSession session,
      Outbox outbox,
      Duration retry,
      IntSupplier xids,
      long generation,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.session = session;
    this.outbox = outbox;
    this.retry = retry;
    this.losses = new Backoff(retry, retry.multipliedBy(1L << DOUBLINGS));
    this.xids = xids;
    this.generation = generation;
  }

  boolean granted() {
    return state == State.GRANTED;
  }

  void claim() {
    session.claiming();
    asked = generation;
    send(State.ASKED, Protocol.ROLE_MASTER);
  }

  /** Takes the cluster's new generation ID. A master stays master without a new request. */
  void renew(long later) {
    generation = later;
    if (state == State.RESTING) {
      claim();
    }
  }

  private void send(State next, int role) {
    state = next;
    awaited = xids.getAsInt();
    deadline = session.alarm().after(session.replyLimit());
    outbox.send(Requests.role(awaited, role, generation));
  }

  void check() {
    if (granted() || !session.alarm().isDue(deadline)) {
      return;
    }
    if (state == State.RESTING) {
      session.rested();
    } else {
      session.unanswered();
    }
  }

  /** Handles a role reply. */
  void replied(OpenflowMessage reply) {
    if (reply.xid() != awaited) {
      return;
    }
    if (state == State.ASKED) {
      state = State.GRANTED;
      refusals = 0;
      session.promoted();
    } else if (state == State.REFUSED && !claimedAnew()) {
      // Either another member owns the chassis by now, and this member will soon learn that, or the
      // later generation ID is from another cluster. The log shows which.
      pause(retry);
      session.surpass(reply.body().getLong(Long.BYTES));
    }
  }

  /** Handles the error if it concerns the role; returns whether it does. */
  boolean handles(SwitchError error) {
    if (error.is(Protocol.ERROR_BAD_REQUEST, Protocol.BAD_REQUEST_IS_SLAVE)) {
      deposed();
      return true;
    }
    boolean stale = error.is(Protocol.ERROR_ROLE_REQUEST_FAILED, Protocol.ROLE_STALE);
    // A stale error may also answer a request that the standby sent before this session.
    if (stale && state == State.ASKED && error.xid() == awaited && !claimedAnew()) {
      send(State.REFUSED, Protocol.ROLE_NO_CHANGE);
    }
    return stale;
  }

  /**
   * Handles the loss of the role to another controller. A controller outside this cluster may still
   * be active, so the pause before the next request grows with each loss.
   */
  void deposed() {
    if (granted() && !claimedAnew()) {
      long now = scheduler.nanos();
      long longest = retry.toNanos() << DOUBLINGS;
      if (now - lostAt > 2 * longest) {
        losses.reset();
      }
      lostAt = now;
      pause(losses.next());
    }
  }

  /** Requests the role again if the generation ID has changed since the last request. */
  private boolean claimedAnew() {
    boolean outdated = asked != generation;
    if (outdated) {
      claim();
    }
    return outdated;
  }

  private void pause(Duration time) {
    state = State.RESTING;
    deadline = session.alarm().after(time);
    session.outranked(++refusals);
  }
}
