package io.heddle.northbound.collector;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.LocalMessenger;
import io.heddle.model.SettableMembership;
import io.heddle.model.activity.ActivityReport;
import io.heddle.model.bgp.BgpState;
import io.heddle.model.cluster.Membership;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.MemberActivity;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Each member reports its own hosts, and any member can be asked about all. */
class ClusterActivityTest {
  private final VirtualTime time = new VirtualTime(1);
  private final LocalMessenger messages = new LocalMessenger();

  private ClusterActivity member(String name, String... live) {
    var all = new TreeSet<>(List.of("m1", "m2", "m3"));
    var view = new Membership.View(name, all, new TreeSet<>(List.of(live)), Optional.of("m1"), 1);
    return new ClusterActivity(
        () -> activity(name).toBuilder().clearMember().build(),
        BgpState.NONE,
        new TrafficTotals(() -> 0),
        new SettableMembership(view),
        messages.of(name),
        time.process());
  }

  private static MemberActivity activity(String member) {
    return MemberActivity.newBuilder().setMember(member).setRevision(member.charAt(1)).build();
  }

  @Test
  void allMembersAreKnownToEach() {
    try (var m1 = member("m1", "m1", "m2", "m3");
        var m2 = member("m2", "m1", "m2", "m3");
        var m3 = member("m3", "m1", "m2", "m3")) {
      var all = List.of(activity("m1"), activity("m2"), activity("m3"));
      for (var member : List.of(m1, m2, m3)) {
        assertEquals(new ActivityReport(all, List.of()), time.join(member.read()));
      }
    }
  }

  @Test
  void membersWithoutAnAnswerAreNamed() {
    try (var m1 = member("m1", "m1", "m2");
        var m2 = member("m2", "m1", "m2", "m3")) {
      var known = List.of(activity("m1"), activity("m2"));
      assertEquals(
          new ActivityReport(known, List.of("m3")), time.join(m1.read()), "m3 is not live");
      assertEquals(new ActivityReport(known, List.of("m3")), time.join(m2.read()), "m3 is late");
    }
  }
}
