package io.heddle.northbound.ovsdb.client;

import static io.heddle.northbound.ovsdb.client.OvsdbClientLimits.SILENCE;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import io.heddle.model.relation.Operation;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.json.JsonRpcMessage;
import io.heddle.northbound.ovsdb.json.OperationWriter;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.tls.Tls;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** A connection to an OVSDB server (RFC 7047), for one thread that waits for each reply. */
final class ReplicaConnection implements AutoCloseable {
  private final ByteStream stream;
  private final Consumer<JsonArray> updates;
  private final Runnable ended;

  /**
   * Writes may block, and must not stop the reader or outlast {@link OvsdbClientLimits#SILENCE}.
   */
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(BackgroundTasks.daemon("heddle-ovn-writer"));

  private final Map<Long, CompletableFuture<JsonElement>> calls = new ConcurrentHashMap<>();
  private long lastId;
  private volatile long heard = System.nanoTime();
  private volatile Optional<IOException> failure = Optional.empty();

  /**
   * @param updates gets the parameters of each notification "update2", on another thread
   * @param ended called when the connection has ended
   */
  ReplicaConnection(
      DatabaseAddress address, Optional<Tls> tls, Consumer<JsonArray> updates, Runnable ended)
      throws IOException {
    this.stream = ByteStream.open(address, tls);
    this.updates = updates;
    this.ended = ended;
    BackgroundTasks.daemon("heddle-ovn-reader").newThread(this::read).start();
  }

  /** Returns the result of a request. */
  JsonElement call(String method, JsonElement... params) throws IOException {
    var array = new JsonArray();
    List.of(params).forEach(array::add);
    return request(method, Json.text(array));
  }

  /** Executes a transaction, and returns its first error if it has one. */
  Optional<String> transact(String database, List<Operation> operations) throws IOException {
    var params = new StringWriter();
    var json = Json.writer(params).beginArray().value(database);
    var to = new OperationWriter(json);
    for (var operation : operations) {
      to.write(operation);
    }
    json.endArray().flush();
    return request("transact", params.toString()).getAsJsonArray().asList().stream()
        .filter(result -> result instanceof JsonObject object && object.has("error"))
        .map(ReplicaConnection::error)
        .findFirst();
  }

  private JsonElement request(String method, String params) throws IOException {
    var reply = new CompletableFuture<JsonElement>();
    calls.put(++lastId, reply);
    check();
    heard = System.nanoTime();
    send("{\"id\":" + lastId + ",\"method\":\"" + method + "\",\"params\":" + params + "}");
    while (true) {
      try {
        return reply.get(SILENCE.toNanos() - silence().toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        if (silence().compareTo(SILENCE) >= 0) {
          fail(new IOException("no answer for " + SILENCE.toSeconds() + " s"));
          check();
        }
      } catch (ExecutionException e) {
        throw new IOException(e.getCause().getMessage(), e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted");
      }
    }
  }

  /** Returns the time since the server last sent something, or since the last request. */
  Duration silence() {
    return Duration.ofNanos(System.nanoTime() - heard);
  }

  /**
   * @throws IOException if the connection has ended
   */
  void check() throws IOException {
    var why = failure;
    if (why.isPresent()) {
      throw new IOException(why.get().getMessage(), why.get());
    }
  }

  private void send(String message) {
    try {
      writer.execute(() -> write(message));
    } catch (RejectedExecutionException closed) {
      fail(new IOException("the connection is closed", closed));
    }
  }

  private void write(String message) {
    try {
      stream.out().write(message.getBytes(StandardCharsets.UTF_8));
      stream.out().flush();
    } catch (IOException e) {
      fail(e);
    }
  }

  private void read() {
    var in =
        new FilterInputStream(stream.in()) {
          @Override
          public int read(byte[] into, int from, int length) throws IOException {
            int read = super.read(into, from, length);
            heard = System.nanoTime();
            return read;
          }
        };
    var reader = new JsonReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    // Allows several values in one stream.
    reader.setStrictness(Strictness.LENIENT);
    try {
      while (reader.peek() != JsonToken.END_DOCUMENT) {
        take(Json.next(reader).getAsJsonObject());
      }
      throw new EOFException();
    } catch (EOFException e) {
      fail(new IOException("the server closed the connection", e));
    } catch (MalformedJsonException | RuntimeException e) {
      fail(new IOException("the server does not speak OVSDB", e));
    } catch (IOException e) {
      fail(e);
    }
  }

  private void take(JsonObject message) {
    var method = message.has("method") ? message.get("method").getAsString() : "";
    if (method.equals("echo")) {
      send(Json.text(JsonRpcMessage.reply(message.get("id"), message.get("params"))));
    } else if (method.equals("update2")) {
      updates.accept(message.getAsJsonArray("params"));
    } else if (method.isEmpty()) {
      var reply = calls.remove(message.get("id").getAsLong());
      if (message.has("error") && !message.get("error").isJsonNull()) {
        reply.completeExceptionally(new IOException(error(message.get("error"))));
      } else {
        reply.complete(message.get("result"));
      }
    }
  }

  private static String error(JsonElement json) {
    if (!(json instanceof JsonObject object)) {
      return json.toString();
    }
    var error = object.get("error").getAsString();
    return object.has("details") ? error + ": " + object.get("details").getAsString() : error;
  }

  private synchronized void fail(IOException why) {
    failure = failure.or(() -> Optional.of(why));
    calls.values().forEach(call -> call.completeExceptionally(failure.orElseThrow()));
    writer.shutdownNow();
    try {
      stream.socket().close();
    } catch (IOException e) {
      why.addSuppressed(e);
    }
    ended.run();
  }

  @Override
  public void close() {
    fail(new IOException("the connection is closed"));
  }
}
