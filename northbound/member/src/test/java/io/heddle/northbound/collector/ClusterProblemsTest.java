package io.heddle.northbound.collector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.LocalMessenger;
import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.Membership;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.runtime.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Each member finds the problems of its own hosts, and lists those of all. */
class ClusterProblemsTest {
  private static final Problem HV1 =
      new Problem(
          "Chassis", "hv1", "is away; start it", Impact.OUTAGE, Optional.of(new UUID(0, 1)));
  private static final Problem HV2 = new Problem(Impact.OUTAGE, "Chassis", "hv2", "is away");
  private static final Problem RULE = new Problem("Acl", "a", "has no effect");

  private final VirtualTime time = new VirtualTime(1);
  private final LocalMessenger messages = new LocalMessenger();
  private final SettableMembership view = new SettableMembership(view("m1", "m1", "m2"));
  private final Problems one = new Problems();
  private final Problems two = new Problems();
  private final ClusterProblems first =
      new ClusterProblems(one, view, messages.of("m1"), time.process());
  private final ClusterProblems second =
      new ClusterProblems(
          two, new SettableMembership(view("m2", "m1", "m2")), messages.of("m2"), time.process());

  private static Membership.View view(String self, String... live) {
    var all = new TreeSet<>(List.of("m1", "m2"));
    return new Membership.View(self, all, new TreeSet<>(List.of(live)), Optional.of("m1"), 1);
  }

  @AfterEach
  void close() {
    first.close();
    second.close();
  }

  @Test
  void eachMemberListsTheProblemsOfAll() {
    // Both compile the same rows.
    one.replaceCommon("compiler", List.of(RULE));
    two.replaceCommon("compiler", List.of(RULE));
    one.replace("hv1", List.of(HV1));
    two.replace("hv2", List.of(HV2));
    time.becomes(List.of(HV1, HV2, RULE), one::list);
    time.becomes(List.of(HV1, HV2, RULE), two::list);
    assertEquals(HV1.row(), two.list().get(0).row());

    one.replace("hv1", List.of());
    one.replaceCommon("compiler", List.of());
    time.becomes(List.of(HV2, RULE), two::list);
    time.becomes(List.of(HV2), one::list);
  }

  @Test
  void aLongListIsSentLessOftenThanItChanges() {
    var sent = new CopyOnWriteArrayList<Long>();
    int size = Problems.PER_SOURCE;
    try (var listening =
        messages
            .of("m3")
            .listen(
                "problems",
                (member, message) -> {
                  if (member.equals("m1") && message.length > 0) {
                    sent.add(time.elapsed().toNanos());
                  }
                })) {
      time.eventually(
          "three messages",
          () -> {
            var now = "changed at " + time.elapsed().toNanos();
            one.replace(
                "hosts",
                IntStream.range(0, size)
                    .mapToObj(n -> new Problem("Chassis", "h" + n, now))
                    .toList());
            return sent.size() >= 3;
          });
    }
    // The first message may have been late, but the third is due two pauses after its beginning.
    var pause = Duration.ofMillis(size);
    assertTrue(sent.get(2) - sent.get(0) >= pause.toNanos(), sent::toString);
  }

  /** Its hosts belong to another member by now. */
  @Test
  void problemsOfASilentMemberEnd() {
    two.replace("hv2", List.of(HV2));
    time.becomes(List.of(HV2), one::list);
    view.set(view("m1", "m1"));
    time.becomes(List.of(), one::list);
  }

  @Test
  void partsOfAMemberAreNamedAfterIt() {
    two.replace("tls", List.of(new Problem("TLS", "files", "are missing")));
    time.becomes(List.of(new Problem("TLS", "files on m2", "are missing")), one::list);
  }
}
