package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Parts without work set no timers. */
class QuietMemberTest {
  private static final int SECONDS = 20;

  @Test
  void aQuietMemberRunsFewTasks() {
    var cloud = new GrowingCloud();
    cloud.join(4);
    cloud.addTenants(1);
    cloud.rest(Duration.ofSeconds(40));

    var cost = new MemberCosts(cloud.cluster()).of(() -> cloud.rest(Duration.ofSeconds(SECONDS)));
    long tasks = cost.tasks() / SECONDS / cloud.members().size();
    assertEquals(0, cost.commits());
    assertTrue(tasks <= 75, tasks + " tasks a second");
  }
}
