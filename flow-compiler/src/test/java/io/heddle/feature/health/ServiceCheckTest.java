package io.heddle.feature.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.feature.health.ServiceCheck.Result;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServiceCheckTest {
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static ServiceCheck check(String status) {
    var timing = new CheckTiming(INTERVAL, TIMEOUT, 2, 3);
    return new ServiceCheck(timing, Optional.of(status).filter(text -> !text.isEmpty()), 0);
  }

  private static String after(ServiceCheck check, Result... results) {
    for (var result : results) {
      check.sent(7, 0);
      check.note(result, 0);
    }
    return check.status().orElse("");
  }

  @Test
  void countsEqualResultsInARow() {
    var check = check("online");
    assertEquals("online", after(check, Result.SILENT, Result.REFUSED, Result.ACCEPTED));
    assertEquals("online", after(check, Result.SILENT, Result.REFUSED));
    assertEquals("offline", after(check, Result.SILENT));
    assertEquals("offline", after(check, Result.ACCEPTED));
    assertEquals("online", after(check, Result.ACCEPTED));
  }

  @Test
  void theFirstRefusalDecidesForNewServices() {
    assertEquals("offline", after(check(""), Result.REFUSED));
    assertEquals("", after(check(""), Result.SILENT));
  }

  @Test
  void waitsForTheAnswerToItsLastProbe() {
    var check = check("online");
    check.sent(7, 0);
    assertTrue(check.expects(Optional.of(7)));
    assertFalse(check.expects(Optional.of(8)));
    assertEquals(TIMEOUT.toNanos(), check.due());
    check.confirm(8);
    assertTrue(check.confirming() && check.expects(Optional.of(7)));
    check.note(Result.ACCEPTED, 9);
    assertFalse(check.expects(Optional.of(7)));
    assertEquals(INTERVAL.toNanos() + 9, check.due());
  }
}
