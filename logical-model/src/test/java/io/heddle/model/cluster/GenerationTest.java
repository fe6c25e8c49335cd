package io.heddle.model.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Controller;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class GenerationTest {
  /** Members that start together have no leader at first, so they wait for the store. */
  @Test
  @Timeout(30)
  void aStartWaitsForTheStore() {
    var store = new MemoryStore();
    store.available(false);
    CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS)
        .execute(() -> store.available(true));
    assertEquals(
        1,
        Generation.begin(store, Controller.newBuilder().setName("m1").build(), Scheduler.system()));
    assertEquals(1, store.snapshot().rows(Controller.class).size());
  }
}
