package io.heddle.model.progress;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Rotation;
import io.heddle.model.progress.Progress.Report;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A revision is installed when every member has reported it for the chassis that it owns now. */
class ProgressReportTest {
  private static final UUID HV1 = new UUID(0, 1);
  private static final UUID HV2 = new UUID(0, 2);
  private static final Set<UUID> NONE = Set.of();
  private final Progress progress = new Progress();

  @Test
  void aMemberReportsTheRevisionThatAllItsChassisRun() {
    progress.divided(5, Set.of(), NONE, NONE);
    assertEquals(new Report(5, 0), progress.report());
    progress.compiled(8);
    assertEquals(new Report(5, 8), progress.report());
    progress.connected(HV1);
    assertEquals(new Report(5, 0), progress.report());
    progress.installed(HV1, 9);
    assertEquals(new Report(5, 8), progress.report());
    progress.installed(HV2, 7);
    assertEquals(new Report(5, 7), progress.report());
  }

  @Test
  void allMembersAreWaitedFor() {
    progress.divided(5, Set.of("m2", "m3"), NONE, NONE);
    progress.compiled(10);
    var installed = progress.whenInstalled(10);
    progress.reported("m2", new Report(5, 10));
    assertFalse(installed.isDone());
    progress.reported("m3", new Report(5, 9));
    assertFalse(installed.isDone());
    progress.reported("m3", new Report(5, 11));
    assertTrue(installed.isDone());
  }

  @Test
  void reportsOfEarlierEpochsAreIgnored() {
    progress.divided(5, Set.of("m2"), NONE, NONE);
    progress.compiled(10);
    progress.reported("m2", new Report(5, 10));
    assertTrue(progress.whenInstalled(10).isDone());
    progress.divided(7, Set.of("m2"), NONE, NONE);
    var installed = progress.whenInstalled(10);
    assertFalse(installed.isDone());
    progress.reported("m2", new Report(8, 10));
    assertFalse(installed.isDone(), "this member is behind");
    progress.divided(8, Set.of("m2"), NONE, NONE);
    assertTrue(installed.isDone());
  }

  @Test
  void chassisThatAreGoneAreNotWaitedFor() {
    progress.divided(5, Set.of("m2", "m3"), NONE, NONE);
    progress.compiled(10);
    var installed = progress.whenInstalled(10);
    progress.divided(6, Set.of("m2"), NONE, NONE);
    progress.reported("m2", new Report(6, 10));
    assertTrue(installed.isDone());
  }

  @Test
  void nothingCountsAsInstalledBeforeOwnersAreKnown() {
    progress.compiled(10);
    var installed = progress.whenInstalled(10);
    assertFalse(installed.isDone());
    assertEquals(new Report(0, 0), progress.report());
    progress.divided(5, Set.of(), NONE, NONE);
    assertTrue(installed.isDone());
    // A member that shuts down does not report success.
    progress.connected(HV1);
    var next = progress.whenInstalled(10);
    progress.undivided();
    assertFalse(next.isDone());
    assertEquals(new Report(5, 0), progress.report());
  }

  @Test
  void missingChassisAreWaitedForUntilTheyAreGone() {
    progress.compiled(10);
    progress.divided(5, Set.of(), NONE, Set.of(HV1, HV2));
    var installed = progress.whenInstalled(10);
    assertFalse(installed.isDone());
    progress.gone(HV2);
    assertFalse(installed.isDone());
    progress.connected(HV1);
    assertFalse(installed.isDone());
    progress.missed(HV1);
    assertEquals(OptionalLong.empty(), progress.installed(HV1));
    assertEquals(new Report(5, 0), progress.report());
    progress.connected(HV1);
    progress.installed(HV1, 10);
    assertTrue(installed.isDone());
    assertEquals(new Report(5, 10), progress.report());
  }

  /** This member gets the chassis at the same moment at which the old owner stops reporting it. */
  @Test
  void aChassisThatChangesItsOwnerIsWaitedFor() {
    progress.compiled(10);
    progress.divided(5, Set.of("m2"), Set.of(HV1), NONE);
    progress.reported("m2", new Report(5, 10));
    var installed = progress.whenInstalled(10);
    progress.divided(6, Set.of("m2"), NONE, NONE);
    assertFalse(installed.isDone(), "m2 has not spoken of it yet");
    progress.divided(7, Set.of(), Set.of(HV1), Set.of(HV2));
    progress.installed(HV1, 10);
    assertFalse(installed.isDone());
    progress.gone(HV2);
    assertTrue(installed.isDone());
  }

