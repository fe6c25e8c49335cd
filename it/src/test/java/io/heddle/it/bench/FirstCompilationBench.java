package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.print;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.compiler.Network;
import io.heddle.compiler.Tenants;
import io.heddle.feature.Features;
import io.heddle.kubernetes.TestCluster;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.runtime.Pool;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Workers;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The CPU time of a first compilation, and its share that no other thread can take. */
@Timeout(value = 1, unit = TimeUnit.HOURS)
class FirstCompilationBench {
  private static final int PODS = Integer.getInteger("heddle.bench.pods", 20_000);
  private static final int TENANTS = Integer.getInteger("heddle.bench.tenants", 1_000);
  private static final int RUNS = Integer.getInteger("heddle.bench.runs", 3);
  private static final int THREADS = 4;
  private static final int HOSTS = 200;
  private static final ThreadMXBean CLOCKS = ManagementFactory.getThreadMXBean();

  /** CPU seconds of the caller and of its helpers, and the sum of all cookies. */
  private record Run(double own, double helpers, long cookies) {}

  @TempDir Path folder;

  @Test
  void pods() throws Exception {
    var objects = new ArrayList<Map<?, ?>>();
    KubernetesBench.addObjects(PODS, objects::add);
    try (var store = RaftStore.open(StoreSettings.alone(folder));
        var cluster = new TestCluster(store)) {
      cluster.update(TestCluster.read(objects));
      measure("%,d pods".formatted(PODS), store.snapshot());
    }
  }

  @Test
  void tenants() throws Exception {
    try (var store = RaftStore.open(StoreSettings.alone(folder))) {
      store.commit(Edit.observation(Tenants.cloud(HOSTS))).get();
      for (int t = 0; t < TENANTS; t++) {
        var hosts = IntStream.range(10 * t, 10 * t + 10).mapToObj(vm -> "hv" + vm % HOSTS);
        store
            .commit(Edit.observation(Tenants.tenant(t, false, hosts.toArray(String[]::new))))
            .get();
      }
      measure("%,d tenants".formatted(TENANTS), store.snapshot());
    }
  }

  private static void measure(String what, Snapshot snapshot) {
    var unused = compile(snapshot, THREADS, false);
    var alone = new double[RUNS];
    var together = new double[RUNS];
    var serial = new double[RUNS];
    for (int i = 0; i < RUNS; i++) {
      var one = compile(snapshot, 1, false);
      var all = compile(snapshot, THREADS, false);
      var idle = compile(snapshot, THREADS, true);
      assertEquals(List.of(one.cookies, one.cookies), List.of(all.cookies, idle.cookies));
      alone[i] = one.own;
      together[i] = 100 * (all.own + all.helpers) / one.own;
      serial[i] = 100 * idle.own / (idle.own + idle.helpers);
    }
    print(
        "%s: %.1f CPU s on one thread, %.0f %% of that on %d threads; %.1f %% stay on one thread",
        what, median(alone), median(together), THREADS, median(serial));
  }

  /**
   * @param idle whether the caller waits for each helper, and so does only what none can do
   */
  private static Run compile(Snapshot snapshot, int threads, boolean idle) {
    System.gc();
    var network = new Network(Features.ALL);
    var changes = Network.all(snapshot);
    var pool = new TimedPool(Scheduler.system().pool("helper", threads), idle, new LongAdder());
    long start = CLOCKS.getCurrentThreadCpuTime();
    network.update(snapshot, changes, Workers.of(pool, threads - 1));
    long own = CLOCKS.getCurrentThreadCpuTime() - start;
    pool.finish().join();
    long cookies = network.units().values().stream().mapToLong(one -> one.sum().cookies()).sum();
    return new Run(own / 1e9, pool.nanos.sum() / 1e9, cookies);
  }

  private record TimedPool(Pool threads, boolean waits, LongAdder nanos) implements Pool {
    @Override
    public void execute(Runnable task) {
      Runnable timed =
          () -> {
            long start = CLOCKS.getCurrentThreadCpuTime();
            task.run();
            nanos.add(CLOCKS.getCurrentThreadCpuTime() - start);
          };
      var done = CompletableFuture.runAsync(timed, threads);
      if (waits) {
        done.join();
      }
    }

    @Override
    public Executor serial() {
      return threads.serial();
    }

    @Override
    public CompletableFuture<Void> finish() {
      return threads.finish();
    }
  }
}
