package io.heddle.engine;

import io.vavr.control.Try;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A query's last answer and the cells that it read. */
final class Memo extends Cell {
  enum State {
    /** The answer is valid. */
    CLEAN,
    /** Something that the cells it read depend on has changed. */
    SUSPECT,
    /** A cell that it read has changed, or the query has never run. */
    DIRTY,
    /** The query is running; reading it now would be a cycle. */
    RUNNING
  }

  private static final Cell[] NOTHING = {};
  private static final State[] STATES = State.values();

  /** Orders the accesses of several threads to {@link #state}. One thread alone needs no order. */
  private static final VarHandle STATE =
      Try.of(() -> MethodHandles.lookup().findVarHandle(Memo.class, "state", byte.class)).get();

  /** The ordinal, with which a memo takes 40 bytes instead of 48. */
  private byte state = (byte) State.DIRTY.ordinal();

  // There are very many memos, so absence is null in these fields instead of an Optional. Null does
  // not leave this class.

  private Object answer;

  /** A single cell, which is the most frequent case, or an array of cells. */
  private Object reads = NOTHING;

  /** The queue for roots whose answer may be outdated; null for other memos. */
  private OutdatedRoots outdatedRoots;

  /** Whether the memo is in that queue. */
  private boolean queued;

  /** Whether it has become a root in this update. */
  private boolean newRoot;

  Memo(Query<?> query) {
    super(query);
  }

  Query<?> query() {
    return (Query<?>) key();
  }

  State state() {
    return STATES[state];
  }

  private void enter(State next) {
    state = (byte) next.ordinal();
  }

  /** Runs the query, without storing its answer. */
  @SuppressWarnings("unchecked")
  Object ask(Reads from) {
    var query = (Query<Object>) query();
    return answer == null ? query.answer(from) : query.revise(answer, from);
  }

  /** The answer, which must exist. */
  Object held() {
    return answer;
  }

  /** Whether the answer, which must exist, is {@link Query#isEmpty}. */
  @SuppressWarnings("unchecked")
  boolean isEmpty() {
    return ((Query<Object>) query()).isEmpty(answer);
  }

  Optional<Object> answer() {
    return Optional.ofNullable(answer);
  }

  /** The cells that it read. The array must not be changed. */
  Cell[] reads() {
    return reads instanceof Cell one ? new Cell[] {one} : (Cell[]) reads;
  }

  boolean root() {
    return outdatedRoots != null;
  }

  void becomeRoot(OutdatedRoots waitingRoots) {
    outdatedRoots = waitingRoots;
    if (state() != State.CLEAN || newRoot) {
      enqueue();
    }
  }

  void ceaseToBeRoot() {
    outdatedRoots = null;
  }

  private void enqueue() {
    if (outdatedRoots != null && !queued) {
      queued = true;
      outdatedRoots.add(this);
    }
  }

  /** Called when the memo is taken from the queue. */
  void dequeued() {
    queued = false;
  }

  /** Sets or clears the mark of a new root; returns whether it was set. */
  boolean markNew(boolean set) {
    boolean before = newRoot;
    newRoot = set;
    return before;
  }

  void dirty() {
    boolean wasClean = state() == State.CLEAN;
    enter(State.DIRTY);
    if (wasClean) {
      enqueue();
      suspectReaders();
    }
  }

  /** Marks the memo as suspect; returns whether it was clean. */
  boolean suspect() {
    if (state() != State.CLEAN) {
      return false;
    }
    enter(State.SUSPECT);
    enqueue();
    return true;
  }

  void clean() {
    enter(State.CLEAN);
  }

  void running() {
    if (state() == State.RUNNING) {
      throw new IllegalStateException(query() + " depends on itself");
    }
    enter(State.RUNNING);
  }

  /**
   * Stores the answer of a run. Readers are marked as dirty only if it differs from the last one.
   *
   * @param latestReads has the cells that the run read in the given range, each once
   */
  void answered(Object latest, Cell[] latestReads, int from, int to, List<Cell> orphans) {
    replaceReads(latestReads, from, to, orphans);
    enter(State.CLEAN);
    if (!latest.equals(answer)) {
      var before = answer();
      answer = latest;
      if (outdatedRoots != null) {
        outdatedRoots.answered(before, latest);
      }
      touch();
    }
  }

  /** Whether this thread may read the answer, which another one may have stored. */
  boolean isPublished() {
    return (byte) STATE.getAcquire(this) == State.CLEAN.ordinal();
  }

  /** Marks the memo as running, unless another thread has done so. */
  boolean claim() {
    return STATE.compareAndSet(this, (byte) State.DIRTY.ordinal(), (byte) State.RUNNING.ordinal());
  }

  /**
   * Stores the first answer of a claimed memo. No reader is affected, because none has an answer
   * yet.
   */
  void publish(Object first, Cell[] cells, int from, int to) {
    reads = to - from == 1 ? cells[from] : Arrays.copyOfRange(cells, from, to);
    for (int i = from; i < to; i++) {
      cells[i].addSharedReader(this);
    }
    answer = first;
    STATE.setRelease(this, (byte) State.CLEAN.ordinal());
  }

  private void replaceReads(Cell[] latest, int from, int to, List<Cell> orphans) {
    var before = reads();
    if (Arrays.equals(before, 0, before.length, latest, from, to)) {
      return;
    }
    reads = to - from == 1 ? latest[from] : Arrays.copyOfRange(latest, from, to);
    for (var cell : before) {
      cell.mark(true);
    }
    for (int i = from; i < to; i++) {
      if (!latest[i].mark(false)) {
        latest[i].addReader(this);
      }
    }
    for (var cell : before) {
      if (cell.mark(false)) {
        abandon(cell, orphans);
      }
    }
  }

  /** Removes the memo from the readers of all cells that it read. */
  void forget(List<Cell> orphans) {
    for (var cell : reads()) {
      abandon(cell, orphans);
    }
    reads = NOTHING;
  }

  private void abandon(Cell cell, List<Cell> orphans) {
    cell.removeReader(this);
    if (cell.unread()) {
      orphans.add(cell);
    }
  }

  /** After a failed run the query must run again; its earlier reads stay recorded. */
  void failed() {
    STATE.setRelease(this, (byte) State.DIRTY.ordinal());
  }
}
