package io.heddle.model.activity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ReadinessTest {
  private final AtomicLong now = new AtomicLong(-5);
  private final Readiness readiness = new Readiness(now::get);

  @Test
  void notReadyBeforeTheFirstCheck() {
    assertEquals(List.of("Heddle is still starting"), readiness.lacking());
    readiness.replace(List.of());
    assertTrue(readiness.ready());
    readiness.replace(List.of("a part is missing"));
    assertFalse(readiness.ready());
  }

  @Test
  void notReadyIfTheLastCheckIsOld() {
    readiness.replace(List.of());
    now.addAndGet(Readiness.FRESH.toNanos());
    assertTrue(readiness.ready());
    now.addAndGet(1);
    assertEquals(List.of("the last check of the parts was 15 s ago"), readiness.lacking());
    readiness.replace(List.of());
    assertTrue(readiness.ready());
  }
}
