package io.heddle.northbound.guard;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.model.LocalMessenger;
import io.heddle.model.MemoryStore;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.AccessReport;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Transaction;
import io.heddle.v1.Verification;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Two members whose checks take different times, so that the slow one never wins by chance. */
class TurnsTest {
  private final VirtualTime time = new VirtualTime(1);
  private final MemoryStore store = new MemoryStore();
  private final LocalMessenger messages = new LocalMessenger();

  @Test
  void aBusyMemberDoesNotStarveASlowOne() {
    var guard =
        Guard.newBuilder().setName("g").setRule("isolated").setFrom("outside").setTo("port:p");
    store.commit(Edit.observation(Edit.put(guard.build()))).join();
    try (var busy = member("m1", Duration.ofMillis(10));
        var slow = member("m2", Duration.ofMillis(100))) {
      var stream = IntStream.range(0, 100).mapToObj(i -> busy.commit(aSwitch("s" + i))).toList();
      var last = stream.get(stream.size() - 1);
      assertInstanceOf(Outcome.Committed.class, time.join(slow.commit(aSwitch("red"))));
      assertFalse(last.isDone());
      assertInstanceOf(Outcome.Committed.class, time.join(last));
    }
  }

  private static Transaction aSwitch(String name) {
    return Edit.transaction(Edit.put(LogicalSwitch.newBuilder().setName(name).build()));
  }

  private GuardedStore member(String name, Duration check) {
    var scheduler = time.process();
    return new GuardedStore(
        store, AccessAnalysis.of(new NoObjections(scheduler, check)), messages.of(name), scheduler);
  }

  private record NoObjections(Scheduler scheduler, Duration check)
      implements AccessAnalysis.Source {
    @Override
    public CompletableFuture<List<GuardResult>> objections(Snapshot before, Snapshot after) {
      return scheduler.completeOnTimeout(new CompletableFuture<>(), List.of(), check);
    }

    @Override
    public CompletableFuture<AccessReport> compare(Snapshot before, Snapshot after) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<List<GuardResult>> guards(Snapshot snapshot) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Verification> verify(Snapshot snapshot) {
      throw new UnsupportedOperationException();
    }
  }
}
