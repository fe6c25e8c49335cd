package io.heddle.northbound.ovsdb;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationResult;
import io.heddle.northbound.ovsdb.database.Database;
import io.heddle.northbound.ovsdb.database.Database.Answer;
import io.heddle.northbound.ovsdb.database.Database.Commit;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.json.JsonRpcMessage;
import io.heddle.northbound.ovsdb.json.JsonRpcMessage.Request;
import io.heddle.northbound.ovsdb.json.OperationReader;
import io.heddle.northbound.ovsdb.json.OvsdbErrorException;
import io.heddle.northbound.ovsdb.json.ResultWriter;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.heddle.runtime.BackgroundTasks;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The unanswered transactions of one client: in the store, running a query, or waiting until a
 * "wait" is met or times out. Only the client's thread calls the methods, except {@link #concerns}.
 * That thread never runs queries itself, because it also serves other clients.
 */
final class ClientTransactions {
  /** Approximate heap bytes of a JSON value per character of its text. */
  private static final long JSON = 16;

  private record Place(Database database, String table) {}

  private final ClientSession session;
  private final OvsdbClient client;
  private final OvsdbLimits limits;
  private final QueryExecutor queryExecutor;
  private final MemoryBudget.Share bytes;
  private final MemoryBudget.Share rows;
  private final TransactionQueue transactionQueue = new TransactionQueue();
  private final Map<JsonElement, Pending> pending = new HashMap<>();

  /** The transactions that are in the store or run a query, in the order in which they began. */
  private final Deque<Pending> running = new ArrayDeque<>();

  /** Waiting transactions whose condition may be met now. They are checked one after the other. */
  private final Set<Pending> retries = new LinkedHashSet<>();

  private boolean trying;

  /** The number of transactions that wait for a condition. */
  private int waiting;

  /** The tables on which waiting transactions depend, published for other threads. */
  private volatile Set<Place> awaited = Set.of();

  private final Set<Place> changed = ConcurrentHashMap.newKeySet();

  ClientTransactions(ClientSession session, OvsdbClient client, ClientSession.Server server) {
    this.session = session;
    this.client = client;
    this.limits = server.limits();
    this.queryExecutor = server.queryExecutor();
    this.bytes = queryExecutor.waiting().new Share();
    this.rows = queryExecutor.selected().new Share();
  }

  void begin(Request request, Database database) throws OvsdbErrorException {
    if (pending.containsKey(request.id())) {
      throw OvsdbErrorException.syntax(request.params(), "transact: duplicate request ID");
    }
    var reader = new OperationReader(database.schema(), session::owns, UUID::randomUUID);
    var asked = database.permitted(reader.operations(request.params()));
    var operations = ReadOnly.of(client.endpointClient(), database, asked);
    var transaction = new Pending(request.id(), database, Operation.isReadOnly(operations));
    pending.put(request.id(), transaction);
    transaction.begin(operations);
  }

  /**
   * Cancels a waiting transaction. A transaction that is already in the store cannot be stopped.
   */
  void cancel(JsonElement id) {
    var transaction = pending.get(id);
    if (transaction != null && transaction.waiting()) {
      transaction.end();
      bytes.give(transaction.size);
      session.send(JsonRpcMessage.error(id, new JsonPrimitive("canceled")));
    }
  }

  /**
   * Whether the commit may meet the condition of a waiting transaction. Any thread may call this
   * method. It must be called for every commit, because it records the changed tables for {@link
   * #tryAgain}.
   */
  boolean concerns(Database database, Commit commit) {
    var places = awaited;
    if (places.isEmpty()) {
      return false;
    }
    boolean some = false;
    for (var table : commit.changed()) {
      var place = new Place(database, table);
      if (places.contains(place)) {
        changed.add(place);
        some = true;
      }
    }
    return some;
  }

  /** Checks the waiting transactions whose tables changed. */
  void tryAgain() {
    for (var place : List.copyOf(changed)) {
      changed.remove(place);
      for (var transaction : pending.values()) {
        if (transaction.awaited.contains(place)) {
          retries.add(transaction);
        }
      }
    }
    tryNext();
  }

