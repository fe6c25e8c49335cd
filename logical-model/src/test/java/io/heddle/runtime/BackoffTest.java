package io.heddle.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {
  @Test
  void pausesDoubleUpToTheLimitAndBeginAgainAfterAReset() {
    var backoff = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(5));
    for (int round = 0; round < 2; round++) {
      assertEquals(Duration.ZERO, backoff.current());
      assertEquals(
          List.of(1L, 2L, 4L, 5L, 5L),
          Stream.generate(backoff::next).limit(5).map(Duration::toSeconds).toList());
      assertEquals(Duration.ofSeconds(5), backoff.current());
      backoff.reset();
    }
  }
}
