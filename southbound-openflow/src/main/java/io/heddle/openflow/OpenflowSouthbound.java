package io.heddle.openflow;

import io.heddle.model.cluster.Ownership;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.ConnectedHosts;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.openflow.wire.ListenException;
import io.heddle.openflow.wire.SwitchSockets;
import io.heddle.plan.Plans;
import io.heddle.punt.PacketInReceiver;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Pool;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Installs the plans of chassis on their switches over OpenFlow 1.3, and reports progress and
 * refused flows.
 */
public final class OpenflowSouthbound implements OpenflowSessions, CounterReader, AutoCloseable {
  private static final Duration TIME_TO_END = Duration.ofSeconds(5);

  /** Threads that encode and compare flows; they never wait for a switch. */
  private static final int WORKERS = Math.max(2, Runtime.getRuntime().availableProcessors());

  /** Threads that handle packet-ins, separate so that packets do not delay flows. */
  private static final int PUNT_WORKERS = 2;

  private final Store store;
  private final Plans plans;
  private final PacketInReceiver packetInReceiver;
  private final Progress progress;
  private final Problems problems;
  private final Function<Snapshot, Ownership> ownership;
  private final OpenflowSettings settings;
  private final SwitchSockets sockets;
  private final Scheduler scheduler;
  private Optional<Service> service = Optional.empty();

  /** Resources that exist while the port is open. */
  private record Service(
      Pool pool,
      Pool puntPool,
      Loop clock,
      Switchboard board,
      SwitchSockets.Listening listening,
      Store.Subscription subscription) {}

  /**
   * Has no effect before {@link #start}.
   *
   * @param packetInReceiver receives packet-ins
   * @param ownership which chassis this member drives; it is a slave at the switches of the others
   */
  public OpenflowSouthbound(
      Store store,
      Plans plans,
      PacketInReceiver packetInReceiver,
      Progress progress,
      Problems problems,
      Function<Snapshot, Ownership> ownership,
      OpenflowSettings settings,
      SwitchSockets sockets,
      Scheduler scheduler) {
    this.sockets = sockets;
    this.scheduler = scheduler;
    this.store = store;
    this.plans = plans;
    this.packetInReceiver = packetInReceiver;
    this.progress = progress;
    this.problems = problems;
    this.ownership = ownership;
    this.settings = settings;
  }

  /**
   * Opens the port and begins to serve switches.
   *
   * @throws ListenException if the port is taken or the address is not of this machine
   */
  public synchronized void start() throws ListenException {
    if (service.isPresent()) {
      throw new IllegalStateException("started already");
    }
    var pool = scheduler.pool("heddle-openflow", WORKERS);
    var puntPool = scheduler.pool("heddle-openflow-punt", PUNT_WORKERS);
    var clock = scheduler.loop("heddle-openflow-clock");
    var board =
        new Switchboard(
            new GenerationIds(store),
            plans,
            packetInReceiver,
            progress,
            problems,
            ownership,
            settings,
            pool.serial(),
            puntPool,
            clock,
            scheduler);
    var subscription = store.subscribe(board::committed);
    board.begin(subscription.from());
    try {
      var listening = sockets.listen(settings.listen(), settings.tls(), pool, board::opened);
      progress.hosts().listening(ConnectedHosts.Protocol.OPENFLOW, board.connected());
      service = Optional.of(new Service(pool, puntPool, clock, board, listening, subscription));
    } catch (ListenException | RuntimeException fault) {
      clock.close();
      subscription.close();
      finish(pool, puntPool);
      throw fault;
    }
  }

  /** Tasks that arrive later, from the network or a plan, are discarded. */
  private void finish(Pool pool, Pool puntPool) {
    var unused = puntPool.finish();
    scheduler.await(pool.finish(), TIME_TO_END);
  }

  /** Returns the open port, for settings that take any free port. */
  public synchronized int port() {
    return service.orElseThrow(() -> new IllegalStateException("not started")).listening().port();
  }

  @Override
  public synchronized List<SwitchState> switches() {
    return service.map(s -> s.board().switches()).orElse(List.of());
  }

  @Override
  public CompletableFuture<CounterReport> read(Set<UUID> rows) {
    return CounterCollection.of(connections(), rows, scheduler);
  }

  private synchronized List<OpenflowConnection> connections() {
    return service.map(s -> s.board().connections()).orElse(List.of());
  }

  /** The number of packets that the meters of switches kept from being sampled. */
  public synchronized long unsampled() {
    return service.map(s -> s.board().shared().unsampled().sum()).orElse(0L);
  }

  /** Disconnects all switches, which keep their flows. Can be started again. */
  @Override
  public synchronized void close() {
    progress.hosts().closed(ConnectedHosts.Protocol.OPENFLOW);
    service.ifPresent(this::end);
    service = Optional.empty();
  }

  private void end(Service service) {
    service.clock().close();
    service.subscription().close();
    service.listening().close();
    service.board().end(TIME_TO_END);
    finish(service.pool(), service.puntPool());
  }
}
