package io.heddle.northbound.division;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.LocalMessenger;
import io.heddle.model.MemoryStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.Membership;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.progress.ConnectedHosts.Protocol;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Division;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The only owner m3 is lost while m2 restarts: m2 votes for m1, but does not listen for hosts. */
class ChassisDividerTest {
  private static final Duration MOMENT = Duration.ofSeconds(1);

  private final VirtualTime time = new VirtualTime(1);
  private final MemoryStore store = new MemoryStore();
  private final LocalMessenger messenger = new LocalMessenger();
  private final SettableMembership first = follower("m1");
  private final Progress progress = serving();

  @BeforeEach
  void stopTheSecondMember() {
    store
        .commit(
            Edit.observation(
                Edit.put(Ownership.ROW, Division.newBuilder().putShares("m3", 100).build())))
        .join();
    start(first, progress);
    try (var unused = start(follower("m2"), serving())) {
      time.runFor(MOMENT);
    }
    first.set(view("m1", "m3", "m1", "m3"));
    time.runFor(ChassisDivider.Pace.DEFAULT.arrival());
  }

  @Test
  void aReportFromBeforeARestartGainsNoHosts() {
    elect();

    assertEquals(Map.of("m1", 100), shares());
  }

  @Test
  void theHostsWaitForTheFirstMemberThatListens() {
    progress.hosts().closed(Protocol.OPENFLOW);
    time.runFor(MOMENT);
    elect();
    assertEquals(Map.of("m3", 100), shares());

    start(follower("m2"), serving());
    time.becomes(Map.of("m2", 100), this::shares, MOMENT);
  }

  private void elect() {
    first.set(view("m1", "m1", "m1", "m2"));
    time.runFor(MOMENT);
  }

  private ChassisDivider start(Membership membership, Progress own) {
    return new ChassisDivider(
        store,
        membership,
        own,
        messenger.of(membership.view().self()),
        ChassisDivider.Pace.DEFAULT,
        time.process());
  }

  private static Progress serving() {
    var serving = new Progress();
    serving.compiled(Long.MAX_VALUE);
    for (var protocol : Protocol.values()) {
      serving.hosts().listening(protocol, Set.of());
    }
    return serving;
  }

  private static SettableMembership follower(String self) {
    return new SettableMembership(view(self, "m3", "m1", "m2", "m3"));
  }

  private static Membership.View view(String self, String leader, String... live) {
    return new Membership.View(
        self,
        new TreeSet<>(Set.of("m1", "m2", "m3")),
        new TreeSet<>(Set.of(live)),
        Optional.of(leader),
        1);
  }

  private Map<String, Integer> shares() {
    return store.snapshot().get(Division.class, Ownership.ROW).orElseThrow().getSharesMap();
  }
}
