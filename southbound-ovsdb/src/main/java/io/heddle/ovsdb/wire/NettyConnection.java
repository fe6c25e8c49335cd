package io.heddle.ovsdb.wire;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import io.heddle.model.relation.Operation;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.tls.TlsPeer;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.opendaylight.ovsdb.lib.jsonrpc.JsonRpcEndpoint;
import org.opendaylight.ovsdb.lib.message.MonitorRequest;
import org.opendaylight.ovsdb.lib.message.OvsdbRPC;
import org.opendaylight.ovsdb.lib.message.UpdateNotification;
import org.opendaylight.ovsdb.lib.schema.DatabaseSchema;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection with a host, on a socket. */
final class NettyConnection implements OvsdbConnection {
  private static final Logger LOG = LoggerFactory.getLogger(OvsdbConnection.class);
  private static final String DATABASE = "Open_vSwitch";
  private static final String MONITOR = "heddle";
  private static final Optional<ConnectionEnd> OPEN = Optional.empty();

  /** How long the library keeps an unanswered request. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

  static {
    JsonRpcEndpoint.setReaperInterval((int) REQUEST_TIMEOUT.toMillis());
  }

  private final Channel channel;
  private final InetSocketAddress peer;
  private final InetSocketAddress local;
  private final Optional<TlsPeer> authenticated;
  private final Executor executor;
  private final OvsdbRPC rpc;
  private final LinkHandler link;
  private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
  private final AtomicReference<Optional<ConnectionEnd>> end = new AtomicReference<>(OPEN);
  private final CompletableFuture<Listener> listener = new CompletableFuture<>();
  private final CompletableFuture<DatabaseSchema> schema = new CompletableFuture<>();

  private volatile long askedNanos = System.nanoTime();

  NettyConnection(Channel channel, Optional<TlsPeer> authenticated, Executor executor) {
    this.channel = channel;
    this.authenticated = authenticated;
    this.peer = (InetSocketAddress) channel.remoteAddress();
    this.local = (InetSocketAddress) channel.localAddress();
    this.executor = executor;
    this.link = new LinkHandler(channel, this::ended);
    var endpoint = new JsonRpcEndpoint(channel);
    endpoint.registerCallback(new Updates());
    this.rpc = endpoint;
    channel.pipeline().addLast(link, endpoint, link.errorHandler());
    channel.pipeline().addFirst(link.activityHandler());
  }

  @Override
  public InetSocketAddress peer() {
    return peer;
  }

  @Override
  public InetSocketAddress local() {
    return local;
  }

  @Override
  public Optional<TlsPeer> authenticated() {
    return authenticated;
  }

  @Override
  public Executor executor() {
    return executor;
  }

  @Override
  public long heardNanos() {
    return link.heardNanos();
  }

  @Override
  public long askedNanos() {
    return askedNanos;
  }

  @Override
  public void listen(Listener told) {
    listener.complete(told);
  }

  @Override
  public void later(Duration delay, Runnable task) {
    try {
      BackgroundTasks.schedule(
          channel.eventLoop(), () -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("{}: no task during the shutdown", peer);
    }
  }

  @Override
  public CompletableFuture<Void> monitor(Map<String, Set<String>> columns) {
    askedNanos = System.nanoTime();
    var ready =
        schema.isDone()
            ? call(rpc.monitor_cancel(() -> List.of(MONITOR)))
            : call(rpc.get_schema(List.of(DATABASE)))
                .thenAccept(json -> schema.complete(schema(json)));
    return ready
        .thenCompose(
            reply -> {
              askedNanos = System.nanoTime();
              return call(rpc.monitor(() -> request(schema.join(), columns)));
            })
        .thenAccept(
            rows -> listener.join().read(OvsdbValues.changes(schema.join(), present(rows))));
  }

  private DatabaseSchema schema(JsonNode json) {
    try {
      return OvsdbValues.schema(DATABASE, present(json));
    } catch (RuntimeException e) {
      throw new MalformedMessageException("it serves no database " + DATABASE, e);
    }
  }

  private JsonNode present(JsonNode result) {
    if (result == null || !result.isObject()) {
      throw new MalformedMessageException(refused());
    }
    return result;
  }

  private String refused() {
    return "a request was answered with an error: " + link.lastError();
  }

  private static List<Object> request(DatabaseSchema schema, Map<String, Set<String>> columns) {
    var tables = new LinkedHashMap<String, MonitorRequest>();
    columns.forEach(
        (table, wanted) -> {
          if (schema.hasTable(table)) {
            tables.put(table, new MonitorRequest(table, OvsdbValues.known(schema, table, wanted)));
          }
        });
    return List.of(DATABASE, MONITOR, tables);
  }

  @Override
  public CompletableFuture<Void> transact(List<Operation> edits) {
    var transaction = LibraryTransaction.of(schema.join(), edits);
    return call(rpc.transact(transaction)).thenAccept(this::requireDone);
  }

  private void requireDone(List<JsonNode> results) {
    if (results == null) {
      throw new TransactionRefusedException(refused());
    }
    for (var result : results) {
      if (result != null && result.hasNonNull("error")) {
        var why = result.get("error").asText() + ": " + result.path("details").asText();
        throw new TransactionRefusedException(
            why.substring(0, Math.min(why.length(), 2 * LinkHandler.ERROR_LENGTH)));
      }
    }
  }

  @Override
  public void echo() {
    link.probe();
  }

  @Override
  public void close(ConnectionEnd ending) {
    ended(ending);
    var unused = channel.close();
  }

  private void ended(ConnectionEnd ending) {
    if (end.compareAndSet(OPEN, Optional.of(ending))) {
      BackgroundTasks.whenComplete(listener, (told, failure) -> run(() -> told.closed(ending)));
      pending.forEach(future -> run(() -> future.completeExceptionally(lost(ending))));
    }
  }

  private static ConnectionClosedException lost(ConnectionEnd ending) {
    return new ConnectionClosedException(ending.why());
  }

  private void run(Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("{}: no notification during the shutdown", peer);
    }
  }

  @SuppressWarnings("CollectionUndefinedEquality") // A future equals only itself.
  private <T> CompletableFuture<T> call(ListenableFuture<T> reply) {
    var future = new CompletableFuture<T>();
    pending.add(future);
    BackgroundTasks.whenComplete(future, (value, failure) -> pending.remove(future));
    Futures.addCallback(
        reply,
        new FutureCallback<T>() {
          @Override
          public void onSuccess(T value) {
            future.complete(value);
          }

          @Override
          public void onFailure(Throwable failure) {
            future.completeExceptionally(failure);
          }
        },
        this::run);
    end.get().ifPresent(ending -> run(() -> future.completeExceptionally(lost(ending))));
    return future;
  }

  @Override
  public String toString() {
    return SocketAddresses.text(peer);
  }

  private final class Updates implements OvsdbRPC.Callback {
    @Override
    public void update(Object context, UpdateNotification update) {
      link.taken();
      run(
          () -> {
            try {
              if (end.get().isEmpty()) {
                listener.join().changed(OvsdbValues.changes(schema.join(), update.getUpdates()));
              }
            } catch (MalformedMessageException e) {
              close(ConnectionEnd.fault(e.getMessage()));
            } finally {
              link.worked();
            }
          });
    }

    @Override
    public void locked(Object context, List<String> ids) {}

    @Override
    public void stolen(Object context, List<String> ids) {}
  }

  /** The connection ended before the reply arrived. */
  private static final class ConnectionClosedException extends RuntimeException {
    ConnectionClosedException(String message) {
      super(message);
    }
  }
}
