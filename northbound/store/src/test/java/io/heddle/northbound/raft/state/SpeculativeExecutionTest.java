package io.heddle.northbound.raft.state;

import static io.heddle.northbound.raft.RaftStoreTest.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.v1.AddressSet;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Transaction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The state delta of a transaction is computed once, and ignored if another transaction came first.
 */
class SpeculativeExecutionTest {
  private static final UUID SOURCE = UUID.randomUUID();

  @TempDir Path folder;
  private final List<List<Outcome>> answers = new ArrayList<>();
  private long entries;

  private static Batch batch(long number, Transaction... transactions) {
    return new Batch(
        SOURCE, number, Arrays.stream(transactions).map(Transaction::toByteArray).toList());
  }

  private Replica replica(Checkpoints checkpoints) {
    return new Replica(
        TestCheckpoints.NEW_STORE,
        checkpoints,
        (batch, from) -> Optional.empty(),
        (batch, outcomes) -> answers.add(outcomes));
  }

  private void apply(Replica replica, Batch batch) {
    replica.apply(++entries, batch.encode());
  }

  private static Batch on(SpeculativeExecution speculativeExecution, Batch batch) {
    return speculativeExecution.execute(
        batch, Collections.nCopies(batch.transactions().size(), Optional.empty()));
  }

  private static String names(Replica replica) {
    return replica.snapshot().rows(LogicalSwitch.class).values().stream()
        .map(row -> row.name())
        .sorted()
        .collect(Collectors.joining(" "));
  }

  /**
   * The same state delta with different transactions, which shows which of the two a replica
   * applies.
   */
  private static Batch beside(Batch speculated, Transaction... others) {
    return batch(speculated.number(), others)
        .withEffects(speculated.revision(), speculated.effects());
  }

  @Test
  void stateDeltaIsAppliedOnlyToItsRevision() {
    try (var checkpoints = TestCheckpoints.in(folder)) {
      var one = replica(checkpoints);
      var other = replica(checkpoints);
      var speculativeExecution = new SpeculativeExecution(SOURCE, one::snapshot, () -> true);
      apply(one, batch(1, put("a")));
      apply(other, batch(1, put("a")));
      var seen = on(speculativeExecution, batch(2, put("b"), put("a"), put("c")));
      assertEquals(List.of(2L, 2L), List.of(seen.revision(), one.snapshot().revision()));

      apply(other, beside(seen, put("x"), put("a"), put("y")));
      assertEquals("a b c", names(other));
      assertEquals(4, other.snapshot().revision());

      apply(one, batch(3, put("before")));
      apply(one, beside(seen, put("x"), put("a"), put("y")));
      assertEquals("a before x y", names(one));
    }
  }

  @Test
  void ownBatchIsExecutedOnce() {
    try (var checkpoints = TestCheckpoints.in(folder)) {
      var replica = replica(checkpoints);
      var speculativeExecution = new SpeculativeExecution(SOURCE, replica::snapshot, () -> true);
      var before = replica.snapshot();
      var seen = on(speculativeExecution, batch(1, put("a"), put("b")));
      assertEquals(Optional.of(List.of()), speculativeExecution.of(batch(2, put("a")), before));
      var steps = speculativeExecution.of(seen, before).orElseThrow();
      assertEquals(2, steps.size());
      assertInstanceOf(Outcome.Committed.class, steps.get(1).applied().outcome());
      assertEquals(Optional.of(List.of()), speculativeExecution.of(seen, before), "once only");
      var others = new Batch(UUID.randomUUID(), 1, seen.transactions());
      assertEquals(Optional.empty(), speculativeExecution.of(others, before));

      on(speculativeExecution, batch(3, put("c")));
      apply(replica, batch(9, put("d")));
      var mine = speculativeExecution.of(batch(3, put("c")), replica.snapshot());
      assertEquals(Optional.of(List.of()), mine, "from another state");
    }
  }

  @Test
  void parsedTransactionIsNotParsedAgain() {
    try (var checkpoints = TestCheckpoints.in(folder)) {
      var replica = replica(checkpoints);
      var speculativeExecution = new SpeculativeExecution(SOURCE, replica::snapshot, () -> true);
      var other = put("other");
      apply(
          replica,
          speculativeExecution.execute(
              batch(1, put("a"), put("b")), List.of(Optional.of(other), Optional.empty())));
      assertEquals("b other", names(replica));
    }
  }

