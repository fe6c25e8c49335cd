package io.heddle.northbound.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.heddle.model.Depth;
import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store.UnavailableException;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Transaction;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class RaftStoreTest {
  @TempDir Path data;

  private RaftStore store;

  public static Transaction put(String name) {
    return Edit.transaction(Edit.put(LogicalSwitch.newBuilder().setName(name).build()));
  }

  public static Outcome.Committed committed(CompletableFuture<Outcome> outcome) throws Exception {
    return assertInstanceOf(Outcome.Committed.class, outcome.get(120, TimeUnit.SECONDS));
  }

  @BeforeEach
  void open() {
    store = RaftStore.open(PatientSettings.alone(data));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void reopen() {
    store.close();
    open();
  }

  @Test
  void commitsSurviveReopening() throws Exception {
    for (int i = 1; i <= 20; i++) {
      assertEquals(i + 1, committed(store.commit(put("s" + i))).receipt().getRevision());
    }
    var many = IntStream.rangeClosed(21, 1000).mapToObj(i -> store.commit(put("s" + i))).toList();
    for (var outcome : many) {
      committed(outcome);
    }
    reopen();
    assertEquals(1001, store.snapshot().revision());
    assertEquals(1000, store.snapshot().rows(LogicalSwitch.class).size());
  }

  @Test
  void snapshotIncludesACommitBeforeItsReply() throws Exception {
    var late = Collections.synchronizedList(new ArrayList<Long>());
    var all =
        IntStream.range(0, 500)
            .mapToObj(
                i ->
                    store
                        .commit(put("s" + i))
                        .thenAccept(
                            outcome -> {
                              long revision = ((Outcome.Committed) outcome).receipt().getRevision();
                              if (store.snapshot().revision() < revision) {
                                late.add(revision);
                              }
                            }))
            .toArray(CompletableFuture[]::new);
    CompletableFuture.allOf(all).get(120, TimeUnit.SECONDS);
    assertEquals(List.of(), late);
  }

  @Test
  void repliesUseTheRequestedExecutor() throws Exception {
    var tasks = new LinkedBlockingQueue<Runnable>();
    var mine = store.commit(put("mine"), tasks::add);
    committed(store.commit(put("other")));
    assertFalse(mine.isDone());
    tasks.poll(120, TimeUnit.SECONDS).run();
    committed(mine);
  }

  @Test
  void stoppedExecutorDoesNotAffectOtherReplies() throws Exception {
    var gone = Executors.newSingleThreadExecutor();
    gone.shutdown();
    var never = IntStream.range(0, 50).mapToObj(i -> store.commit(put("never" + i), gone)).toList();
    committed(store.commit(put("other")));
    assertEquals(51, store.snapshot().rows(LogicalSwitch.class).size());
    assertTrue(never.stream().noneMatch(CompletableFuture::isDone));
  }

  @Test
  void refusedTransactionHasAReasonAndChangesNothing() throws Exception {
    var port = LogicalSwitchPort.newBuilder().setName("p1").setLogicalSwitch("nowhere").build();
    var outcome = store.commit(Edit.transaction(Edit.put(port))).get(120, TimeUnit.SECONDS);
    var refused = assertInstanceOf(Outcome.Refused.class, outcome);
    assertEquals("logical_switch", refused.violations().get(0).field());
    assertEquals(1, store.snapshot().revision());
  }

  @Test
  void retryGetsTheFirstReceiptEvenAfterReopening() throws Exception {
    var transaction = CommitLoop.transaction("once");
    var first = committed(store.commit(transaction));
    assertEquals(first, committed(store.commit(transaction)));
    reopen();
    assertEquals(first, committed(store.commit(transaction)));
    assertEquals(1, store.snapshot().rows(LogicalSwitch.class).size());
  }

  @Test
  void listenersReceiveEveryCommitInOrder() throws Exception {
    committed(store.commit(put("before")));
    var heard = Collections.synchronizedList(new ArrayList<Long>());
    var commits = new ArrayList<CompletableFuture<Outcome>>();
    for (int i = 0; i < 300; i++) {
      commits.add(store.commit(put("early" + i)));
    }
    try (var subscription = store.subscribe((after, changes) -> heard.add(after.revision()))) {
      for (int i = 0; i < 300; i++) {
        commits.add(store.commit(put("late" + i)));
      }
      for (var commit : commits) {
        committed(commit);
      }
      long from = subscription.from().revision();
      var expected = LongStream.rangeClosed(from + 1, 602).boxed().toList();
      assertEquals(expected, heard);
    }
    committed(store.commit(put("after")));
    assertEquals(602, heard.get(heard.size() - 1));
  }

  @Test
  void subscriptionsDoNotKeepTheirFirstRows() throws Exception {
    committed(store.commit(put("s")));
    store.close();
    store = RaftStore.open(PatientSettings.alone(data));
    var first = new WeakReference<>(store.snapshot());
    try (var unused = store.listen((after, changes) -> {});
        var valid = store.valid().subscribe((after, changes) -> {})) {
      assertEquals(2, valid.from().revision());
      for (int i = 0; i < 3; i++) {
        committed(store.commit(put("later" + i)));
      }
      System.gc();
      assertNull(first.get());
    }
  }

  @Test
  void listenersReceiveNoEmptyCommits() throws Exception {
    committed(store.commit(put("s")));
    var heard = Collections.synchronizedList(new ArrayList<Snapshot>());
    try (var subscription = store.subscribe((after, changes) -> heard.add(after))) {
      assertEquals(2, committed(store.commit(put("s"))).receipt().getRevision());
      assertEquals(2, subscription.from().revision());
    }
    assertEquals(List.of(), heard);
  }

  @Test
  void failingListenerDoesNotAffectOthers() throws Exception {
    var heard = Collections.synchronizedList(new ArrayList<List<Change>>());
    try (var bad =
            store.subscribe(
                (after, changes) -> {
                  throw new StackOverflowError("a listener's own fault");
                });
        var good = store.subscribe((after, changes) -> heard.add(changes))) {
      committed(store.commit(put("s1")));
      committed(store.commit(put("s2")));
      assertEquals(bad.from(), good.from());
    }
    assertEquals(2, heard.size());
  }

  @Test
  void blockedCallbackDelaysNoOtherCommit() throws Exception {
    var go = new CountDownLatch(1);
    long both = store.snapshot().revision() + 2;
    // If the commit is already done, the thread that adds the callback runs it. That must not be
    // this thread.
    var blocked =
        CompletableFuture.completedFuture(null)
            .thenComposeAsync(nothing -> store.commit(put("s1")).thenAccept(outcome -> await(go)));
    var unused = store.commit(put("s2"));
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(120);
    while (store.snapshot().revision() < both && System.nanoTime() < deadline) {
      Thread.onSpinWait();
    }
    assertEquals(both, store.snapshot().revision());
    go.countDown();
    blocked.get(120, TimeUnit.SECONDS);
  }

  private static void await(CountDownLatch latch) {
    try {
      assertTrue(latch.await(120, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void transactionsAreAcceptedUpToTheLimit() throws Exception {
    var row = LogicalSwitch.newBuilder();
    for (int i = 0; i < 1000; i++) {
      row.putExternalIds("key" + i, "x".repeat(255));
    }
    var operations =
        IntStream.range(0, 120).mapToObj(i -> Edit.put(row.setName("s" + i).build())).toList();
    var fits = Edit.transaction(operations);
    assertTrue(fits.getSerializedSize() > RaftLimits.TRANSACTION_BYTES * 9 / 10);
    committed(store.commit(fits));
    var tooLarge = fits.toBuilder().addAllOperations(operations).build();
    var outcome = store.commit(tooLarge).get(120, TimeUnit.SECONDS);
    assertEquals(Outcome.Reason.LIMIT, assertInstanceOf(Outcome.Refused.class, outcome).reason());
    assertEquals(2, store.snapshot().revision());
  }

  @Test
  void backupMayExceedTheLimitForTransactions() throws Exception {
    var bytes = new byte[RaftLimits.TRANSACTION_BYTES + 1];
    var backup = Transaction.newBuilder().setBackup(ByteString.copyFrom(bytes)).build();
    var outcome = store.commit(backup).get(120, TimeUnit.SECONDS);
    // The transaction went through the log and was checked.
    var refused = assertInstanceOf(Outcome.Refused.class, outcome);
    assertEquals(Outcome.Reason.INVALID, refused.reason(), refused.toString());
  }

  @Test
  void fullQueueIsReportedAndLosesNothing() throws Exception {
    int many = 3 * RaftLimits.QUEUED_TRANSACTIONS;
    var outcomes = IntStream.range(0, many).mapToObj(i -> store.commit(put("s" + i))).toList();
    int done = 0;
    int busy = 0;
    for (var outcome : outcomes) {
      try {
        committed(outcome);
        done++;
      } catch (ExecutionException e) {
        assertInstanceOf(UnavailableException.class, e.getCause());
        assertTrue(e.getCause().getMessage().contains("busy"), e.getCause().getMessage());
        busy++;
      }
    }
    assertEquals(many, done + busy);
    assertTrue(busy > 0, "the queue was never full");
    assertEquals(done + 1, store.snapshot().revision());
  }

  @Test
  void closingEndsPendingCommitsAndAllThreads() throws Exception {
    store.close();
    var threads = new StartedThreads();
    long acknowledged = threads.by(this::openAndCloseWithPendingCommits);
    threads.assertEnded();
    open();
    assertTrue(store.snapshot().revision() >= acknowledged);
  }

  /** Returns how many commits succeeded. */
  private long openAndCloseWithPendingCommits() {
    open();
    var outcomes = IntStream.range(0, 2000).mapToObj(i -> store.commit(put("s" + i))).toList();
    store.close();
    long acknowledged = 0;
    for (var outcome : outcomes) {
      assertTrue(outcome.isDone());
      acknowledged += outcome.isCompletedExceptionally() ? 0 : 1;
    }
    var late = store.commit(put("late"));
    assertInstanceOf(
        UnavailableException.class,
        assertThrows(ExecutionException.class, () -> late.get(1, TimeUnit.SECONDS)).getCause());
    return acknowledged;
  }

  @Test
  void storeReopensManyTimesInOneProcess() throws Exception {
    for (int i = 1; i <= Depth.choose(2, 5); i++) {
      assertEquals(i + 1, committed(store.commit(put("s" + i))).receipt().getRevision());
      reopen();
      assertEquals(i + 1, store.snapshot().revision());
    }
    assertFalse(store.snapshot().rows(LogicalSwitch.class).isEmpty());
  }
}
