package io.heddle.northbound.division;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PausedMembersTest {
  private static final List<String> ALL = List.of("m1", "m2", "m3");

  private final VirtualTime time = new VirtualTime(1);
  private final MemoryStore store = new MemoryStore();
  private final SettableMembership views = new SettableMembership(view(ALL));

  @ParameterizedTest
  @CsvSource({"20, true, 0", "600, true, 4", "600, false, 0", "1500, true, 8"})
  void onlyASilentMemberWithManyHostsKeepsThemForAWhile(int hosts, boolean runs, int seconds) {
    var rows =
        IntStream.range(0, hosts)
            .mapToObj(n -> Edit.put(Chassis.newBuilder().setName("hv" + n).build()));
    store.commit(Edit.observation(rows.toList())).join();
    try (var divider =
        new ChassisDivider(
            store,
            new Members(views, runs),
            new Progress(),
            MemberMessenger.NONE,
            ChassisDivider.Pace.DEFAULT,
            time.process())) {
      time.becomes(Set.copyOf(ALL), this::owners);
      var start = time.elapsed();
      views.set(view(List.of("m1", "m2")));
      time.becomes(Set.of("m1", "m2"), this::owners, Duration.ofMinutes(1));
      assertEquals(seconds, time.elapsed().minus(start).toSeconds());
    }
  }

  private Set<String> owners() {
    return Ownership.of(store.snapshot(), "m1", false).shares().keySet();
  }

  private static Membership.View view(List<String> live) {
    return new Membership.View("m1", new TreeSet<>(ALL), new TreeSet<>(live), Optional.of("m1"), 1);
  }

  private record Members(Membership views, boolean allRun) implements Membership {
    @Override
    public boolean mayBePaused(String member) {
      return allRun;
    }

    @Override
    public UUID cluster() {
      return views.cluster();
    }

    @Override
    public View view() {
      return views.view();
    }

    @Override
    public Subscription subscribe(Consumer<View> listener) {
      return views.subscribe(listener);
    }
  }
}