  /** At a start, entries that contain state deltas are applied faster. */
  @Test
  void checkpointsAreRarerWithStateDeltas() throws Exception {
    var quick = Files.createDirectory(folder.resolve("quick"));
    var slow = Files.createDirectory(folder.resolve("slow"));
    int half = RaftLimits.CHECKPOINT_LOG_BYTES * 3 / 5;
    try (var late = TestCheckpoints.in(quick);
        var early = TestCheckpoints.in(slow)) {
      var withDeltas = replica(late);
      var withoutDeltas = replica(early);
      var speculativeExecution = new SpeculativeExecution(SOURCE, withDeltas::snapshot, () -> true);
      for (int i = 0; i < 2; i++) {
        var batch = batch(i, filling(half, i));
        apply(withDeltas, on(speculativeExecution, batch));
        apply(withoutDeltas, batch);
      }
      await(slow.resolve(Checkpoint.FILE));
      assertFalse(Files.exists(quick.resolve(Checkpoint.FILE)));
      for (int i = 2; i < 4; i++) {
        apply(withDeltas, on(speculativeExecution, batch(i, filling(half, i))));
      }
      await(quick.resolve(Checkpoint.FILE));
    }
  }

  /** Transactions of about this many bytes in total. */
  private static Transaction[] filling(int bytes, int salt) {
    var one = put("x".repeat(200) + salt).getSerializedSize() + 4;
    return IntStream.range(0, bytes / one)
        .mapToObj(i -> put("x".repeat(200) + salt + "-" + (100 + i)))
        .toArray(Transaction[]::new);
  }

  private static void await(Path file) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(120);
    while (!Files.exists(file)) {
      assertTrue(System.nanoTime() < deadline, () -> "no " + file);
      TimeUnit.MILLISECONDS.sleep(10);
    }
  }

  /**
   * Otherwise replicas that receive the state delta would apply it, while the replica that computed
   * it would not.
   */
  @Test
  void repeatedRequestIsNotExecuted() {
    try (var checkpoints = TestCheckpoints.in(folder)) {
      var replica = replica(checkpoints);
      var seen =
          on(
              new SpeculativeExecution(SOURCE, replica::snapshot, () -> true),
              batch(1, put("a").toBuilder().setRequestId("once").build()));
      assertTrue(seen.hasEffect(0, 1));
      apply(replica, batch(2, Transaction.newBuilder().setRequestId("once").build()));
      apply(replica, seen);
      assertEquals("", names(replica));
    }
  }

  /** A client waits for the outcome, which the state delta does not contain. */
  @Test
  void ownBatchIsExecutedAgainInAnotherState() {
    try (var checkpoints = TestCheckpoints.in(folder)) {
      var known = new AtomicReference<SpeculativeExecution>();
      var replica =
          new Replica(
              TestCheckpoints.NEW_STORE,
              checkpoints,
              (batch, from) -> known.get().of(batch, from),
              (batch, outcomes) -> answers.add(outcomes));
      known.set(new SpeculativeExecution(SOURCE, replica::snapshot, () -> true));
      var seen = on(known.get(), batch(1, put("a")));
      // The ID of a request that changes nothing is remembered, so the state differs at the same
      // revision.
      var nothing = Transaction.newBuilder().setRequestId("nothing").build();
      apply(replica, new Batch(UUID.randomUUID(), 1, List.of(nothing.toByteArray())));
      apply(replica, seen);
      apply(replica, on(known.get(), batch(2, put("b"))));
      assertEquals("a b", names(replica));
      var receipt = ((Outcome.Committed) answers.get(1).get(0)).receipt();
      assertEquals(1, receipt.getRowsCount());
      assertEquals(1, ((Outcome.Committed) answers.get(2).get(0)).receipt().getRowsCount());
    }
  }

  /** Nor is a state delta sent if no other member would use it. */
  @Test
  void smallChangeOfALargeRowHasNoStateDelta() {
    try (var checkpoints = TestCheckpoints.in(folder)) {
      var replica = replica(checkpoints);
      var addresses = IntStream.range(0, 5_000).mapToObj(i -> "10.0." + i / 250 + "." + i % 250);
      var set = AddressSet.newBuilder().setName("set").addAllAddresses(addresses.toList());
      apply(replica, batch(1, Edit.transaction(Edit.put(set.build()))));
      var uuid = replica.snapshot().rows(AddressSet.class).keySet().iterator().next();
      var renamed = AddressSet.newBuilder().putExternalIds("a", "b").build();
      var small = batch(2, Edit.transaction(Edit.update(uuid, renamed, "external_ids")));
      assertTrue(
          on(new SpeculativeExecution(SOURCE, replica::snapshot, () -> true), small)
              .effects()
              .isEmpty());
      var other = batch(3, put("a"));
      var alone = on(new SpeculativeExecution(SOURCE, replica::snapshot, () -> false), other);
      assertFalse(RecordedOutcome.isDelta(alone.effects().get(0)));
      assertFalse(
          on(new SpeculativeExecution(SOURCE, replica::snapshot, () -> true), other)
              .effects()
              .isEmpty());
    }
  }
}
