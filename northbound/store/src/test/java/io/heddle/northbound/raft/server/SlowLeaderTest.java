package io.heddle.northbound.raft.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.northbound.raft.message.MemberReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which leaders hand over, to whom, and how often. */
class SlowLeaderTest {
  private final SlowLeader leader = new SlowLeader(0);
  private long now;

  private static MemberReport voter(String name, long lagMillis) {
    return MemberReport.newBuilder().setMember(name).setLagMillis(lagMillis).build();
  }

  /** The handovers within a time in which each run of the timer is so late. */
  private List<Set<String>> run(Duration time, long lateMillis, MemberReport... voters) {
    var handovers = new ArrayList<Set<String>>();
    for (long end = now + time.toNanos(); now < end; ) {
      now += SlowLeader.TICK.plusMillis(lateMillis).toNanos();
      leader.tick(now);
      var successors = leader.successors(List.of(voters), now);
      if (!successors.isEmpty()) {
        handovers.add(successors);
      }
    }
    return handovers;
  }

  @Test
  void aStarvedLeaderSoonHandsOverToTheFastMembers() {
    assertEquals(List.of(), run(Duration.ofMinutes(1), 1, voter("m2", 0), voter("m3", 0)));
    assertEquals(
        List.of(Set.of("m3")), run(Duration.ofSeconds(3), 60, voter("m2", 40), voter("m3", 2)));
  }

  @Test
  void equallyBusyMembersKeepTheirLeader() {
    assertEquals(List.of(), run(Duration.ofMinutes(1), 200, voter("m2", 90), voter("m3", 300)));
  }

  @Test
  void singlePausesDoNotCount() {
    for (int i = 0; i < 20; i++) {
      assertEquals(List.of(), run(Duration.ofSeconds(1), 0, voter("m2", 0)));
      assertEquals(List.of(), run(Duration.ofMillis(1), 900, voter("m2", 0)));
    }
  }

  @Test
  void aMemberThatReportsNoLagIsNoSuccessor() {
    var old = MemberReport.newBuilder().setMember("m2").build();
    assertEquals(List.of(), run(Duration.ofMinutes(1), 200, old));
  }

  @Test
  void handoversThatDoNotHelpBecomeRare() {
    int handovers = run(Duration.ofHours(1), 200, voter("m2", 0)).size();
    assertTrue(handovers > 1 && handovers <= 10, handovers + " in an hour");
  }
}
