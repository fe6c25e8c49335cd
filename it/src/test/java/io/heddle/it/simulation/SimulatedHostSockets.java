package io.heddle.it.simulation;

import com.google.common.collect.Maps;
import io.heddle.model.relation.Operation;
import io.heddle.model.store.Store.Listener;
import io.heddle.ovsdb.OvsdbSettings;
import io.heddle.ovsdb.wire.ConnectionEnd;
import io.heddle.ovsdb.wire.HostSockets;
import io.heddle.ovsdb.wire.OvsdbConnection;
import io.heddle.ovsdb.wire.TableChanges;
import io.heddle.ovsdb.wire.TransactionRefusedException;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsPeer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A member's ends of OVSDB connections. They carry rows and edits, and no JSON. */
final class SimulatedHostSockets implements HostSockets {
  private final String machine;
  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final Supplier<Executor> executors;
  private final Loop network;

  SimulatedHostSockets(
      String machine, SimulatedCluster cluster, Scheduler scheduler, Supplier<Executor> executors) {
    this.machine = machine;
    this.cluster = cluster;
    this.scheduler = scheduler;
    this.executors = executors;
    this.network = scheduler.loop("ovsdb");
  }

  @Override
  public InetSocketAddress listen(
      InetSocketAddress address, Optional<Tls> tls, ConnectionListener listener) {
    cluster
        .wires()
        .listen(
            machine,
            OvsdbSettings.OVSDB_PORT,
            network,
            end -> {
              if (listener.admits(end.peer().address())) {
                listener.accepted(new Connection(end));
              } else {
                end.close();
              }
            });
    return address;
  }

  @Override
  public CompletableFuture<OvsdbConnection> connect(
      InetSocketAddress host, Optional<Tls> tls, Duration timeout) {
    return CompletableFuture.failedFuture(new IOException("simulated hosts do not listen"));
  }

  @Override
  public int handshakes() {
    return 0;
  }

  @Override
  public int handshakes(InetAddress peer) {
    return 0;
  }

  @Override
  public void close() {
    cluster.wires().unlisten(machine, OvsdbSettings.OVSDB_PORT);
  }

  private final class Connection implements OvsdbConnection {
    private final Wires.End end;
    private final SimulatedHost host;
    private final Executor executor = executors.get();
    private final Queue<CompletableFuture<Void>> pending = new ArrayDeque<>();
    private Listener listener;
    private long asked = scheduler.nanos();
    private boolean ended;

    Connection(Wires.End end) {
      this.end = end;
      this.host = cluster.hostAt(end.peer().machine());
      end.onEnd(() -> close(ConnectionEnd.of("the host closed it")));
      end.send(() -> host.established(end.peer()));
    }

    @Override
    public InetSocketAddress peer() {
      return end.peer().address();
    }

    @Override
    public InetSocketAddress local() {
      return end.address();
    }

    @Override
    public Optional<TlsPeer> authenticated() {
      return Optional.empty();
    }

    @Override
    public Executor executor() {
      return executor;
    }

    @Override
    public long heardNanos() {
      return scheduler.nanos() - end.silence().toNanos();
    }

    @Override
    public long askedNanos() {
      return asked;
    }

    @Override
    public void listen(Listener told) {
      listener = told;
    }

    @Override
    public void later(Duration delay, Runnable task) {
      network.after(delay, () -> executor.execute(task));
    }

    @Override
    public CompletableFuture<Void> monitor(Map<String, Set<String>> columns) {
      asked = scheduler.nanos();
      return call(
          () ->
              host.monitor(
                  end.peer(),
                  passing(columns, listener::read),
                  passing(columns, listener::changed)));
    }

    @Override
    public CompletableFuture<Void> transact(List<Operation> edits) {
      return call(() -> host.transact(edits));
    }

    @Override
    public void echo() {
      var unused = call(() -> {});
    }

    @Override
    public void close(ConnectionEnd ending) {
      if (!ended) {
        ended = true;
        end.close();
        executor.execute(() -> listener.closed(ending));
        pending.forEach(this::abandon);
      }
    }

    @Override
    public String toString() {
      return end.peer().machine();
    }

    private Consumer<TableChanges> passing(
        Map<String, Set<String>> columns, Consumer<TableChanges> receiver) {
      return all ->
          executor.execute(
              () -> {
                var tables = Maps.filterKeys(all.tables(), columns::containsKey);
                if (!ended && !tables.isEmpty()) {
                  receiver.accept(new TableChanges(tables));
                }
              });
    }

    private void abandon(CompletableFuture<Void> reply) {
      executor.execute(
          () -> reply.completeExceptionally(new IOException("the connection has ended")));
    }

    /**
     * @param request runs at the host, and may refuse by an exception
     */
    private CompletableFuture<Void> call(Runnable request) {
      var reply = new CompletableFuture<Void>();
      if (ended) {
        abandon(reply);
        return reply;
      }
      pending.add(reply);
      end.send(
          () -> {
            try {
              request.run();
              answer(() -> reply.complete(null));
            } catch (TransactionRefusedException refusal) {
              answer(() -> reply.completeExceptionally(refusal));
            }
          });
      return reply;
    }

    private void answer(Runnable completion) {
      end.peer()
          .send(
              () -> {
                pending.remove();
                executor.execute(completion);
              });
    }
  }
}
