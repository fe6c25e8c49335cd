package io.heddle.northbound.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** The threads that some code starts, without those of tests that run at the same time. */
final class StartedThreads {
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  static {
    // Java's own thread for timeouts starts with the first timeout and never ends. It must not
    // belong to the group.
    new CompletableFuture<Void>().completeOnTimeout(null, 1, TimeUnit.MILLISECONDS).join();
  }

  private final ThreadGroup group = new ThreadGroup("started");

  /** Runs the code on a new thread and returns its result. */
  <T> T by(Callable<T> code) throws Exception {
    var task = new FutureTask<>(code);
    new Thread(group, task, "test").start();
    return task.get();
  }

  /** Waits until all of them have ended, and fails if some do not. */
  void assertEnded() throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!alive().isEmpty() && System.nanoTime() < deadline) {
      Thread.sleep(20);
    }
    assertEquals(Set.of(), alive());
  }

  private Set<String> alive() {
    var threads = new Thread[group.activeCount() + 100];
    int count = group.enumerate(threads);
    var names = new TreeSet<String>();
    for (int i = 0; i < count; i++) {
      names.add(threads[i].getName());
    }
    return names;
  }
}
