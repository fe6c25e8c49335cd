package io.heddle.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class IdleCollectionsTest {
  private final AtomicLong interval = new AtomicLong(15_000);
  private final IdleCollections collections = new IdleCollections(interval.get(), interval::set);

  @Test
  void periodicCollectionsEndUntilTheNextBurst() {
    collections.collected(true, 15_000);
    assertEquals(15_000, interval.get());
    collections.collected(true, 30_000);
    assertEquals(0, interval.get());
    collections.collected(false, 31_000);
    collections.collected(false, 300_000);
    assertEquals(0, interval.get(), "timers fill the young generation from time to time");
    collections.collected(false, 301_000);
    assertEquals(15_000, interval.get());
  }
}
