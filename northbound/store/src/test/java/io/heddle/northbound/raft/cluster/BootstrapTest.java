package io.heddle.northbound.raft.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.northbound.raft.cluster.ClusterIdentity.Stage;
import io.heddle.northbound.raft.message.MemberReport;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Conditions under which a member that has data rejoins its cluster. */
class BootstrapTest {
  private static final UUID CLUSTER = UUID.randomUUID();
  private static final Set<String> THREE = Set.of("m1", "m2", "m3");

  private static Bootstrap.Step m3(
      Set<String> configured, Set<String> voters, MemberReport... reports) {
    var byMember =
        Arrays.stream(reports)
            .collect(Collectors.toMap(MemberReport::getMember, Function.identity()));
    return new Bootstrap("m3", new TreeSet<>(configured))
        .next(
            Optional.of(new ClusterIdentity(CLUSTER, Stage.FOUNDED)),
            voters,
            byMember,
            () -> new UUID(0, 0));
  }

  private static MemberReport report(String member, String leader, Set<String> known) {
    return MemberReport.newBuilder()
        .setMember(member)
        .setCluster(CLUSTER.toString())
        .setFounded(true)
        .setLeader(leader)
        .addAllKnown(known)
        .build();
  }

  private static void assertWaits(String why, Bootstrap.Step step) {
    var wait = assertInstanceOf(Bootstrap.Wait.class, step);
    assertTrue(wait.why().contains(why), wait.why());
  }

  @Test
  void memberStartsWithAMajority() {
    assertWaits("m1 does not answer, m2 does not answer", m3(THREE, THREE));
    assertEquals(new Bootstrap.Start(), m3(THREE, THREE, report("m1", "m1", THREE)));
    assertEquals(new Bootstrap.Start(), m3(THREE, THREE, report("m2", "", THREE)));
  }

  /** The configured list can name new members before they have a vote. */
  @Test
  void onlyVotersCountForTheMajority() {
    var five = Set.of("m1", "m2", "m3", "m4", "m5");
    assertEquals(new Bootstrap.Start(), m3(five, THREE, report("m1", "", Set.of())));
    assertWaits("no majority", m3(five, THREE, report("m4", "", Set.of())));
    assertWaits("no majority", m3(five, five, report("m1", "", Set.of())));
  }

  @Test
  void formerSingleMemberWaitsForTheOthers() {
    assertWaits("no majority", m3(THREE, Set.of("m3")));
    assertEquals(new Bootstrap.Start(), m3(THREE, Set.of("m3"), report("m1", "", Set.of())));
    assertEquals(new Bootstrap.Start(), m3(Set.of("m3"), Set.of("m3")));
  }

  @Test
  void onlyTheLeaderCanTellThatAMemberWasRemoved() {
    var two = Set.of("m1", "m2");
    assertWaits("m1 leads", m3(THREE, THREE, report("m2", "m1", two)));
    var answers =
        List.of(report("m2", "m1", two), report("m1", "m1", two)).toArray(MemberReport[]::new);
    var refused = assertInstanceOf(Bootstrap.Refuse.class, m3(THREE, THREE, answers));
    assertTrue(refused.why().contains("removed"), refused.why());
  }
}
