package io.heddle.it.scale;

import static io.heddle.northbound.ovsdb.cloud.OvnRows.array;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.row;

import com.google.common.collect.Maps;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonStreamParser;
import io.heddle.northbound.ovsdb.cloud.OvnRows;
import io.heddle.northbound.ovsdb.cloud.Shape;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import javax.net.SocketFactory;
import jdk.net.ExtendedSocketOptions;

/** A client of OVN_Northbound with an open connection, which monitors {@code hv_cfg}. */
final class NorthboundClient implements AutoCloseable {
  static final String COMMITTED = "committed";

  private static final String DATABASE = "OVN_Northbound";
  private static final Duration PATIENCE = Duration.ofMinutes(30);

  private final Socket socket;
  private final JsonStreamParser messages;

  /** When the last message about each step has arrived, by {@link System#nanoTime}. */
  private final Map<String, Long> arrivals = new HashMap<>();

  private long raised;
  private long installed;
  private int monitors = 1;

  /** Connects to a port of loopback, and creates the row of NB_Global if it is missing. */
  NorthboundClient(int port, SocketFactory sockets) throws IOException {
    socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout((int) PATIENCE.toMillis());
    messages =
        new JsonStreamParser(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    var rows = select("NB_Global", array(), "nb_cfg");
    if (rows.isEmpty()) {
      write(List.of(OvnRows.insert("NB_Global", "global")));
    } else {
      raised = rows.get(0).getAsJsonObject().get("nb_cfg").getAsLong();
    }
    call("monitor", array(DATABASE, "hv_cfg", row("NB_Global", row("columns", array("hv_cfg")))));
  }

  /** Commits a transaction, and returns the result of each operation. */
  JsonArray write(List<JsonObject> operations) throws IOException {
    var params = array(DATABASE);
    operations.forEach(params::add);
    var results = call("transact", params).getAsJsonArray();
    for (var result : results) {
      if (result.isJsonObject() && result.getAsJsonObject().has("error")) {
        throw new IOException(result.toString());
      }
    }
    return results;
  }

  /** Commits a transaction, and returns the milliseconds until all hosts have it. */
  double install(List<JsonObject> operations) throws IOException {
    var all = new ArrayList<>(operations);
    all.add(OvnRows.global("nb_cfg", ++raised));
    long start = System.nanoTime();
    write(all);
    arrivals.put(COMMITTED, System.nanoTime());
    while (installed < raised) {
      read();
      if (System.nanoTime() - start > PATIENCE.toNanos()) {
        throw new IOException("hv_cfg has not reached " + raised + " after " + PATIENCE);
      }
    }
    return (System.nanoTime() - start) / 1e6;
  }

  /** Makes {@link #steps} report when the column changes. */
  void watch(String table, String column) throws IOException {
    var request = row("columns", array(column), "select", row("initial", false, "insert", false));
    call("monitor", array(DATABASE, column, row(table, request)));
    monitors++;
  }

  /** Like {@link #install}; returns the milliseconds until the reply and each watched column. */
  Map<String, Double> steps(List<JsonObject> operations) throws IOException {
    arrivals.clear();
    long start = System.nanoTime();
    install(operations);
    while (arrivals.size() < monitors + 1) {
      read();
    }
    return Map.copyOf(Maps.transformValues(arrivals, at -> (at - start) / 1e6));
  }

  /** Builds a network, and returns the seconds until all its ports are up on all hosts. */
  double load(Shape shape) throws IOException, InterruptedException {
    long start = System.nanoTime();
    for (var transaction : (Iterable<List<JsonObject>>) shape.network()::iterator) {
      write(transaction);
    }
    awaitPorts();
    return (System.nanoTime() - start) / 1e9;
  }

  /** Waits until the ports of all VMs are up on all hosts. */
  void awaitPorts() throws IOException, InterruptedException {
    install(List.of());
    awaitUp();
    install(List.of());
  }

  /** Waits until the ports of all VMs are up. It writes nothing. */
  void awaitUp() throws IOException, InterruptedException {
    long start = System.nanoTime();
    var down = array(array("up", "!=", true), array("type", "==", ""));
    for (int left; (left = select("Logical_Switch_Port", down, "_uuid").size()) > 0; ) {
      if (System.nanoTime() - start > PATIENCE.toNanos()) {
        throw new IOException(left + " ports stay down");
      }
      // Asks less often while the answer is long.
      Thread.sleep(100 + left / 20);
    }
  }

  /** Makes a change several times, and returns the milliseconds of each. */
  double[] repeat(IntFunction<List<JsonObject>> change, int repetitions) throws IOException {
    var times = new double[repetitions];
    for (int n = 0; n < repetitions; n++) {
      times[n] = install(change.apply(n));
    }
    return times;
  }

  private JsonArray select(String table, JsonArray where, String column) throws IOException {
    var select = row("op", "select", "table", table, "where", where, "columns", array(column));
    return write(List.of(select)).get(0).getAsJsonObject().getAsJsonArray("rows");
  }

  private JsonElement call(String method, JsonArray params) throws IOException {
    send(row("id", 0, "method", method, "params", params));
    var message = read();
    while (message.has("method")) {
      message = read();
    }
    if (!message.has("result") || message.get("result").isJsonNull()) {
      throw new IOException(method + ": " + message);
    }
    return message.get("result");
  }

  private JsonObject read() throws IOException {
    // ovsdb-server would wait for a delayed acknowledgement before it sends its next message.
    socket.setOption(ExtendedSocketOptions.TCP_QUICKACK, true);
    var message = messages.next().getAsJsonObject();
    var method = message.has("method") ? message.get("method").getAsString() : "";
    if (method.equals("echo")) {
      send(
          row(
              "id",
              message.get("id"),
              "result",
              message.get("params"),
              "error",
              JsonNull.INSTANCE));
    } else if (method.equals("update")) {
      var column = message.getAsJsonArray("params").get(0).getAsString();
      arrivals.put(column, System.nanoTime());
      if (!column.equals("hv_cfg")) {
        return message;
      }
      var rows =
          message.getAsJsonArray("params").get(1).getAsJsonObject().getAsJsonObject("NB_Global");
      for (var update : rows.asMap().values()) {
        installed = update.getAsJsonObject().getAsJsonObject("new").get("hv_cfg").getAsLong();
      }
    }
    return message;
  }

  private void send(JsonObject message) throws IOException {
    socket.getOutputStream().write(message.toString().getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
