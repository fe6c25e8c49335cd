package io.heddle.model.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.BatchWriter.Batches;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keys are the names of switches, and their first letter is their owner. */
class BatchWriterTest {
  private static final Duration TICK = Duration.ofMillis(100);
  private static final Duration LONG = Duration.ofSeconds(10);

  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final MemoryStore rows = new MemoryStore();

  /** The milliseconds at which commits began. */
  private final List<Long> commits = new ArrayList<>();

  private Function<Transaction, CompletableFuture<Outcome>> log = rows::commit;
  private BatchWriter<String> writer = writer(TICK);

  private BatchWriter<String> writer(Duration tick) {
    var store =
        new Store() {
          @Override
          public CompletableFuture<Outcome> commit(Transaction transaction) {
            commits.add(time.elapsed().toMillis());
            return log.apply(transaction);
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
        };
    var batches = new Batches<String>(4, tick, key -> key.charAt(0));
    return new BatchWriter<>("switches", store, scheduler, scheduler.loop("writer"), batches);
  }

  private void put(String... names) {
    Stream.of(names).forEach(name -> create(name, name));
  }

  private void create(String key, String name) {
    writer.put(
        key,
        snapshot ->
            Optional.of(Edit.put(LogicalSwitch.newBuilder().setName(name).build()))
                .filter(put -> snapshot.byName(LogicalSwitch.class, name).isEmpty()));
  }

  private String stored() {
    return rows.snapshot().rows(LogicalSwitch.class).values().stream()
        .map(Row::name)
        .sorted()
        .collect(Collectors.joining(" "));
  }

  private void awaitCommits(int count) {
    time.becomes(count, commits::size);
  }

  @Test
  void ownersTakeTurnsInOneBatchPerTick() {
    put("a1", "a2", "a3", "a4", "a5", "b1");
    assertFalse(writer.hasRoom("a6", 5));
    assertTrue(writer.hasRoom("a5", 5) && writer.hasRoom("b2", 5));
    awaitCommits(1);
    assertEquals("a1 a2 a3 b1", stored());
    time.runFor(LONG);
    assertEquals("a1 a2 a3 a4 a5 b1", stored());
    assertEquals(List.of(1L, 2L), commits.stream().map(at -> at / TICK.toMillis()).toList());
    long tasks = time.tasks();
    time.stays("an idle writer has no timer", LONG, () -> time.tasks() == tasks);
  }

  @Test
  void correctRowsTakeNoPlaceInABatch() {
    for (int i = 0; i < 15_000; i++) {
      writer.put("a" + i, snapshot -> Optional.empty());
    }
    put("a");
    time.becomes("a", this::stored, TICK.multipliedBy(3));
    assertEquals(1, commits.size());
  }

  @Test
  void aPendingCommitDelaysTheNextAndCannotRestoreAnOlderValue() {
    var pending = new CompletableFuture<Outcome>();
    log = transaction -> pending;
    create("a", "old");
    put("b");
    writer.flush();
    create("a", "new");
    time.stays("one commit at a time", LONG, () -> commits.size() == 1);
    log = rows::commit;
    pending.completeExceptionally(Store.UnavailableException.untouched("no leader"));
    time.runFor(LONG);
    assertEquals("b new", stored());
  }

  @Test
  void aCommitWhoseAnswerWasLostIsNotRepeated() {
    log =
        transaction -> {
          rows.commit(transaction).join();
          throw new Store.UnavailableException("no answer", null);
        };
    put("a");
    time.runFor(LONG);
    assertEquals(1, commits.size());
    put("b");
    time.becomes("a b", this::stored);
  }

  @Test
  void theBackoffGrowsToItsLimitInEachOutage() {
    writer = writer(BatchWriter.NO_DELAY);
    for (var name : List.of("a", "b")) {
      commits.clear();
      rows.available(false);
      put(name);
      awaitCommits(5);
      rows.available(true);
      time.runFor(LONG);
      assertEquals(
          List.of(50L, 100L, 200L, 400L, 400L),
          Stream.of(1, 2, 3, 4, 5)
              .map(i -> (commits.get(i) - commits.get(i - 1)) / 50 * 50)
              .toList());
    }
    assertEquals("a b", stored());
  }

  @Test
  void onlyTheRefusedKeyIsDropped() {
    var orphan = LogicalSwitchPort.newBuilder().setName("p").setLogicalSwitch("gone").build();
    put("a");
    writer.put("b", snapshot -> Optional.of(Edit.put(orphan)));
    put("c", "d");
    time.becomes("a c d", this::stored, TICK.multipliedBy(2));
    time.stays("abcd, ab, a, b, cd", LONG, () -> commits.size() == 5);
  }

  @Test
  void aKeyThatIsAloneInItsBatchIsComparedOnceMore() {
    log =
        transaction -> {
          log = rows::commit;
          return CompletableFuture.completedFuture(
              new Outcome.Refused(Outcome.Reason.CONFLICT, List.of()));
        };
    put("a");
    time.becomes("a", this::stored);

    var orphan = LogicalSwitchPort.newBuilder().setName("p").setLogicalSwitch("gone").build();
    writer.put("b", snapshot -> Optional.of(Edit.put(orphan)));
    time.runFor(LONG);
    assertEquals(4, commits.size());
  }

  @Test
  void aFaultCostsOnlyItsKeyAndIsReported() {
    put("a");
    writer.put(
        "b",
        snapshot -> {
          throw new IllegalArgumentException();
        });
    put("c");
    var fault = assertThrows(AssertionError.class, () -> time.runFor(LONG));
    assertEquals("cannot write switches for b", fault.getMessage());
    assertEquals("a c", stored());
  }

  @Test
  void aKeyOfThePendingBatchCanAlwaysBeCorrected() {
    log = transaction -> new CompletableFuture<>();
    put("a1");
    awaitCommits(1);
    put("a2");

    assertTrue(writer.hasRoom("a1", 1));
    assertFalse(writer.hasRoom("a3", 1));
  }
}
