package io.heddle.northbound.guard;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.store.Store.UnavailableException;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What waits behind a long check. */
class CheckQueueTest {
  private final CompletableFuture<Void> release = new CompletableFuture<>();
  private final List<String> checked = new CopyOnWriteArrayList<>();
  private CheckQueue queue;

  private void block(Duration backlog) {
    queue = new CheckQueue(backlog, Scheduler.system());
    var begun = new CompletableFuture<Void>();
    queue.add(
        0,
        release,
        () -> {
          begun.complete(null);
          release.join();
        });
    begun.join();
  }

  @AfterEach
  void close() {
    release.complete(null);
    queue.close();
  }

  private CompletableFuture<Void> add(String name, int bytes) {
    var commit = new CompletableFuture<Void>();
    queue.add(bytes, commit, () -> checked.add(name));
    return commit;
  }

  private void assertRefusedAtOnce(String reason) {
    var commit = add("refused", 1);
    var failure = assertThrows(CompletionException.class, () -> commit.getNow(null)).getCause();
    assertTrue(assertInstanceOf(UnavailableException.class, failure).untouched());
    assertEquals(
        "the store is busy: " + reason + " for guards; nothing was committed",
        failure.getMessage());
  }

  @Test
  void cancelledCommitsMakeRoomAndAreNotChecked() {
    block(Duration.ofHours(1));
    var many = IntStream.range(0, GuardLimits.WAITING).mapToObj(i -> add("small", 1)).toList();
    assertRefusedAtOnce("4096 transactions wait");
    many.forEach(commit -> commit.cancel(false));
    var large = add("large", GuardLimits.WAITING_BYTES);
    assertRefusedAtOnce("transactions of 67108864 bytes wait");
    large.cancel(false);
    assertFalse(add("wanted", 1).isDone());
    release.complete(null);
    becomes(List.of("wanted"), () -> checked);
  }

  @Test
  void aBacklogRefusesFurtherCommitsUntilItIsGone() {
    block(Duration.ZERO);
    assertFalse(add("first", 1).isDone());
    assertRefusedAtOnce("transactions wait more than 0 s");
    release.complete(null);
    eventually("the backlog is gone", () -> checked.contains("first"));
    assertFalse(add("later", 1).isDone());
    becomes(List.of("first", "later"), () -> checked);
  }
}
