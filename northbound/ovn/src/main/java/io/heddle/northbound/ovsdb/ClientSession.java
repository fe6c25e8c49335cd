package io.heddle.northbound.ovsdb;

import com.google.common.collect.Iterators;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.heddle.model.relation.OvsdbError;
import io.heddle.northbound.access.Role;
import io.heddle.northbound.ovsdb.database.Database;
import io.heddle.northbound.ovsdb.database.Database.Commit;
import io.heddle.northbound.ovsdb.database.Databases;
import io.heddle.northbound.ovsdb.database.SchemaJson;
import io.heddle.northbound.ovsdb.json.Chunks;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.json.JsonRpcMessage;
import io.heddle.northbound.ovsdb.json.JsonRpcMessage.Notification;
import io.heddle.northbound.ovsdb.json.JsonRpcMessage.Request;
import io.heddle.northbound.ovsdb.json.ObjectMembers;
import io.heddle.northbound.ovsdb.json.OvsdbErrorException;
import io.heddle.northbound.ovsdb.monitor.Monitor;
import io.heddle.northbound.ovsdb.monitor.Monitors;
import io.heddle.northbound.ovsdb.monitor.SharedContents;
import io.heddle.northbound.ovsdb.monitor.SharedUpdates;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The protocol state of one client. Only the client's thread calls its methods, except {@link
 * #signal}, {@link #checkLocks} and {@link #notifyLock}.
 *
 * <p>Messages are built only when the client has taken the previous ones, so a slow client costs no
 * more than a fast one: its answers wait, its monitors lag behind the newest commit, and its
 * requests are not read.
 */
final class ClientSession {
  /**
   * An answer that waits to be sent.
   *
   * @param after the revision whose updates the client must get first
   * @param text builds the answer when it is to be sent
   */
  private record Answer(Optional<Reached> after, Supplier<Iterator<byte[]>> text) {}

  private record Reached(Database database, long revision) {}

  /** Builds an answer, or throws the reason why the request is refused. */
  private interface Text {
    Iterator<byte[]> make() throws OvsdbErrorException;
  }

  /**
   * After this many commits the client's thread is woken even if they do not concern it, so that
   * its monitors do not fall behind the remembered commits.
   */
  private static final int SLEEP = 100;

  /** Nanoseconds for which one client is served before other clients get their turn. */
  private static final long TURN = TimeUnit.MILLISECONDS.toNanos(20);

  /** ovsdb-server's message for read-only clients. */
  private static final JsonPrimitive LOCKS_REFUSED =
      new JsonPrimitive("lock and unlock methods not allowed, DB server is read only.");

  private final OvsdbClient client;
  private final Server server;
  private final Monitors monitors;
  private final ClientTransactions transactions;
  private final Set<String> locks = ConcurrentHashMap.newKeySet();
  private final Deque<Answer> answers = new ArrayDeque<>();
  private final AtomicBoolean signalled = new AtomicBoolean();

  /** Commits since the client's thread was last woken. */
  private final AtomicInteger ignoredCommits = new AtomicInteger();

  /**
   * Whether something here waits for a commit. Set before the condition is checked, so that no
   * commit in between is missed.
   */
  private volatile boolean waits;

  private Iterator<byte[]> sending = Collections.emptyIterator();

  /** When the server began to send {@link #sending}, as {@link System#nanoTime}. */
  private long answering;

  private boolean admitted;
  private boolean paused;
  private boolean closed;

  /** State that all sessions share. */
  record Server(
      Databases databases,
      Locks<ClientSession> locks,
      SharedUpdates updates,
      SharedContents contents,
      QueryExecutor queryExecutor,
      OvsdbLimits limits) {}

  ClientSession(OvsdbClient client, Server server) {
    this.client = client;
    this.server = server;
    this.monitors = new Monitors(server.updates(), server.contents(), server.limits());
    this.transactions = new ClientTransactions(this, client, server);
  }

  void take(JsonRpcMessage message) {
    awaitCommits();
    if (message instanceof Request request) {
      take(request);
    } else if (message instanceof Notification notification
        && notification.method().equals("cancel")
        && notification.params().size() == 1) {
      transactions.cancel(notification.params().get(0));
    }
    advance();
  }