  private static Progress withTwoChassisAt(long revision) {
    var progress = new Progress();
    progress.divided(5, Set.of(), Set.of(HV1, HV2), NONE);
    progress.compiled(revision);
    progress.installed(HV1, revision);
    progress.installed(HV2, revision);
    return progress;
  }

  @Test
  void aRevisionWaitsUntilItsWorkOnHostsIsKnownAndDone() {
    var progress = withTwoChassisAt(10);
    progress.configuring(Map.of(), 9);
    var installed = progress.whenInstalled(10);
    assertFalse(installed.isDone());
    progress.configuring(Map.of(HV2, 10L), 10);
    assertFalse(installed.isDone());
    assertTrue(progress.whenInstalled(9).isDone());
    assertEquals(OptionalLong.of(9), progress.complete(HV2));
    assertEquals(9, progress.report().installed());
    progress.configured(HV2, 0, OptionalLong.empty());
    assertTrue(installed.isDone());
  }

  @Test
  void aRevisionWaitsUntilAllChassisHaveTheFactsThatItCaused() {
    var progress = withTwoChassisAt(10);
    progress.configuring(Map.of(HV2, 10L), 12);
    progress.configured(HV2, 12, OptionalLong.empty());
    var installed = progress.whenInstalled(10);
    progress.compiled(12);
    progress.installed(HV2, 12);
    assertFalse(installed.isDone());
    progress.installed(HV1, 12);
    assertTrue(installed.isDone());
  }

  @Test
  void membersWithFollowUpsDoNotWaitForEachOther() {
    var members = Map.of("m1", new Progress(), "m2", new Progress());
    members.forEach(
        (name, member) -> {
          member.divided(5, Set.of(name.equals("m1") ? "m2" : "m1"), Set.of(HV1), NONE);
          member.compiled(12);
          member.installed(HV1, 12);
          member.configuring(Map.of(HV1, 10L), 12);
          member.configured(HV1, 12, OptionalLong.empty());
        });
    var m1 = members.get("m1");
    var m2 = members.get("m2");
    var installed = m1.whenInstalled(10);
    assertEquals(9, m2.report().installed(), "the chassis of m1 may lack the follow-up");
    m2.reportedConfigured("m1", m1.configuredReport());
    assertFalse(installed.isDone());
    m1.reported("m2", m2.report());
    assertTrue(installed.isDone());
  }

  @Test
  void anOverdueChassisDelaysNoPortsOfOthersUntilItHasCaughtUp() {
    var progress = withTwoChassisAt(10);
    progress.compiled(11);
    progress.installed(HV1, 11);
    var reachable = progress.whenReachable(HV1, 11);
    assertFalse(reachable.isDone());
    progress.overdue(11);
    assertTrue(reachable.isDone());
    assertFalse(progress.whenReachable(HV2, 11).isDone());
    assertFalse(progress.whenInstalled(11).isDone());
    progress.compiled(12);
    progress.installed(HV1, 12);
    assertTrue(progress.whenReachable(HV1, 12).isDone());
    progress.installed(HV2, 11);
    assertFalse(progress.whenReachable(HV1, 12).isDone());
  }

  @Test
  void aRevisionIsCompleteWithTheFollowUpsOfAllEarlierCauses() {
    var random = Rotation.random(1);
    for (int round = 0; round < 50; round++) {
      var work = new HostWork();
      var causes = new HashMap<Integer, Integer>();
      for (int i = 0; i < 12; i++) {
        int cause = random.nextInt(30);
        int followUp = cause + 1 + random.nextInt(8);
        work.pending(HV1, cause);
        work.done(HV1, followUp);
        causes.merge(followUp, cause, Math::min);
      }
      for (int configured = 0; configured < 40; configured++) {
        int expected = configured;
        for (var one : causes.entrySet()) {
          expected = one.getKey() > configured ? Math.min(expected, one.getValue() - 1) : expected;
        }
        assertEquals(Math.max(0, expected), work.complete(configured));
      }
    }
  }
}
