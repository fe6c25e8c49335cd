package io.heddle.northbound.division;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Sets;
import io.heddle.model.Rotation;
import io.heddle.model.cluster.Membership.View;
import io.heddle.northbound.division.ChassisDivider.Pace;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A lost member loses its share at once. A returning one waits for it, and longer each time. */
class ProbationTest {
  private static final Pace PACE =
      new Pace(
          Duration.ofSeconds(5),
          Duration.ofSeconds(60),
          Duration.ofSeconds(2),
          Duration.ofSeconds(10));

  private final Probation probation = new Probation(PACE, 0);
  private Set<String> current = Set.of();
  private Set<String> compiling = Set.of();
  private double now;
  private int writes;

  private static View view(String... live) {
    return new View(
        "m1",
        new TreeSet<>(List.of("m1", "m2", "m3")),
        new TreeSet<>(Arrays.asList(live)),
        Optional.of("m1"),
        1);
  }

  /** Advances time in steps of a quarter of a second, with the same live members. */
  private void pass(double seconds, String... live) {
    for (double until = now + seconds; now < until; now += 0.25) {
      look(view(live));
    }
  }

  private void look(View view) {
    long nanos = (long) (now * 1e9);
    probation.update(view, Sets.union(view.live(), compiling), view.majority(), nanos);
    var next = probation.next(current, view, member -> true, nanos);
    if (!next.equals(current)) {
      current = next;
      writes++;
    }
  }

  @Test
  void firstMembersNeedNotWait() {
    look(view("m1", "m2", "m3"));
    assertEquals(Set.of("m1", "m2", "m3"), current);
  }

  @Test
  void lostMemberLosesItsShareAtOnceAndRegainsItLater() {
    pass(1, "m1", "m2", "m3");
    look(view("m1", "m3"));
    assertEquals(Set.of("m1", "m3"), current);
    pass(3, "m1", "m3");
    pass(5, "m1", "m2", "m3");
    assertEquals(Set.of("m1", "m3"), current);
    pass(1, "m1", "m2", "m3");
    assertEquals(Set.of("m1", "m2", "m3"), current);
    int before = writes;
    pass(100, "m1", "m2", "m3");
    assertEquals(before, writes);
  }

  @Test
  void unstableMemberWaitsLongerEachTime() {
    pass(1, "m1", "m2", "m3");
    for (int i = 0; i < 200; i++) {
      pass(3, "m1", "m3");
      pass(4, "m1", "m2", "m3");
    }
    assertEquals(2, writes, "it never stayed long enough to get anything back");
    pass(61, "m1", "m2", "m3");
    assertTrue(current.contains("m2"), "it stays now: " + current);
  }

  @Test
  void onlyLossesThatCanMoveHostsProlongTheWait() {
    pass(1, "m1", "m2", "m3");
    for (int i = 0; i < 10; i++) {
      pass(0.5, "m1", "m3");
      pass(2, "m1", "m2", "m3");
    }
    pass(4, "m1", "m2", "m3");
    assertTrue(current.contains("m2"));
    pass(0.5, "m1", "m3");
    pass(9, "m1", "m2", "m3");
    assertEquals(Set.of("m1", "m3"), current);
    pass(2, "m1", "m2", "m3");
    assertTrue(current.contains("m2"));
  }

  @Test
  void aMemberThatWasCutOffItselfDoesNotBlameTheOthers() {
    for (int i = 0; i < 5; i++) {
      pass(1, "m1", "m2", "m3");
      pass(0.25, "m1", "m3");
      pass(3, "m1");
    }

    pass(6, "m1", "m2", "m3");

    assertEquals(Set.of("m1", "m2", "m3"), current);
  }

  @Test
  void memberWithAShareMayStartLate() {
    current = Set.of("m1", "m2", "m3");
    pass(8, "m1", "m2");
    pass(20, "m1", "m2", "m3");
    assertEquals(0, writes);
  }

  @Test
  void membersThatCompileLongerThanTheFirstKeepTheirShares() {
    current = Set.of("m1", "m2", "m3");
    compiling = current;
    pass(50);
    pass(20, "m2");
    pass(20, "m1", "m2");
    pass(100, "m1", "m2", "m3");
    assertEquals(0, writes);
  }

  @Test
  void aMemberThatCompilesTwiceAsLongLosesItsShare() {
    current = Set.of("m1", "m2", "m3");
    compiling = current;
    pass(50);
    pass(49, "m1", "m2");
    assertEquals(0, writes);
    pass(2, "m1", "m2");
    assertEquals(Set.of("m1", "m2"), current);
  }

  @Test
  void membersWhoseCompilersHaveStoppedGetNoHoursToStart() {
    current = Set.of("m1", "m2", "m3");
    compiling = current;
    pass(7_200);
    pass(62, "m2");
    assertEquals(Set.of("m2"), current);
  }

  @Test
  void memberThatNeverStartsLosesItsShare() {
    current = Set.of("m1", "m2", "m3");
    pass(9, "m1", "m2");
    assertEquals(0, writes);
    pass(2, "m1", "m2");
    assertEquals(Set.of("m1", "m2"), current);
  }

  @Test
  void removedMemberHasNoShare() {
    current = Set.of("m1", "m2", "m9");
    look(view("m1", "m2", "m3"));
    assertEquals(Set.of("m1", "m2"), current);
  }

  @Test
  void onlyLiveMembersHaveShares() {
    var random = Rotation.random(5);
    for (int i = 0; i < 2_000; i++) {
      var live = new HashSet<>(Set.of("m1"));
      for (var other : List.of("m2", "m3")) {
        if (random.nextInt(3) > 0) {
          live.add(other);
        }
      }
      pass(random.nextInt(12), live.toArray(String[]::new));
      look(view(live.toArray(String[]::new)));
      assertTrue(now < 12 || live.containsAll(current), () -> live + ": " + current);
      assertTrue(!current.isEmpty());
    }
  }
}
