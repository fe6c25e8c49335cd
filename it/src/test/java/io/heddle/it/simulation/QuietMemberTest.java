package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.runtime.VirtualScheduler;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Parts without work set no timers. {@code QuietLoops} checks that in the package, with TLS. */
class QuietMemberTest {
  private static final int SECONDS = 20;

  /** The loops that watch members, hosts and tunnels. */
  private static final Set<String> NEEDED =
      Set.of(
          "heddle-cluster-problems",
          "heddle-division",
          "heddle-openflow-clock",
          "heddle-progress",
          "heddle-silent-members",
          "heddle-store-watch",
          "heddle-tunnels",
          "messages",
          "openflow",
          "ovsdb",
          "pools",
          "raft");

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

  @Test
  void anUnusedFeatureRunsNoTaskInAQuietMinute() {
    var cloud = new GrowingCloud();
    cloud.join(2);
    cloud.addTenants(1);
    cloud.rest(Duration.ofSeconds(40));
    var processes =
        cloud.cluster().members().stream()
            .map(member -> member.life().orElseThrow().scheduler)
            .toList();
    processes.forEach(VirtualScheduler::takeActiveLoops);
    cloud.rest(Duration.ofMinutes(1));
    var active = new TreeSet<String>();
    processes.forEach(process -> active.addAll(process.takeActiveLoops()));
    active.removeAll(NEEDED);
    assertEquals(Set.of(), active);
  }
}
