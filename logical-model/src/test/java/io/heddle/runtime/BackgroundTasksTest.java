package io.heddle.runtime;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Eventually;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BackgroundTasksTest {
  @Test
  void aPeriodicTaskRunsAgainAfterAnException() throws InterruptedException {
    var thread = Executors.newSingleThreadScheduledExecutor();
    try {
      var runs = new CountDownLatch(3);
      BackgroundTasks.repeat(
          thread,
          () -> {
            runs.countDown();
            throw new IllegalStateException("expected by the test");
          },
          0,
          1,
          TimeUnit.MILLISECONDS);
      assertTrue(runs.await(Eventually.PATIENCE.toSeconds(), TimeUnit.SECONDS));
    } finally {
      thread.shutdownNow();
    }
  }
}
