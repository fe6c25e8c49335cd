package io.heddle.northbound.collector;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.LocalMessenger;
import io.heddle.model.MemoryStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.Membership;
import io.heddle.model.counter.Amount;
import io.heddle.model.counter.Counted;
import io.heddle.model.counter.HostTotals;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.model.counter.Usage;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.TrafficCount;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** One port's total, while its hosts change their owners and members restart. */
class ClusterTotalsTest {
  private static final UUID HV1 = new UUID(0, 1);
  private static final UUID HV2 = new UUID(0, 2);
  private static final Counted VM = new Counted(TrafficCount.Type.PORT, new UUID(0, 9));

  private final VirtualTime time = new VirtualTime(1);
  private final LocalMessenger messages = new LocalMessenger();
  private final MemoryStore store = new MemoryStore();

  private final class Member implements AutoCloseable {
    final TrafficTotals totals = new TrafficTotals(() -> time.elapsed().toNanos());
    private final ClusterTotals exchange;

    Member(String name) {
      var all = new TreeSet<>(List.of("m1", "m2"));
      var view = new SettableMembership(new Membership.View(name, all, all, Optional.of("m1"), 1));
      exchange = new ClusterTotals(totals, store, view, messages.of(name), time.process());
    }

    /** Reads the VM's interface on a host, with a rate for ten seconds. */
    void reads(UUID host, long packets) {
      var value = new Amount(packets, 100 * packets, 0, 0);
      var readings =
          List.of(new HostTotals.Reading(7, value, List.of(VM), HostTotals.Start.BASELINE, false));
      totals.update(
          host,
          before -> {
            var growth = before.growth(readings);
            return before.plus(readings, growth, true).withRates(growth, 10, row -> true);
          });
    }

    Usage usage() {
      return totals.usage().getOrDefault(VM, Usage.NONE);
    }

    long sent() {
      return usage().total().sentPackets();
    }

    @Override
    public void close() {
      exchange.close();
    }
  }

  @Test
  void aNewOwnerContinuesFromTheLastReadingOfADeadOne() {
    try (var second = new Member("m2")) {
      try (var first = new Member("m1")) {
        first.reads(HV1, 1_000);
        first.reads(HV1, 1_030);
        time.becomes(30L, second::sent);
      }
      second.reads(HV1, 1_050);
      assertEquals(50, second.sent());

      // It reads the host before it hears from the other member.
      try (var restarted = new Member("m1")) {
        restarted.reads(HV1, 1_060);
        time.becomes(50L, restarted::sent);
        restarted.reads(HV1, 1_070);
        time.becomes(70L, second::sent);
      }
    }
  }

  @Test
  void hostsAddUpAndALowerCounterHasRestarted() {
    try (var first = new Member("m1");
        var second = new Member("m2")) {
      first.reads(HV1, 0);
      first.reads(HV1, 40);
      second.reads(HV2, 0);
      second.reads(HV2, 20);
      second.reads(HV2, 5);
      time.becomes(65L, first::sent);
      time.becomes(65L, second::sent);
    }
  }

  @Test
  void theRateOfASilentHostEndsButItsTotalAndItsPlotStay() {
    try (var only = new Member("m1")) {
      only.reads(HV1, 0);
      only.reads(HV1, 40);
      assertEquals(400, only.usage().rate().sentBytes());
      time.becomes(Amount.NONE, () -> only.usage().rate());
      assertEquals(40, only.sent());
      assertEquals(400, only.totals.history(VM).stream().mapToLong(Amount::sentBytes).sum());
    }
  }
}
