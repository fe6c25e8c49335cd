package io.heddle.model.wiring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.problem.Impact;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class BoardsTest {
  @Test
  void anExpiredCertificateIsAnOutage() {
    var end = Instant.parse("2026-01-02T00:00:00Z");
    var before = Boards.problem("heddle.pem expires at " + end, end, end.minusSeconds(1));
    assertEquals(Impact.DEGRADED, before.impact());
    var after = Boards.problem("heddle.pem expired at " + end, end, end.plusSeconds(1));
    assertEquals(Impact.OUTAGE, after.impact());
    assertEquals("heddle.pem expired at 2026-01-02T00:00:00Z; replace the files", after.message());
  }
}
