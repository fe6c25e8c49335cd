package io.heddle.model.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.LogicalSwitch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ChoreTest {
  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final MemoryStore store = new MemoryStore();

  /** The seconds at which runs began. */
  private final List<Long> runs = new ArrayList<>();

  private final List<Throwable> reports = new ArrayList<>();

  private Chore start(Supplier<CompletableFuture<?>> task) {
    return Chore.committing(
        store,
        scheduler,
        scheduler.loop("chore"),
        Duration.ofSeconds(1),
        Chore.whileAny(LogicalSwitch.class),
        () -> {
          runs.add(time.elapsed().toSeconds());
          return task.get();
        },
        reports::add);
  }

  private void addSwitch() {
    store
        .commit(Edit.transaction(Edit.put(LogicalSwitch.newBuilder().setName("a").build())))
        .join();
  }

  @Test
  void runsAtOnceAndThenOnlyWhileRowsNeedIt() {
    var chore = start(() -> CompletableFuture.completedFuture(null));
    time.runFor(Duration.ofMillis(5500));
    addSwitch();
    time.runFor(Duration.ofSeconds(2));
    chore.close();
    time.runFor(Duration.ofSeconds(2));
    assertEquals(List.of(0L, 6L, 7L), runs);
  }

  @Test
  void runsDoNotOverlap() {
    addSwitch();
    var slow = new CompletableFuture<Void>();
    start(() -> slow);
    time.runFor(Duration.ofMillis(3500));
    slow.complete(null);
    time.runFor(Duration.ofSeconds(1));
    assertEquals(List.of(0L, 4L), runs);
  }

  @Test
  void aFailedRunIsRepeatedAndReportedOnce() {
    var fault = new IllegalStateException();
    start(
        () ->
            runs.size() < 3
                ? CompletableFuture.failedFuture(fault)
                : CompletableFuture.completedFuture(null));
    time.runFor(Duration.ofSeconds(10));
    assertEquals(List.of(0L, 1L, 2L), runs);
    assertEquals(List.of(fault), reports);
  }
}
