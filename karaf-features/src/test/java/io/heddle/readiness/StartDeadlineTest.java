package io.heddle.readiness;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StartDeadlineTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final StartDeadline deadline = new StartDeadline(Duration.ofSeconds(120), -5 * SECOND);

  @Test
  void aStartThatStandsStillFails() {
    assertFalse(deadline.passed(0, 115 * SECOND));
    assertTrue(deadline.passed(0, 116 * SECOND));
  }

  @Test
  void aSlowStartMayTakeAsLongAsFurtherPartsWork() {
    for (int minute = 0; minute < 10; minute++) {
      assertFalse(deadline.passed(minute + 1, minute * 60L * SECOND));
    }
    assertTrue(deadline.passed(10, (9 * 60 + 121) * SECOND));
  }

  @Test
  void aSlowProcessMayTakeAsLongAsItLoadsCode() {
    var classes = new AtomicLong();
    var loading = new StartDeadline(Duration.ofSeconds(120), 0, classes::get);
    for (int minute = 1; minute <= 10; minute++) {
      classes.addAndGet(500);
      assertFalse(loading.passed(0, minute * 60L * SECOND));
    }
    classes.addAndGet(3);
    assertTrue(loading.passed(0, (10 * 60 + 121) * SECOND));
  }

  @Test
  void aPartThatStartsAgainAndAgainIsNoProgress() {
    assertFalse(deadline.passed(7, 0));
    assertFalse(deadline.passed(6, 60 * SECOND));
    assertTrue(deadline.passed(7, 121 * SECOND));
  }
}
