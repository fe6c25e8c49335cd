package io.heddle.openflow;

import io.heddle.framework.plan.Plans;
import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.ConnectedHosts;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.openflow.wire.ListenException;
import io.heddle.openflow.wire.SwitchSockets;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Pool;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Installs the plans of chassis on their switches over OpenFlow 1.3, and reports progress and
 * refused flows.
 */
public final class OpenflowSouthbound implements OpenflowSessions, CounterReader, AutoCloseable {

  /** Threads that encode and compare flows; they never wait for a switch. */
  private static final int WORKERS = Math.max(2, Runtime.getRuntime().availableProcessors());

  /** Threads that handle packet-ins, separate so that packets do not delay flows. */
  private static final int PUNT_WORKERS = 2;

  private final Progress progress;
  private final Scheduler scheduler;
  private final Pool pool;
  private final Pool puntPool;
  private final Loop clock;
  private final Switchboard board;
  private final Store.Subscription subscription;
  private final SwitchSockets.Listening listening;
  private boolean closed;

  /**
   * Opens the port and begins to serve switches.
   *
   * @param packetInReceiver receives packet-ins
   * @param ownership which chassis this member drives; it is a slave at the switches of the others
   * @throws ListenException if the port is taken or the address is not of this machine
   */
  public OpenflowSouthbound(
      Store store,
      Plans plans,
      PacketInReceiver packetInReceiver,
      Progress progress,
      Problems problems,
      TrafficTotals traffic,
      Function<Snapshot, Ownership> ownership,
      OpenflowSettings settings,
      SwitchSockets sockets,
      Scheduler scheduler)
      throws ListenException {
    this.scheduler = scheduler;
    this.progress = progress;
    pool = scheduler.pool("heddle-openflow", WORKERS);
    puntPool = scheduler.pool("heddle-openflow-punt", PUNT_WORKERS);
    clock = scheduler.loop("heddle-openflow-clock");
    board =
        new Switchboard(
            new GenerationIds(store),
            plans,
            packetInReceiver,
            progress,
            problems,
            traffic,
            ownership,
            settings,
            pool.serial(),
            puntPool,
            clock,
            scheduler);
    subscription = store.subscribe(board::committed);
    board.begin(subscription.from());
    try {
      listening = sockets.listen(settings.listen(), settings.tls(), pool, board::opened);
      progress.hosts().listening(ConnectedHosts.Protocol.OPENFLOW, board.connected());
    } catch (ListenException | RuntimeException fault) {
      clock.close();
      subscription.close();
      finishPools();
      throw fault;
    }
  }

  /** Tasks that arrive later, from the network or a plan, are discarded. */
  private void finishPools() {
    var unused = puntPool.finish();
    scheduler.await(pool.finish(), Timings.CLOSING);
  }

  /** Returns the open port, for settings that take any free port. */
  public int port() {
    return listening.port();
  }

  @Override
  public List<SwitchState> switches() {
    return board.switches();
  }

  @Override
  public CompletableFuture<CounterReport> read(Set<UUID> rows) {
    return CounterCollection.of(board.connections(), rows, scheduler);
  }

  /** The number of packets that the meters of switches kept from being sampled. */
  public long unsampled() {
    return board.shared().unsampled().sum();
  }

  /** Disconnects all switches, which keep their flows. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    progress.hosts().closed(ConnectedHosts.Protocol.OPENFLOW);
    board.leave(Timings.CLOSING);
    clock.close();
    subscription.close();
    listening.close();
    board.end(Timings.CLOSING);
    finishPools();
  }
}
