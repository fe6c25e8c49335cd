package io.heddle.it.scale;

import static io.heddle.it.Northbound.await;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import javax.net.ssl.SSLContext;

/** Many {@link StandIn}s, which share a few threads. */
final class StandIns implements AutoCloseable {
  private final EventLoopGroup threads =
      new MultiThreadIoEventLoopGroup(
          Runtime.getRuntime().availableProcessors(), NioIoHandler.newFactory());
  private final List<StandIn> all = new ArrayList<>();

  void start(List<HostPlan> plans, Members members) {
    plans.forEach(plan -> start(plan, members.manager(), members.tlsOf(plan)));
  }

  void start(HostPlan plan, String manager, Optional<SSLContext> tls) {
    all.add(new StandIn(plan, threads.next(), manager, tls));
  }

  /** In the order of their start. */
  List<StandIn> all() {
    return all;
  }

  long sum(ToLongFunction<StandInSwitch> count) {
    return all.stream().mapToLong(one -> one.ask(count::applyAsLong)).sum();
  }

  /**
   * Closes all connections at once, and waits until every host has been compared with its plan
   * again.
   *
   * @return the seconds that this has taken, with the second that hosts wait before they connect
   */
  double reconnect(Members members) throws IOException, InterruptedException {
    return untilCompared(members, () -> all.forEach(StandIn::interrupt));
  }

  /** Returns the seconds from an event until every host has been compared with its plan again. */
  double untilCompared(Members members, Runnable event) throws IOException, InterruptedException {
    var before = all.stream().map(one -> one.ask(StandInSwitch::readBacks)).toList();
    long start = System.nanoTime();
    event.run();
    for (int i = 0; i < all.size(); i++) {
      var one = all.get(i);
      long earlier = before.get(i);
      await("a read-back", Members.PATIENCE, () -> one.ask(StandInSwitch::readBacks) > earlier);
    }
    members.persist(client -> client.install(List.of()));
    return (System.nanoTime() - start) / 1e9;
  }

  /**
   * Starts up to so many VMs of each host at once, and returns the milliseconds until their leases.
   */
  double[] boot(int perHost) {
    var leases =
        all.stream().flatMap(one -> one.ask(bridge -> bridge.boot(perHost)).stream()).toList();
    return leases.stream()
        .mapToDouble(lease -> lease.orTimeout(2, TimeUnit.MINUTES).join())
        .toArray();
  }

  @Override
  public void close() {
    all.forEach(StandIn::stop);
    threads.shutdownGracefully(100, 5_000, TimeUnit.MILLISECONDS).syncUninterruptibly();
  }
}