  private void take(Request request) {
    try {
      admit(request);
      switch (request.method()) {
        case "transact" -> transactions.begin(request, database(request));
        case "lock", "steal", "unlock" -> handleLock(request);
        case "set_db_change_aware" -> answer(request, setDbChangeAware(request));
        case "echo" -> answer(request, request.params());
        case "get_server_id" ->
            answer(request, new JsonPrimitive(server.databases().serverId().toString()));
        case "list_dbs" -> answer(request, server.databases().names());
        case "get_schema" -> answer(request, SchemaJson.of(database(request)));
        case "monitor" -> monitor(request, Monitor.Version.MONITOR);
        case "monitor_cond" -> monitor(request, Monitor.Version.MONITOR_COND);
        case "monitor_cond_since" -> monitor(request, Monitor.Version.MONITOR_COND_SINCE);
        case "monitor_cond_change" -> later(request, () -> monitors.change(request));
        case "monitor_cancel" -> later(request, () -> monitors.cancel(request));
        case "convert" -> answer(request, convert(request));
        default -> refuse(request, new JsonPrimitive("unknown method"));
      }
    } catch (OvsdbErrorException e) {
      refuse(request, e.json());
    }
  }

  /** A client without a role may only send echo requests. All others fail with the reason. */
  private void admit(Request request) throws OvsdbErrorException {
    if (client.endpointClient().hasRole(Role.READ)) {
      admitted = true;
    } else if (!request.method().equals("echo")) {
      throw OvsdbErrorException.of(
          "permission error", client.endpointClient().refuse(request.method(), Role.READ));
    }
  }

  private Database database(Request request) throws OvsdbErrorException {
    var params = request.params();
    if (params.isEmpty() || !Json.isString(params.get(0))) {
      throw OvsdbErrorException.syntax(
          params, request.method() + " request params must begin with <db-name>");
    }
    var name = params.get(0).getAsString();
    return server
        .databases()
        .named(name)
        .orElseThrow(
            () ->
                OvsdbErrorException.at(
                    params,
                    OvsdbError.UNKNOWN_DATABASE,
                    request.method() + " request specifies unknown database " + name));
  }

  /** Accepts only the schema that the database already has. */
  private JsonElement convert(Request request) throws OvsdbErrorException {
    var database = database(request);
    if (request.params().size() != 2) {
      throw OvsdbErrorException.syntax(request.params(), "array expected");
    }
    if (!SchemaJson.same(database, request.params().get(1))) {
      throw OvsdbErrorException.of(
          "not allowed", "the schema of " + database.schema().name() + " cannot be changed");
    }
    return new JsonObject();
  }

  private void monitor(Request request, Monitor.Version version) throws OvsdbErrorException {
    var database = database(request);
    later(request, () -> monitors.add(request, version, database));
  }

  /** Builds the answer after all earlier answers are sent. */
  private void later(Request request, Text text) {
    Supplier<Iterator<byte[]>> textOrError =
        () -> {
          try {
            return text.make();
          } catch (OvsdbErrorException e) {
            return Chunks.of(JsonRpcMessage.error(request.id(), e.json()));
          }
        };
    answers.add(new Answer(Optional.empty(), textOrError));
  }

  private void answer(Request request, JsonElement result) {
    send(JsonRpcMessage.reply(request.id(), result));
  }

  private void refuse(Request request, JsonElement error) {
    send(JsonRpcMessage.error(request.id(), error));
  }

  void send(JsonObject message) {
    answers.add(new Answer(Optional.empty(), () -> Chunks.of(message)));
  }

  /** Sends the message after the client has got the updates up to the revision. */
  void send(Database database, long revision, Iterator<byte[]> message) {
    awaitCommits();
    answers.add(new Answer(Optional.of(new Reached(database, revision)), () -> message));
    advance();
  }

  /** Must be called before checking a condition that only a commit can change. */
  void awaitCommits() {
    waits = true;
  }

  /** Only clients with write permission may lock, so that a reader cannot block writers. */
  private void handleLock(Request request) throws OvsdbErrorException {
    if (!client.endpointClient().hasRole(Role.WRITE)) {
      refuse(request, LOCKS_REFUSED);
    } else if (request.method().equals("unlock")) {
      answer(request, unlock(request));
    } else {
      answer(request, lock(request));
    }
  }

  private JsonElement lock(Request request) throws OvsdbErrorException {
    var name = lockName(request);
    if (locks.contains(name)) {
      throw OvsdbErrorException.syntax(
          request.params(), "must issue \"unlock\" before new \"" + request.method() + "\"");
    }
    if (locks.size() >= server.limits().locks()) {
      throw OvsdbErrorException.of(
          OvsdbError.RESOURCES_EXHAUSTED, "the limit locks of " + server.limits().locks());
    }
    locks.add(name);
    boolean steals = request.method().equals("steal");
    if (steals) {
      server.locks().steal(this, name).ifPresent(victim -> victim.notifyLock("stolen", name));
    }
    var result = new JsonObject();
    result.addProperty("locked", steals || server.locks().lock(this, name));
    return result;
  }

