package io.heddle.northbound.raft;

import static java.util.stream.Collectors.groupingBy;

import com.google.common.base.Throwables;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Store;
import io.heddle.model.store.Store.UnavailableException;
import io.heddle.northbound.raft.settings.LogSizes;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.northbound.raft.state.Batch;
import io.heddle.northbound.raft.state.SpeculativeExecution;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Group commit: one batch is written to the log at a time, and all transactions that come meanwhile
 * form the next batch. A single batch per session also avoids stalls that the library has with
 * several.
 */
final class GroupCommit {
  private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);

  /**
   * @param message the parsed transaction, if it equals its encoded form and is kept
   * @param answering completes the outcome, so that callbacks never delay Raft
   */
  private record Waiting(
      byte[] bytes,
      Optional<Transaction> message,
      boolean observation,
      CompletableFuture<Outcome> outcome,
      Executor answering) {}

  private record UnderWay(Batch batch, List<Waiting> waiting) {}

  /** Appends entries; completes when a majority has them and they are applied. */
  interface Log {
    /**
     * @param within the time for each entry
     * @param applied whether this member has applied them
     */
    CompletableFuture<Void> append(List<byte[]> entries, Duration within, BooleanSupplier applied);
  }

  private final UUID source;
  private final LogSizes sizes;
  private final Log log;
  private final SpeculativeExecution speculativeExecution;
  private final Executor speculating;
  private final BooleanSupplier leads;
  private final Duration timeout;
  private final Loop timer;
  private final Queue<Waiting> queue = new ArrayDeque<>();
  private long queuedBytes;
  private long lastNumber;
  private final Map<Long, UnderWay> unanswered = new ConcurrentHashMap<>();
  private boolean sending;
  private boolean closed;

  /**
   * @param source identifies this store's batches
   * @param speculativeExecution adds state deltas to batches
   * @param speculating executes large batches speculatively
   * @param timeout for a batch; larger transactions get this time for each {@link
   *     RaftLimits#BATCH_BYTES}
   * @param timer fails transactions that have no outcome in time
   */
  GroupCommit(
      UUID source,
      Log log,
      SpeculativeExecution speculativeExecution,
      Executor speculating,
      BooleanSupplier leads,
      Duration timeout,
      Loop timer,
      LogSizes sizes) {
    this.sizes = sizes;
    this.source = source;
    this.log = log;
    this.speculativeExecution = speculativeExecution;
    this.speculating = speculating;
    this.leads = leads;
    this.timeout = timeout;
    this.timer = timer;
  }

  /**
   * @param answering completes the future; callbacks on it must be quick
   */
  CompletableFuture<Outcome> submit(Transaction transaction, Executor answering) {
    int size = transaction.getSerializedSize();
    int most =
        transaction.getBackup().isEmpty() && !transaction.getOvsdb().hasImported()
            ? RaftLimits.TRANSACTION_BYTES
            : Store.RESTORATION_BYTES;
    if (size > most) {
      return CompletableFuture.completedFuture(tooLarge(size, most));
    }
    var bytes = transaction.toByteArray();
    Waiting waiting;
    synchronized (this) {
      if (closed) {
        return unavailable("the store is closed");
      }
      if (queue.size() >= RaftLimits.QUEUED_TRANSACTIONS) {
        return busy(RaftLimits.QUEUED_TRANSACTIONS + " transactions");
      }
      if (!queue.isEmpty() && queuedBytes + size > RaftLimits.QUEUED_BYTES) {
        return busy("transactions of " + RaftLimits.QUEUED_BYTES + " bytes");
      }
      queuedBytes += size;
      var message = Optional.of(transaction).filter(t -> isEqualAfterParsing(t) && isKept());
      waiting =
          new Waiting(
              bytes, message, transaction.getObservation(), new CompletableFuture<>(), answering);
      queue.add(waiting);
    }
    sendNext();
    return waiting.outcome;
  }

  /**
   * Whether the encoded transaction parses to an equal message. A string with an unpaired surrogate
   * changes when it is encoded. Host observations may contain such strings; transactions of OVSDB
   * clients cannot, as they would have been rejected on reading.
   */
  private static boolean isEqualAfterParsing(Transaction transaction) {
    return transaction.hasOvsdb();
  }

  /**
   * Whether parsed transactions are kept. They are several times as large as their bytes, so those
   * of a long queue are parsed again.
   */
  private boolean isKept() {
    return queuedBytes <= RaftLimits.BATCH_BYTES;
  }

  private static CompletableFuture<Outcome> busy(String waiting) {
    return CompletableFuture.failedFuture(
        UnavailableException.untouched("the store is busy: " + waiting + " are waiting already"));
  }

  private static CompletableFuture<Outcome> unavailable(String message) {
    return CompletableFuture.failedFuture(new UnavailableException(message, null));
  }

  private static Outcome tooLarge(int size, int most) {
    var message = size + " bytes are more than the limit of " + most;
    return new Outcome.Refused(Outcome.Reason.LIMIT, List.of(new Violation(-1, "", "", message)));
  }

  private void sendNext() {
    UnderWay next;
    synchronized (this) {
      if (sending || queue.isEmpty() || closed) {
        return;
      }
      next = take();
      if (next.waiting.isEmpty()) {
        return;
      }
      unanswered.put(next.batch.number(), next);
      sending = true;
    }
    BackgroundTasks.whenComplete(
        withStateDeltas(next).thenCompose(this::append), (nothing, error) -> sent(next, error));
  }

  /**
   * Adds state deltas. Small batches are executed at once, which takes no longer than a change of
   * threads.
   */
  private CompletableFuture<Batch> withStateDeltas(UnderWay next) {
    // A follower's delta is useless before it has applied its last batch. Its facts usually lose
    // the race against those of the other members.
    if (unanswered.size() > 1
        || (!leads.getAsBoolean() && next.waiting.stream().allMatch(Waiting::observation))) {
      return CompletableFuture.completedFuture(next.batch);
    }
    var messages = next.waiting.stream().map(Waiting::message).toList();
    boolean small = next.batch.bytes() <= RaftLimits.FORESEEN_AT_ONCE_BYTES;
    // A stack overflow must fail the future, or no further batch would be sent.
    return CompletableFuture.supplyAsync(
        () -> speculativeExecution.execute(next.batch, messages),
        small ? Runnable::run : speculating);
  }

  private CompletableFuture<Void> append(Batch batch) {
    return log.append(
        batch.entries(sizes.part()),
        timeoutOf(batch),
        () -> !unanswered.containsKey(batch.number()));
  }

  private Duration timeoutOf(Batch batch) {
    return timeout.multipliedBy(1 + batch.bytes() / RaftLimits.BATCH_BYTES);
  }

  private UnderWay take() {
    var taken = new ArrayList<Waiting>();
    int bytes = 0;
    while (!queue.isEmpty()
        && taken.size() < RaftLimits.BATCH_TRANSACTIONS
        && (taken.isEmpty() || bytes + queue.peek().bytes.length <= sizes.batch())) {
      var waiting = queue.remove();
      queuedBytes -= waiting.bytes.length;
      // A caller that has given up has cancelled the outcome.
      if (!waiting.outcome.isDone()) {
        bytes += waiting.bytes.length;
        taken.add(waiting);
      }
    }
    var batch = new Batch(source, ++lastNumber, taken.stream().map(Waiting::bytes).toList());
    return new UnderWay(batch, taken);
  }

  /**
   * The batch is in the log, or its fate is unknown. The leader has its outcomes from {@link
   * #applied} already; a follower may get them later.
   */
  private void sent(UnderWay batch, Throwable error) {
    if (error == null) {
      if (unanswered.containsKey(batch.batch.number())) {
        timer.after(
            timeoutOf(batch.batch), () -> fail(batch, "this member has not applied it in time"));
      }
    } else if (unanswered.containsKey(batch.batch.number())) {
      LOG.warn(
          "A batch of {} transactions may or may not have been committed: {}",
          batch.waiting.size(),
          text(error));
      fail(batch, text(error));
    }
    synchronized (this) {
      sending = false;
    }
    sendNext();
  }

  private String text(Throwable failure) {
    var error = Throwables.getRootCause(failure);
    return error instanceof TimeoutException
        ? "no majority of the members answered within " + timeout.toSeconds() + " s"
        : String.valueOf(error.getMessage() == null ? error : error.getMessage());
  }

  private void fail(UnderWay batch, String why) {
    if (unanswered.remove(batch.batch.number()) != null) {
      var exception =
          new UnavailableException("the store did not confirm the transaction: " + why, null);
      answer(batch.waiting, i -> batch.waiting.get(i).outcome.completeExceptionally(exception));
    }
  }

  /** Completes the outcomes of a batch, if it is one of this store's. */
  void applied(Batch batch, List<Outcome> outcomes) {
    if (!batch.source().equals(source)) {
      return;
    }
    var own = unanswered.remove(batch.number());
    if (own != null) {
      answer(own.waiting, i -> own.waiting.get(i).outcome.complete(outcomes.get(i)));
    }
  }

  /**
   * Completes outcomes with one task per executor.
   *
   * @param complete completes the outcome at the given position
   */
  private static void answer(List<Waiting> waiting, IntConsumer complete) {
    IntStream.range(0, waiting.size())
        .boxed()
        .collect(groupingBy(i -> waiting.get(i).answering))
        .forEach(
            (answering, indexes) -> execute(answering, () -> indexes.forEach(complete::accept)));
  }

  private static void execute(Executor answering, Runnable task) {
    try {
      answering.execute(task);
    } catch (RejectedExecutionException closed) {
      LOG.debug("the receiver of an outcome has stopped", closed);
    }
  }

  /** Whether a transaction waits for its outcome. */
  boolean awaitsAny() {
    return !unanswered.isEmpty();
  }

  /** Fails all pending transactions and accepts no new ones. */
  void close() {
    List<Waiting> unsent;
    synchronized (this) {
      closed = true;
      unsent = List.copyOf(queue);
      queue.clear();
    }
    var exception = new UnavailableException("the store was closed; nothing was committed", null);
    answer(unsent, i -> unsent.get(i).outcome.completeExceptionally(exception));
    List.copyOf(unanswered.values())
        .forEach(batch -> fail(batch, "the store was closed meanwhile"));
  }
}
