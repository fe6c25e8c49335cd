package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Range;
import io.heddle.model.Thorough;
import io.heddle.model.progress.ConnectedHosts.Protocol;
import io.heddle.v1.Chassis;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A quiet member probes its hosts at common ticks, and still notices a dead one in time. */
@Thorough
class DeadHostTest {
  private static final int HOSTS = 10;

  /** So many steps are one interval of probes. */
  private static final Duration STEP = Duration.ofSeconds(5).dividedBy(HOSTS);

  private final GrowingCloud cloud = new GrowingCloud();
  private final SimulatedMember.Life life = cloud.members().get(0).life().orElseThrow();

  @BeforeEach
  void joinAtDifferentTimes() {
    for (int i = 0; i < HOSTS; i++) {
      cloud.start(1);
      cloud.rest(STEP);
    }
    cloud.awaitFlows();
    cloud.rest(Duration.ofSeconds(40));
  }

  /**
   * Release 0.4.0 closed an OVSDB connection 15 to 20 s after its last message, and an OpenFlow
   * connection after 20 to 20.5 s. A host had 10 s and 15 s to answer a probe. The hosts die at all
   * phases of the probes, so one does just after its last message.
   */
  @Test
  void aDeadHostIsNoticedAsSoonAsWithItsOwnTimers() {
    var database = new Duration[HOSTS];
    var bridge = new Duration[HOSTS];
    var problem = new Duration[HOSTS];
    var connected = life.boards.progress().hosts();
    for (int i = 0; i < HOSTS; i++) {
      var host = hosts().get(HOSTS - 1 - i);
      var chassis = cloud.uuid(Chassis.class, host.name());
      cloud.members().forEach(to -> cloud.cluster().wires().cut(host.address(), to.address()));
      time(() -> connected.lacks(Protocol.OVSDB, chassis), database, i);
      time(() -> connected.lacks(Protocol.OPENFLOW, chassis), bridge, i);
      time(() -> isReported(host), problem, i);
      cloud.rest(STEP);
    }
    cloud.rest(Duration.ofSeconds(30));

    assertWithin(9_900, 15_100, database);
    assertWithin(14_900, 20_500, bridge);
    assertWithin(19_900, 27_500, problem);
  }

  @Test
  void hostsAreProbedTogether() {
    var wakeUps = HashMultiset.<String>create();
    life.scheduler.takeActiveLoops();
    for (int i = 0; i < 200; i++) {
      cloud.rest(Duration.ofMillis(100));
      wakeUps.addAll(life.scheduler.takeActiveLoops());
    }
    // The replies may come in the next sample.
    assertTrue(wakeUps.count("ovsdb") <= 2 * 4, wakeUps::toString);
    assertTrue(wakeUps.count("heddle-openflow-clock") <= 2 * 20, wakeUps::toString);
    assertEquals(0, wakeUps.count("heddle-ovsdb-timer"));
  }

  private List<SimulatedHost> hosts() {
    int all = cloud.cluster().log().newest().rows(Chassis.class).size();
    return cloud.cluster().hosts().subList(all - HOSTS, all);
  }

  private boolean isReported(SimulatedHost host) {
    return life.boards.problems().list().stream()
        .anyMatch(one -> one.name().equals(host.name()) && one.message().contains("not connected"));
  }

  /** Stores the time from now until the condition first holds. */
  private void time(BooleanSupplier condition, Duration[] results, int index) {
    var time = cloud.cluster().time();
    var start = time.elapsed();
    var loop = cloud.process().loop("watch");
    loop.every(
        Duration.ofMillis(50),
        () -> {
          if (condition.getAsBoolean()) {
            results[index] = time.elapsed().minus(start);
            loop.close();
          }
        });
  }

  private static void assertWithin(long leastMillis, long mostMillis, Duration[] times) {
    var range = Range.closed(Duration.ofMillis(leastMillis), Duration.ofMillis(mostMillis));
    for (var time : times) {
      assertTrue(time != null && range.contains(time), time + " is not in " + range);
    }
  }
}
