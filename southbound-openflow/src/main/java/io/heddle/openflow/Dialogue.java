package io.heddle.openflow;

import io.heddle.runtime.Alarm;
import io.heddle.runtime.Scheduler;
import java.time.Duration;

/**
 * The stage of a session, and the reply or pause that ends it. Runs on the connection's executor.
 */
final class Dialogue {
  private final Outbox outbox;
  private final Alarm alarm;
  private final Duration replyLimit;
  private SessionStage stage = SessionStage.ROLE;
  private int xid;

  /** Transaction ID of the expected reply. */
  private int awaited;

  /** Deadline of the reply, or end of the pause; by {@link Scheduler#nanos}. */
  private long deadline;

  /**
   * @param xid last transaction ID used on the connection
   */
  Dialogue(Outbox outbox, Duration replyLimit, Alarm alarm, int xid) {
    this.alarm = alarm;
    this.outbox = outbox;
    this.replyLimit = replyLimit;
    this.xid = xid;
  }

  SessionStage stage() {
    return stage;
  }

  boolean isIn(SessionStage some) {
    return stage == some;
  }

  /** Returns an unused transaction ID. */
  int nextXid() {
    return ++xid;
  }

  int lastXid() {
    return xid;
  }

  /** Whether a message with this transaction ID is the expected reply. */
  boolean awaits(int id) {
    return id == awaited;
  }

  /** Enters a stage without a request or a deadline of its own. */
  void enter(SessionStage next) {
    stage = next;
  }

  /**
   * Sends a request with the last transaction ID, and enters the stage that ends with its reply.
   */
  void ask(SessionStage next, byte[] request) {
    expectReply(next);
    outbox.send(request);
  }

  /** Enters a stage that ends with the reply to the request with the last transaction ID. */
  void expectReply(SessionStage next) {
    awaited = xid;
    pause(next, replyLimit.toNanos());
  }

  /** Enters a stage that ends after some time. */
  void pause(SessionStage next, long nanos) {
    stage = next;
    deadline = alarm.after(Duration.ofNanos(nanos));
  }

  /** Gives the switch the whole time for its reply again, because it has made progress. */
  void extend() {
    pause(stage, replyLimit.toNanos());
  }

  boolean isOverdue() {
    return alarm.isDue(deadline);
  }
}
