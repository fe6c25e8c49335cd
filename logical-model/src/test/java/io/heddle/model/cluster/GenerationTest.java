package io.heddle.model.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Controller;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class GenerationTest {
  /** Members that start together have no leader at first, so they wait for the store. */
  @Test
  void aStartWaitsForTheStore() {
    var store = new MemoryStore();
    store.available(false);
    var scheduler = new VirtualTime(1).process();
    scheduler.after(Duration.ofSeconds(30), () -> store.available(true));
    assertEquals(
        2, Generation.begin(store, Controller.newBuilder().setName("m1").build(), scheduler));
    assertEquals(1, store.snapshot().rows(Controller.class).size());
  }
}