  private void tryNext() {
    if (trying || retries.isEmpty()) {
      return;
    }
    var next = retries.iterator().next();
    retries.remove(next);
    trying = true;
    boolean over = next.isTimedOut();
    BackgroundTasks.whenComplete(
        CompletableFuture.supplyAsync(() -> next.ready(over), queryExecutor.thread()),
        (operations, failure) ->
            client.execute(
                () -> {
                  trying = false;
                  next.retried(operations, failure);
                  tryNext();
                }));
  }

  private void publish() {
    var all = new HashSet<Place>();
    pending.values().forEach(transaction -> all.addAll(transaction.awaited));
    waiting = (int) pending.values().stream().filter(Pending::waiting).count();
    awaited = all;
  }

  /** The number of transactions that run or are queued, without those that wait for a condition. */
  int committing() {
    return pending.size() - waiting;
  }

  /**
   * Drops all transactions after the client has disconnected. The newest goes first, so that none
   * takes effect without the ones before it.
   */
  void forget() {
    while (!running.isEmpty()) {
      running.removeLast().work.cancel(false);
    }
    pending.values().forEach(transaction -> transaction.timer.cancel(false));
    pending.clear();
    retries.clear();
    transactionQueue.forget();
    bytes.giveAll();
    rows.giveAll();
    publish();
  }

  private final class Pending {
    private final JsonElement id;
    private final Database database;

    /** Whether the transaction is known to be read-only. */
    private final boolean readOnly;

    private final long begun = System.nanoTime();
    private Optional<KeptOperations> kept = Optional.empty();
    private long size;

    /** The tables on which the unmet "wait" depends; empty if the transaction does not wait. */
    private Set<Place> awaited = Set.of();

    private int unmet;
    private long timeout = Long.MAX_VALUE;
    private Future<?> timer = CompletableFuture.completedFuture(null);
    private Future<?> work = CompletableFuture.completedFuture(null);

    Pending(JsonElement id, Database database, boolean readOnly) {
      this.id = id;
      this.database = database;
      this.readOnly = readOnly;
    }

    void begin(List<Operation> operations) {
      if ((!readOnly && transactionQueue.isFree()) || keep(operations)) {
        execute(operations);
      } else {
        answer(refused(operations.size(), queryExecutor.waiting()));
      }
    }

    /** Stores the operations; returns false if that exceeds the limit. */
    private boolean keep(List<Operation> operations) {
      if (kept.isEmpty()) {
        var all = KeptOperations.of(operations);
        long more = all.size() + JSON * Json.text(id).length();
        if (!bytes.take(more)) {
          return false;
        }
        kept = Optional.of(all);
        size = more;
      }
      return true;
    }

    /**
     * @param operations dropped if earlier transactions have to run first; the stored copy is used
     *     then
     */
    private void execute(List<Operation> operations) {
      if (!readOnly && transactionQueue.isFree()) {
        transactionQueue.take(false, () -> commit(operations));
      } else {
        transactionQueue.take(
            readOnly, readOnly ? this::query : () -> commit(kept.orElseThrow().operations()));
      }
    }

    private void query() {
      var operations = kept.orElseThrow();
      follow(database.query(operations::operations, queryExecutor.thread()), List.of());
    }

    private void commit(List<Operation> operations) {
      follow(database.transact(operations, client.endpointClient().origin(), client), operations);
    }

    private void follow(CompletableFuture<Answer> work, List<Operation> operations) {
      this.work = work;
      running.add(this);
      BackgroundTasks.whenComplete(
          work,
          (answer, failure) -> {
            running.remove(this);
            done(operations, answer, failure);
          },
          client);
    }

    private void done(List<Operation> operations, Answer answer, Throwable failure) {
      transactionQueue.done();
      if (!isPending()) {
        return;
      }
      if (failure != null) {
        client.close("a transaction may or may not have been committed: " + failure);
        return;
      }
      unmet = unmet(answer.results());
      if (unmet < 0) {
        answer(answer);
      } else {
        var wait = (OperationResult.Unmet) answer.results().get(unmet);
        await(operations, answer, wait.timeout().orElse(Long.MAX_VALUE));
      }
    }

