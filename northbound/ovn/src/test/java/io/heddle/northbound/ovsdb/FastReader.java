package io.heddle.northbound.ovsdb;

import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.access.Credentials;
import io.heddle.northbound.access.Endpoint;
import io.heddle.northbound.access.EndpointClient;
import io.heddle.northbound.ovsdb.database.Database;
import io.heddle.northbound.ovsdb.database.Databases;
import io.heddle.northbound.ovsdb.monitor.SharedContents;
import io.heddle.northbound.ovsdb.monitor.SharedUpdates;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.heddle.northbound.unix.LocalClient;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** A client that accepts all output at once. */
final class FastReader implements OvsdbClient {
  private final EndpointClient endpointClient =
      new Endpoint("ovsdb", "heddle", AccessControl.withoutFile())
          .client(
              new Credentials(
                  Optional.empty(),
                  Optional.empty(),
                  Optional.of(
                      new LocalClient(
                          new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), 0, true))));
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final StringBuilder taken = new StringBuilder();
  private final List<Future<?>> timers = new ArrayList<>();
  private boolean open = true;

  /** Opens a session of this client with a server of this database. */
  ClientSession session(Database database, QueryExecutor queryExecutor, OvsdbLimits limits) {
    return new ClientSession(
        this,
        new ClientSession.Server(
            new Databases(UUID.randomUUID(), List.of(database)),
            new Locks<>(),
            new SharedUpdates(limits),
            new SharedContents(limits),
            queryExecutor,
            limits));
  }

  @Override
  public EndpointClient endpointClient() {
    return endpointClient;
  }

  @Override
  public boolean isReady() {
    return open;
  }

  @Override
  public void send(byte[] bytes) {
    taken.append(new String(bytes, StandardCharsets.UTF_8));
  }

  @Override
  public void flush() {}

  @Override
  public void reading(boolean wanted) {}

  @Override
  public void close(String why) {
    open = false;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
  }

  @Override
  public Future<?> runAfter(long milliseconds, Runnable task) {
    var timer = new CompletableFuture<Void>();
    if (milliseconds == 0) {
      tasks.add(task);
      return timer;
    }
    timers.add(timer);
    return timer;
  }

  /** The number of pending timers. */
  long timers() {
    return timers.stream().filter(timer -> !timer.isDone()).count();
  }

  /** Runs the queued tasks and returns their number. */
  int runAll() {
    int ran = 0;
    for (; !tasks.isEmpty(); ran++) {
      tasks.remove().run();
    }
    return ran;
  }

  /** Returns the text sent since the last call. */
  String taken() {
    var text = taken.toString();
    taken.setLength(0);
    return text;
  }
}
