package io.heddle.it.oracle;

import com.google.errorprone.annotations.FormatMethod;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonStreamParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** A connection to an OVSDB server (RFC 7047), without a process for each request. */
final class Rpc implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(120);

  private final SocketChannel channel;
  private final JsonStreamParser messages;

  /** The server has refused a transaction. */
  static final class RefusedException extends RuntimeException {
    RefusedException(String message) {
      super(message);
    }
  }

  /** Connects as soon as the server listens. */
  Rpc(SocketAddress server) {
    this.channel = connect(server);
    this.messages = new JsonStreamParser(Channels.newReader(channel, StandardCharsets.UTF_8));
  }

  private static SocketChannel connect(SocketAddress server) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        return SocketChannel.open(server);
      } catch (IOException e) {
        if (System.nanoTime() > deadline) {
          throw new UncheckedIOException(e);
        }
        LockSupport.parkNanos(5_000_000);
      }
    }
  }

  /** Parses JSON, in which names and words need no quotes, after {@link String#formatted}. */
  @FormatMethod
  static JsonObject json(String text, Object... values) {
    return JsonParser.parseString(String.format(text, values)).getAsJsonObject();
  }

  /** Returns the result of each operation. */
  JsonArray transact(String database, List<JsonObject> operations) {
    var parameters = new JsonArray();
    parameters.add(database);
    operations.forEach(parameters::add);
    var results = call("transact", parameters).getAsJsonArray();
    for (var result : results) {
      if (result.isJsonObject() && result.getAsJsonObject().has("error")) {
        throw new RefusedException(result.toString());
      }
    }
    return results;
  }

  JsonObject schema(String database) {
    var parameters = new JsonArray();
    parameters.add(database);
    return call("get_schema", parameters).getAsJsonObject();
  }

  private JsonElement call(String method, JsonArray parameters) {
    var request = json("{method: %s, id: 0}", method);
    request.add("params", parameters);
    send(request);
    while (true) {
      var message = messages.next().getAsJsonObject();
      if (message.has("method")) {
        var echo = json("{error: null, result: []}");
        echo.add("id", message.get("id"));
        send(echo);
      } else if (message.has("error") && !message.get("error").isJsonNull()) {
        throw new IllegalStateException(method + ": " + message.get("error"));
      } else {
        return message.get("result");
      }
    }
  }

  private void send(JsonObject message) {
    try {
      var bytes = ByteBuffer.wrap(message.toString().getBytes(StandardCharsets.UTF_8));
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
