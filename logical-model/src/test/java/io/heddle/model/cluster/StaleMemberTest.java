package io.heddle.model.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store.Subscription;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Controller;
import io.heddle.v1.Division;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * A member that starts without a majority does not wait, and owns no chassis until it is current.
 */
class StaleMemberTest {
  private record Members(Membership views, AtomicBoolean current) implements Membership {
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

    @Override
    public boolean isCurrent() {
      return current.get();
    }
  }

  @Test
  void itsHostsReturnWithTheMajority() {
    var time = new VirtualTime(1);
    var store = new MemoryStore();
    store
        .commit(Edit.observation(Edit.put(Division.newBuilder().putShares("m1", 100).build())))
        .join();
    store.available(false);
    var view =
        new Membership.View(
            "m1",
            new TreeSet<>(Set.of("m1", "m2", "m3")),
            new TreeSet<>(Set.of("m1")),
            Optional.empty(),
            1);
    var members = new Members(new SettableMembership(view), new AtomicBoolean());
    var ownership = Ownership.of(members);
    try (var start =
        Generation.announce(
            store, members, Controller.newBuilder().setName("m1").build(), time.process())) {
      time.runFor(Duration.ofMinutes(10));
      assertEquals(Optional.empty(), ownership.apply(store.snapshot()).owner("hv1"));

      members.current().set(true);
      store.available(true);
      time.runFor(Duration.ofSeconds(1));
      assertEquals(1, store.snapshot().rows(Controller.class).size());
      assertTrue(ownership.apply(store.snapshot()).owns("hv1"));
    }
  }
}
