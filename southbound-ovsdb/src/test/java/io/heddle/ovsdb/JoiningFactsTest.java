package io.heddle.ovsdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.ovsdb.host.Observation;
import io.heddle.runtime.JoinQueue;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Many hosts with many rows join a member whose store takes a second for each commit. */
class JoiningFactsTest {
  private static final int HOSTS = 40;
  private static final int ROWS = FactWriter.SMALL + 1;
  private static final Duration COMMIT = Duration.ofSeconds(1);

  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final Loop timer = scheduler.loop("timer");
  private final MemoryStore rows = new MemoryStore();
  private final JoinQueue queue = new JoinQueue(FactWriter.LARGE_AT_ONCE);
  private final List<Host> hosts =
      IntStream.range(0, HOSTS).mapToObj(n -> new Host("h" + n, ROWS)).toList();
  private int pending;
  private int mostPending;

  @Test
  void fewWriteAtOnceAndAllGetThroughAfterAFailure() {
    rows.available(false);
    time.runFor(COMMIT.multipliedBy(3));
    rows.available(true);
    time.runFor(COMMIT.multipliedBy(HOSTS));
    assertEquals(HOSTS * ROWS, written());
    assertEquals(FactWriter.LARGE_AT_ONCE, mostPending);
  }

  @Test
  void aSmallChangeDoesNotWaitForThem() {
    time.runFor(COMMIT.dividedBy(2));
    var small = new Host("small", 1);
    time.runFor(COMMIT.plusMillis(100));
    assertEquals(List.of(), small.missing());
  }

  @Test
  void hostsThatLeaveWriteNothingAndFreeTheirPlaces() {
    time.runFor(COMMIT.dividedBy(2));
    hosts.forEach(host -> host.connected = false);
    var late = new Host("late", ROWS);
    time.runFor(COMMIT.multipliedBy(2));
    assertEquals(List.of(), late.missing());
    assertEquals((FactWriter.LARGE_AT_ONCE + 1) * ROWS, written());
  }

  private int written() {
    return rows.snapshot().rows(Chassis.class).size();
  }

  private final class Host {
    private final List<String> names;
    private final FactWriter writer;
    private boolean connected = true;

    Host(String name, int count) {
      var loop = scheduler.loop(name);
      names = IntStream.range(0, count).mapToObj(n -> name + "-" + n).toList();
      writer =
          new FactWriter(
              new SlowStore(), scheduler, timer, loop, () -> loop.execute(this::compare), queue);
      loop.execute(this::compare);
    }

    List<String> missing() {
      return names.stream()
          .filter(name -> rows.snapshot().index(Chassis.class, "name", name).isEmpty())
          .toList();
    }

    private void compare() {
      if (connected) {
        var edits =
            missing().stream().map(name -> Edit.put(Chassis.newBuilder().setName(name).build()));
        writer.write(new Observation(List.of(), edits.toList(), List.of()));
      }
    }
  }

  private final class SlowStore implements Store {
    @Override
    public CompletableFuture<Outcome> commit(Transaction transaction) {
      mostPending = Math.max(mostPending, ++pending);
      return CompletableFuture.runAsync(() -> pending--, task -> timer.after(COMMIT, task))
          .thenCompose(due -> rows.commit(transaction));
    }

    @Override
    public Snapshot snapshot() {
      return rows.snapshot();
    }

    @Override
    public Subscription subscribe(Listener listener) {
      return rows.subscribe(listener);
    }

    @Override
    public void close() {}
  }
}
