package io.heddle.northbound.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Throwables;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/**
 * Runs many seeds of {@link RandomFaults}. Arguments: the first seed, their number, and the
 * threads.
 */
public final class Sweep {
  /** One seed in so many also runs under {@link MixedCommits}. */
  private static final int MIXED = 3;

  private Sweep() {}

  public static void main(String[] arguments) throws Throwable {
    InSimulation.invoke(
        Sweep.class,
        "run",
        Long.parseLong(arguments[0]),
        Long.parseLong(arguments[1]),
        Integer.parseInt(arguments[2]));
  }

  void run(long first, long count, int threads) {
    var commits = new AtomicLong();
    var failed = new AtomicLong();
    var pool = Executors.newFixedThreadPool(threads);
    var runs =
        LongStream.range(first, first + count)
            .mapToObj(
                seed ->
                    CompletableFuture.runAsync(
                        () -> {
                          try {
                            commits.addAndGet(
                                new RandomFaults(seed, Optional.empty())
                                    .run()
                                    .clients
                                    .acknowledged());
                            if (seed % MIXED == 0) {
                              new RandomFaults(seed, Optional.empty()).runMixed();
                            }
                          } catch (RuntimeException | AssertionError e) {
                            failed.incrementAndGet();
                            System.out.println(
                                "Seed "
                                    + seed
                                    + " fails: "
                                    + (count == 1 ? Throwables.getStackTraceAsString(e) : e));
                          }
                        },
                        pool))
            .toList();
    pool.shutdown();
    runs.forEach(CompletableFuture::join);
    System.out.printf(
        "%d of %d seeds failed; the others acknowledged %d commits%n",
        failed.get(), count, commits.get());
    assertEquals(0, failed.get(), "failed seeds");
  }
}
