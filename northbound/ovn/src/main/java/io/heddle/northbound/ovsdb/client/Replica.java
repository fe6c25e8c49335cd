package io.heddle.northbound.ovsdb.client;

import static io.heddle.northbound.ovsdb.client.OvsdbClientLimits.PROBE;

import com.google.gson.JsonArray;
import com.google.gson.JsonPrimitive;
import io.heddle.model.relation.Operation;
import io.heddle.tls.Tls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * A live copy of a database, from the first of several servers that is fit for it. A member of a
 * cluster is fit while it has a majority and is not behind what was seen before. Not thread-safe.
 */
public final class Replica implements AutoCloseable {
  private static final String SERVER = "_Server";
  private static final TableChoice STATE =
      TableChoice.of("name", "model", "connected", "cid", "index").by("name");

  /** The newest log index that was seen of each cluster. Keep it from one replica to the next. */
  public static final class Indexes {
    private final Map<UUID, Long> byCluster = new HashMap<>();

    public Indexes() {}
  }

  private final String database;
  private final DatabaseAddress address;
  private final Indexes indexes;
  private final Queue<JsonArray> updates = new ConcurrentLinkedQueue<>();
  private final ReplicaConnection connection;
  private final DatabaseRows server;
  private final DatabaseRows rows;

  private Replica(
      String database,
      DatabaseAddress address,
      Optional<Tls> tls,
      DatabaseRows.Choice choice,
      Indexes indexes,
      Runnable news)
      throws IOException {
    this.database = database;
    this.address = address;
    this.indexes = indexes;
    Consumer<JsonArray> queue = updates::add;
    this.connection =
        new ReplicaConnection(address, tls, queue.andThen(update -> news.run()), news);
    try {
      this.server = monitor(SERVER, table -> Optional.of(STATE));
      checkServer();
      this.rows = monitor(database, choice);
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  /**
   * Connects and reads all chosen rows.
   *
   * @param addresses for {@link DatabaseAddress#parse}
   * @param news called on another thread when {@link #poll} has changes or an error
   * @throws IOException with the reason for each server
   */
  public static Replica open(
      String database,
      String addresses,
      Optional<Tls> tls,
      DatabaseRows.Choice choice,
      Indexes indexes,
      Runnable news)
      throws IOException {
    var reasons = new StringJoiner("; ");
    for (var address : DatabaseAddress.parse(addresses)) {
      try {
        return new Replica(database, address, tls, choice, indexes, news);
      } catch (IOException e) {
        reasons.add(address + ": " + e.getMessage());
      }
    }
    throw new IOException(reasons.toString());
  }

  /** Like the other method, for a client that reads once. */
  public static Replica open(
      String database, String addresses, Optional<Tls> tls, DatabaseRows.Choice choice)
      throws IOException {
    return open(database, addresses, tls, choice, new Indexes(), () -> {});
  }

  private DatabaseRows monitor(String name, DatabaseRows.Choice choice) throws IOException {
    var id = new JsonPrimitive(name);
    var copy = new DatabaseRows(connection.call("get_schema", id), choice);
    copy.update(connection.call("monitor_cond", id, id, copy.monitorRequests()).getAsJsonObject());
    return copy;
  }

  private void checkServer() throws IOException {
    var state =
        server
            .find("Database", database)
            .orElseThrow(() -> new IOException("it has no " + database));
    if (!state.isTrue("connected")) {
      throw new IOException("it is not connected to its cluster");
    }
    var cluster = state.reference("cid");
    long index = state.number("index").orElse(0);
    if (cluster.isPresent() && indexes.byCluster.merge(cluster.get(), index, Math::max) > index) {
      throw new IOException("it is behind other members of its cluster");
    }
  }

  /** Returns whether the server is neither a relay nor a member of a cluster. */
  public boolean isStandalone() {
    return server.find("Database", database).orElseThrow().text("model").equals("standalone");
  }

  /** Returns the rows as of the last {@link #poll}. */
  public DatabaseRows rows() {
    return rows;
  }

  /**
   * Applies the changes that have arrived, and returns them. Call it at least every {@link
   * OvsdbClientLimits#PROBE}.
   *
   * @throws IOException if the server is lost
   */
  public List<DatabaseRows.Changed> poll() throws IOException {
    try {
      connection.check();
      if (connection.silence().compareTo(PROBE) >= 0) {
        connection.call("echo");
      }
      var changes = new ArrayList<DatabaseRows.Changed>();
      for (var update = updates.poll(); update != null; update = updates.poll()) {
        if (update.get(0).getAsString().equals(SERVER)) {
          server.update(update.get(1).getAsJsonObject());
          checkServer();
        } else {
          changes.addAll(rows.update(update.get(1).getAsJsonObject()));
        }
      }
      return changes;
    } catch (IOException e) {
      throw named(e);
    }
  }

  /**
   * Executes a transaction, and returns its first error if it has one. The next {@link #poll} has
   * all changes that the server had before its reply.
   */
  public Optional<String> transact(List<Operation> operations) throws IOException {
    try {
      return connection.transact(database, operations);
    } catch (IOException e) {
      throw named(e);
    }
  }

  private IOException named(IOException failure) {
    return new IOException(address + ": " + failure.getMessage(), failure);
  }

  @Override
  public void close() {
    connection.close();
  }
}