    /** The index of the "wait" that is not met, or a negative number if there is none. */
    private static int unmet(List<OperationResult> results) {
      for (int i = 0; i < results.size(); i++) {
        if (results.get(i) instanceof OperationResult.Unmet) {
          return i;
        }
      }
      return -1;
    }

    private boolean isPending() {
      return pending.get(id) == this;
    }

    boolean waiting() {
      return !awaited.isEmpty();
    }

    private void await(List<Operation> operations, Answer answer, long timeout) {
      long elapsed = elapsed();
      if (timeout <= elapsed) {
        var over =
            ((OperationResult.Unmet) answer.results().get(unmet))
                .timedOut(timeout == 0 ? 0 : elapsed);
        answer(replaced(answer, unmet, over));
      } else if (waiting >= limits.waits()) {
        answer(replaced(answer, unmet, new MemoryBudget("waits", limits.waits()).exhausted()));
      } else if (!keep(operations)) {
        answer(replaced(answer, unmet, queryExecutor.waiting().exhausted()));
      } else {
        await(timeout, kept.orElseThrow().tablesTo(unmet));
        if (database.view().revision() > answer.revision()) {
          retries.add(this);
          tryNext();
        }
        session.advance();
      }
    }

    private void await(long timeout, Set<String> tables) {
      var places = new HashSet<Place>();
      tables.forEach(table -> places.add(new Place(database, table)));
      awaited = places;
      publish();
      this.timeout = timeout;
      timer.cancel(false);
      if (timeout < Long.MAX_VALUE) {
        timer = client.runAfter(timeout - elapsed(), this::timedOut);
      }
    }

    private long elapsed() {
      return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
    }

    boolean isTimedOut() {
      return timeout <= elapsed();
    }

    /** The condition may have been met just now, so the transaction runs one last time. */
    private void timedOut() {
      if (waiting()) {
        timeout = 0;
        retries.add(this);
        tryNext();
      }
    }

    /**
     * Returns the operations if the transaction has to run again: if another "wait" or none is
     * unmet now, or if it is the last attempt. A different unmet "wait" depends on other tables and
     * has its own timeout.
     */
    Optional<List<Operation>> ready(boolean last) {
      var operations = kept.orElseThrow().operations();
      return last || unmet(database.attempt(operations)) != unmet
          ? Optional.of(operations)
          : Optional.empty();
    }

    void retried(Optional<List<Operation>> operations, Throwable failure) {
      if (failure != null) {
        client.close("a transaction cannot be executed: " + failure);
      } else if (isPending() && waiting() && operations.isPresent()) {
        awaited = Set.of();
        publish();
        execute(operations.get());
      }
    }

    private static Answer replaced(Answer answer, int index, OperationResult with) {
      var results = new ArrayList<>(answer.results());
      results.set(index, with);
      return new Answer(answer.revision(), results);
    }

    private Answer refused(int operations, MemoryBudget exhausted) {
      var results = new ArrayList<OperationResult>();
      results.add(exhausted.exhausted());
      while (results.size() < operations) {
        results.add(new OperationResult.Skipped());
      }
      return new Answer(0, results);
    }

    private void answer(Answer answer) {
      end();
      long selected = 0;
      for (var result : answer.results()) {
        selected += result instanceof OperationResult.Selected some ? some.kept() : 0;
      }
      if (rows.take(selected)) {
        send(answer, selected);
      } else if (readOnly) {
        send(refused(answer.results().size(), queryExecutor.selected()), 0);
      } else {
        client.close(
            "selected rows that clients have not read yet exceed " + queryExecutor.selected());
      }
    }

    private void send(Answer answer, long selected) {
      Runnable written =
          () -> {
            rows.give(selected);
            bytes.give(size);
          };
      session.send(database, answer.revision(), ResultWriter.answer(id, answer.results(), written));
    }

    /** Drops the transaction's state, except what its answer needs. */
    void end() {
      pending.remove(id);
      retries.remove(this);
      timer.cancel(false);
      if (waiting()) {
        awaited = Set.of();
        publish();
      }
    }
  }
}