  private JsonElement unlock(Request request) throws OvsdbErrorException {
    var name = lockName(request);
    if (!locks.remove(name)) {
      throw OvsdbErrorException.syntax(
          request.params(), "unlock: \"unlock\" without \"lock\" or \"steal\"");
    }
    unlock(name);
    return new JsonObject();
  }

  private void unlock(String name) {
    server.locks().unlock(this, name).ifPresent(owner -> owner.notifyLock("locked", name));
  }

  private static String lockName(Request request) throws OvsdbErrorException {
    var params = request.params();
    if (params.size() != 1 || !ObjectMembers.isId(params.get(0))) {
      throw OvsdbErrorException.syntax(params, request.method() + " request params must be <id>");
    }
    return params.get(0).getAsString();
  }

  /** Whether the client could take a reply that the server has not finished yet. */
  boolean awaitsServer() {
    return client.isReady()
        && (transactions.committing() > 0 || (!answers.isEmpty() && !isDue(answers.peek())));
  }

  /** A client that may no longer write must not keep its locks from a successor. */
  void checkLocks() {
    if (!locks.isEmpty()) {
      client.execute(
          () -> {
            if (!closed && !client.endpointClient().hasRole(Role.WRITE)) {
              close("the client has locks, but no longer the role write");
            }
          });
    }
  }

  boolean owns(String lock) {
    return server.locks().owns(this, lock);
  }

  /** Notifies the client that it got or lost a lock because of another client. */
  private void notifyLock(String method, String lock) {
    var params = new JsonArray();
    params.add(lock);
    client.execute(
        () -> {
          send(JsonRpcMessage.notification(method, params));
          advance();
        });
  }

  /** Has no effect, because the set of databases never changes. */
  private static JsonElement setDbChangeAware(Request request) throws OvsdbErrorException {
    var params = request.params();
    if (params.size() != 1 || !Json.isBoolean(params.get(0))) {
      throw OvsdbErrorException.syntax(
          params, "set_db_change_aware: true or false parameter expected");
    }
    return new JsonObject();
  }

  /**
   * Called after each commit. Wakes the client's thread only if the commit may concern a waiting
   * transaction, an answer or a monitor, and otherwise once in a while, so that the client does not
   * seem to be far behind.
   */
  void signal(Database database, Commit commit) {
    boolean matters =
        transactions.concerns(database, commit)
            || waits
            || monitors.concerns(database, commit)
            || ignoredCommits.incrementAndGet() >= Math.min(SLEEP, server.limits().commits() / 4);
    if (matters && signalled.compareAndSet(false, true)) {
      client.execute(
          () -> {
            signalled.set(false);
            ignoredCommits.set(0);
            if (admitted && !client.endpointClient().hasRole(Role.READ)) {
              close("the client no longer has a role");
              return;
            }
            if (sending.hasNext()
                && System.nanoTime() - answering > server.limits().answerTime().toNanos()) {
              close("the client did not read an answer within the limit answerTime");
              return;
            }
            transactions.tryAgain();
            advance();
            if (monitors.isFarBehind()) {
              close(
                  "the client is further behind than the limit oldRows of "
                      + server.limits().oldRows());
            }
          });
    }
  }

  /** Sends answers, and monitor updates between them, as long as the client takes them. */
  void advance() {
    if (paused) {
      return;
    }
    boolean sent = false;
    long begun = System.nanoTime();
    while (!closed && client.isReady()) {
      if (System.nanoTime() - begun > TURN) {
        paused = true;
        var unused = client.runAfter(0, this::resume);
        break;
      }
      if (sending.hasNext()) {
        client.send(sending.next());
        sent = true;
      } else if (!next()) {
        break;
      }
    }
    if (sent) {
      client.flush();
    }
    waits = !answers.isEmpty();
    int pending = answers.size() + transactions.committing();
    client.reading(client.isReady() && pending < server.limits().pendingRequests());
  }

  private void resume() {
    paused = false;
    advance();
  }

  private boolean next() {
    answering = System.nanoTime();
    var answer = Optional.ofNullable(answers.peek());
    if (answer.isPresent() && isDue(answer.get())) {
      answers.remove();
      sending = answer.get().text().get();
      return true;
    }
    var update = monitors.next();
    update.ifPresent(text -> sending = text);
    return update.isPresent();
  }

  private boolean isDue(Answer answer) {
    return answer.after().stream().allMatch(t -> monitors.hasReached(t.database(), t.revision()));
  }

  private void close(String why) {
    client.close(why);
  }

  /** Releases everything that the session holds, after its connection is closed. */
  void closed() {
    closed = true;
    answers.clear();
    sending = Iterators.forArray();
    transactions.forget();
    monitors.close();
    locks.forEach(this::unlock);
    locks.clear();
  }
}
