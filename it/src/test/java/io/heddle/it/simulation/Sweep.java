package io.heddle.it.simulation;

import com.google.common.collect.Maps;
import io.heddle.runtime.RareBranch;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** Runs many seeds in one process for {@code it/tools/simulate}, and continues after failures. */
final class Sweep {
  /** So many seeds must reach each rare branch. */
  private static final int ENOUGH = 1_000;

  private final LongFunction<Simulation.Trace> simulation;
  private final Path stories;
  private final Consumer<String> report;
  private final SortedSet<Long> failed = new ConcurrentSkipListSet<>();

  /**
   * @param stories the folder that gets a file for each failed seed
   * @param report gets one line for each seed
   */
  Sweep(LongFunction<Simulation.Trace> simulation, Path stories, Consumer<String> report) {
    this.simulation = simulation;
    this.stories = stories;
    this.report = report;
  }

  /**
   * Takes the first seed, the number of seeds, the number of threads and the directory for stories.
   */
  public static void main(String[] arguments) {
    long first = Long.parseLong(arguments[0]);
    long count = Long.parseLong(arguments[1]);
    var failed =
        new Sweep(Simulation::run, Path.of(arguments[3]), System.out::println)
            .run(first, count, Integer.parseInt(arguments[2]));
    System.out.println(
        failed.isEmpty()
            ? "All " + count + " seeds passed."
            : failed.size() + " of " + count + " seeds failed: " + failed);
    System.out.println("Rare branches: " + branches());
    boolean missed = count >= ENOUGH && branches().containsValue(0L);
    if (missed) {
      System.out.println("FAILED: no seed has reached the branches with a 0.");
    }
    System.exit(failed.isEmpty() && !missed ? 0 : 1);
  }

  static Map<RareBranch, Long> branches() {
    return Maps.toMap(List.of(RareBranch.values()), RareBranch::times);
  }

  /** Begins the seeds in ascending order, and returns those that have failed. */
  SortedSet<Long> run(long first, long count, int threads) {
    var next = new AtomicLong(first);
    Runnable work =
        () -> {
          for (long seed = next.getAndIncrement();
              seed < first + count;
              seed = next.getAndIncrement()) {
            report.accept(outcome(seed));
          }
        };
    Stream.generate(() -> CompletableFuture.runAsync(work, task -> new Thread(task).start()))
        .limit(threads)
        .toList()
        .forEach(CompletableFuture::join);
    return failed;
  }

  private String outcome(long seed) {
    try {
      var trace = simulation.apply(seed);
      return "passed seed %d: %d tasks, fingerprint %016x"
          .formatted(seed, trace.tasks(), trace.fingerprint());
    } catch (AssertionError failure) {
      failed.add(seed);
      var headline = failure.getMessage().lines().findFirst().orElseThrow();
      return "FAILED " + headline + " (" + keep(seed, failure) + ")";
    }
  }

  private Path keep(long seed, AssertionError failure) {
    try {
      var file = Files.createDirectories(stories).resolve(seed + ".txt");
      try (var out = new PrintWriter(Files.newBufferedWriter(file))) {
        failure.printStackTrace(out);
      }
      return file;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
