package io.heddle.northbound.raft.state;

import io.heddle.model.schema.Violation;
import io.heddle.model.state.Change;
import io.heddle.model.state.Difference;
import io.heddle.model.state.History;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.AuditLog;
import io.heddle.model.store.FirstState;
import io.heddle.model.store.LastCommits;
import io.heddle.model.store.Store.Listener;
import io.heddle.model.store.Store.Subscription;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.northbound.raft.state.SpeculativeExecution.Step;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that this member has applied. Raft calls {@link #apply}, {@link #save} and {@link
 * #restore} from one thread, and from another one after the log was opened again.
 */
public final class Replica {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

  /**
   * An encoded state.
   *
   * @param index the log entry that was applied last
   * @param bytes their checksum is verified; {@link InputStream#available} is 0 only at their end
   */
  record Saved(long index, InputStream bytes) {}

  private final BiFunction<Batch, Snapshot, Optional<List<Step>>> speculated;
  private final BiConsumer<Batch, List<Outcome>> answers;
  private final List<Listening> listeners = new CopyOnWriteArrayList<>();
  private final Object publishing = new Object();
  private final Checkpoints checkpoints;
  private final ExecutionRules rules;
  private final HistoryHashes hashes = new HistoryHashes();
  private final AtomicLong jumps = new AtomicLong();
  private volatile Snapshot current;
  private volatile LastCommits commits;
  private volatile AuditLog audit;
  private volatile Optional<String> damage = Optional.empty();
  private PartialTransactions parts;
  private long index;
  private volatile long lastEntry;
  private volatile boolean awaitsSnapshot;
  private volatile boolean restoring;

  /** A replica with the {@link ExecutionRules#USUAL} rules. */
  public Replica(
      Checkpoint start,
      Checkpoints checkpoints,
      BiFunction<Batch, Snapshot, Optional<List<Step>>> speculated,
      BiConsumer<Batch, List<Outcome>> answers) {
    this(start, ExecutionRules.USUAL, checkpoints, speculated, answers);
  }

  /**
   * @param start the state that is applied already
   * @param checkpoints receives each new state
   * @param speculated returns the known results of a batch's first transactions on a state, if the
   *     batch is this member's own
   * @param answers receives the outcomes of each batch, after {@link #snapshot} includes them
   */
  public Replica(
      Checkpoint start,
      ExecutionRules rules,
      Checkpoints checkpoints,
      BiFunction<Batch, Snapshot, Optional<List<Step>>> speculated,
      BiConsumer<Batch, List<Outcome>> answers) {
    this.current = start.snapshot();
    this.commits = start.commits();
    this.parts = start.parts();
    this.audit = start.audit();
    this.index = start.index();
    this.rules = rules;
    this.checkpoints = checkpoints;
    this.speculated = speculated;
    this.answers = answers;
    hashes.restart(index, start.hash(), current);
  }

  public HistoryHashes hashes() {
    return hashes;
  }

  /** How often a snapshot has replaced the state. The entries that it skips get no outcomes. */
  public long jumps() {
    return jumps.get();
  }

  public Snapshot snapshot() {
    return current;
  }

  /** The last commits up to {@link #snapshot}; may be one commit ahead of it. */
  public LastCommits commits() {
    return commits;
  }

  /** The audit records of the commits up to {@link #snapshot}; may be one commit ahead of it. */
  public AuditLog audit() {
    return audit;
  }

  /** The last log entry that was applied, or skipped because the state included it already. */
  public long lastEntry() {
    return lastEntry;
  }

  /**
   * The reason why this member's state cannot be trusted, if there is one. It then applies nothing.
   */
  public Optional<String> damage() {
    return damage;
  }

  /**
   * Requires that a snapshot is restored before any entry is applied. The library continues without
   * the snapshot if it cannot read it.
   */
  public void expectSnapshot() {
    awaitsSnapshot = true;
  }

  /** Records damage if the expected snapshot has not been restored. */
  public void checkSnapshot() {
    if (awaitsSnapshot && damage.isEmpty()) {
      damaged("the snapshot cannot be read");
    }
  }

  public Subscription subscribe(Listener listener) {
    synchronized (publishing) {
      var listening = new Listening(listener, current);
      listeners.add(listening);
      return listening;
    }
  }

  /**
   * Applies one log entry, unless the state includes it already. That happens after the start from
   * a checkpoint, and because the library may give a snapshot a slightly lower index than its
   * content has.
   */
  synchronized void apply(long entry, byte[] bytes) {
    checkSnapshot();
    assertUndamaged();
    if (entry <= index) {
      lastEntry = entry;
      return;
    }
    try {
      parts = parts.at(entry);
      int asked = TransactionPart.is(bytes) ? take(entry, bytes) : apply(Batch.decode(bytes));
      index = entry;
      lastEntry = entry;
      long hash = hashes.applied(entry, bytes, current);
      checkpoints.applied(new Checkpoint(entry, current, commits, parts, audit, hash), asked);
    } catch (IllegalStateException | Error e) {
      // To continue would let this member's state diverge from the others.
      damage = Optional.of("log entry " + entry + " could not be applied: " + e);
      throw e;
    }
  }

  /**
   * Writes the last checkpoint. It waits for the current entry, whose clients may have their
   * answers already.
   */
  public synchronized void closeCheckpoints() {
    checkpoints.close();
  }

  /**
   * Executes a whole batch and then publishes its commits, so that the threads of listeners wake
   * once for all. Returns the bytes that count for the next checkpoint.
   */
  private int apply(Batch batch) {
    int asked = 0;
    for (int i = 0; i < batch.transactions().size(); i++) {
      boolean hasEffect = batch.hasEffect(i, current.revision());
      asked += batch.transactions().get(i).length / (hasEffect ? RaftLimits.QUICKER_WHEN_TOLD : 1);
    }
    var outcomes = new ArrayList<Outcome>();
    execute(batch).forEach(step -> outcomes.add(take(step)));
    answers.accept(batch, outcomes);
    return asked;
  }

  private List<Step> execute(Batch batch) {
    var own = speculated.apply(batch, current);
    var steps = new ArrayList<>(own.orElse(List.of()));
    var replay = new BatchReplay(batch, current, rules);
    for (int i = steps.size(); i < batch.transactions().size(); i++) {
      var before = i == 0 ? current : steps.get(i - 1).applied().snapshot();
      steps.add(
          own.isEmpty()
              ? replay.step(i, before)
              : rules.execute(before, batch.transactions().get(i)));
    }
    return steps;
  }

  /** Stores one part of a transaction, and applies the transaction with its last part. */
  private int take(long entry, byte[] bytes) {
    var part = TransactionPart.decode(bytes);
    parts = parts.with(entry, part);
    if (part.isLast()) {
      var whole = parts.whole(part);
      parts = parts.without(part.source());
      var batch = new Batch(part.source(), part.number(), whole.stream().toList());
      if (whole.isPresent()) {
        apply(batch);
      } else {
        var why = "parts of it were discarded in favour of other transactions: try again";
        answers.accept(batch, List.of(refused(Outcome.Reason.LIMIT, why)));
      }
    }
    return bytes.length;
  }

  private Outcome take(Step step) {
    var applied = step.applied();
    audit = audit.with(step.transaction(), applied);
    publish(applied.snapshot(), applied.changes());
    hashes.changed(applied.changes());
    return applied.outcome();
  }

  private static Outcome refused(Outcome.Reason reason, String why) {
    return new Outcome.Refused(reason, List.of(new Violation(-1, "", "", why)));
  }

  private void publish(Snapshot after, List<Change> changes) {
    Iterator<Listening> notified;
    // A restored snapshot may have the same rows, but callers may wait for its revision.
    boolean isNew = after.revision() != current.revision();
    if (isNew) {
      commits = commits.with(after.revision(), changes);
    }
    synchronized (publishing) {
      current = after;
      notified = listeners.iterator();
    }
    if (isNew) {
      notified.forEachRemaining(listening -> listening.committed(after, changes));
    }
  }

  /**
   * The revision of {@link #snapshot}.
   *
   * @throws IllegalStateException if this member has stopped applying entries
   */
  long newest() {
    assertUndamaged();
    return current.revision();
  }

  private void assertUndamaged() {
    damage.ifPresent(
        why -> {
          throw new IllegalStateException(why);
        });
  }

  /**
   * Returns the state, from which a member can start without the log before it. Any thread may
   * encode it.
   *
   * @throws IllegalStateException if this member has stopped applying entries, so that the state
   *     lacks some
   */
  synchronized Checkpoint save() {
    assertUndamaged();
    return new Checkpoint(index, current, commits, parts, audit, hashes.running());
  }

  /** Replaces the state by a saved one if that is newer, and sends the difference to listeners. */
  synchronized void restore(Saved saved) {
    if (saved.index() <= index) {
      awaitsSnapshot = false;
      return;
    }
    restoring = true;
    try {
      var in = new DataInputStream(saved.bytes());
      var restored = SnapshotFile.read(in);
      // Snapshots of older versions of Heddle end here.
      boolean more = in.available() > 0;
      var last = more ? LastCommits.read(in) : LastCommits.none(restored.revision());
      parts = more ? PartialTransactions.read(in) : PartialTransactions.NONE;
      audit = in.available() > 0 ? AuditLog.read(in) : audit.incomplete(restored.revision());
      restored = in.available() > 0 ? restored.with(History.read(in)) : restored;
      var changes = Difference.between(current, restored);
      index = saved.index();
      lastEntry = index;
      jumps.incrementAndGet();
      hashes.restart(index, in.available() > 0 ? in.readLong() : HistoryHashes.NONE, restored);
      awaitsSnapshot = false;
      publish(restored, changes);
      commits = last;
    } catch (IOException | RuntimeException e) {
      damaged("the snapshot cannot be read: " + e.getMessage());
    } finally {
      restoring = false;
    }
  }

  /** Whether it is reading a snapshot, which takes long in a large network. */
  public boolean isRestoring() {
    return restoring;
  }

  public void damaged(String why) {
    LOG.error("The store stops applying log entries: {}", why);
    damage = Optional.of(why);
  }

  private final class Listening implements Subscription {
    private final Listener listener;
    private final FirstState from;
    private volatile boolean closed;

    Listening(Listener listener, Snapshot from) {
      this.listener = listener;
      this.from = new FirstState(from);
    }

    void committed(Snapshot after, List<Change> changes) {
      if (closed) {
        return;
      }
      try {
        listener.committed(after, changes);
      } catch (RuntimeException | Error e) {
        LOG.error("A listener failed at revision {}", after.revision(), e);
      }
    }

    @Override
    public Snapshot from() {
      return from.take();
    }

    @Override
    public void close() {
      closed = true;
      listeners.remove(this);
    }
  }
}
