package io.heddle.launcher;

import static io.heddle.launcher.IdleCollections.INTERVAL;
import static io.heddle.launcher.IdleCollections.MAX_FREE;
import static io.heddle.launcher.IdleCollections.MIN_FREE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IdleCollectionsTest {
  private static final List<Long> USUAL = List.of(35L, 40L);
  private static final List<Long> TIGHT = List.of(5L, 5L);

  private final Map<String, Long> flags =
      new HashMap<>(Map.of(INTERVAL, 15_000L, MIN_FREE, 35L, MAX_FREE, 40L));
  private final IdleCollections collections = new IdleCollections(flags::get, this::set, 5);

  private void set(String flag, long value) {
    flags.put(flag, value);
    assertTrue(flags.get(MIN_FREE) <= flags.get(MAX_FREE), () -> "Java refuses " + flags);
  }

  private List<Long> free() {
    return List.of(flags.get(MIN_FREE), flags.get(MAX_FREE));
  }

  @Test
  void periodicCollectionsEndUntilTheNextBurst() {
    collections.periodic(15_000);
    collections.periodic(15_200);
    assertEquals(15_000, flags.get(INTERVAL), "two pauses of one collection");
    collections.periodic(30_000);
    assertEquals(0, flags.get(INTERVAL));
    collections.ordinary(31_000, 60, 100);
    collections.ordinary(300_000, 60, 100);
    assertEquals(0, flags.get(INTERVAL), "timers fill the young generation from time to time");
    collections.ordinary(301_000, 30, 100);
    collections.ordinary(302_000, 30, 100);
    assertEquals(15_000, flags.get(INTERVAL));
  }

  @Test
  void theHeapIsTightOnlyUntilItIsUsed() {
    collections.periodic(15_000);
    assertEquals(TIGHT, free());
    collections.ordinary(16_000, 2, 100);
    assertEquals(USUAL, free());
  }

  /** Otherwise a quiet controller would shrink and enlarge its heap for ever. */
  @Test
  void theFrequentCollectionsOfATightHeapAreNoBurst() {
    collections.periodic(15_000);
    for (long time = 16_000; time < 200_000; time += 1_000) {
      collections.ordinary(time, 2, 100);
      assertEquals(0, flags.get(INTERVAL));
    }
  }

  @Test
  void theUsersRatiosStay() {
    new IdleCollections(flags::get, this::set, Long.MAX_VALUE).periodic(15_000);
    assertEquals(USUAL, free());
  }
}
