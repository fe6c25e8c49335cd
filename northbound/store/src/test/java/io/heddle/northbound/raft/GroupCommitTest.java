package io.heddle.northbound.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.state.Snapshot;
import io.heddle.northbound.raft.settings.LogSizes;
import io.heddle.northbound.raft.state.SpeculativeExecution;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class GroupCommitTest {
  private static final UUID SOURCE = new UUID(1, 1);

  private final List<byte[]> log = new ArrayList<>();
  private boolean overflows = true;

  @Test
  void commitsContinueAfterAnErrorInTheEarlyExecution() {
    var commits =
        new GroupCommit(
            SOURCE,
            (entries, within, applied) -> {
              log.addAll(entries);
              return new CompletableFuture<>();
            },
            new SpeculativeExecution(SOURCE, this::rows, () -> true),
            Runnable::run,
            () -> true,
            Duration.ofSeconds(1),
            new VirtualTime(1).process().loop("timer"),
            LogSizes.USUAL);
    var empty = Transaction.getDefaultInstance();
    assertTrue(commits.submit(empty, Runnable::run).isCompletedExceptionally());
    assertEquals(0, log.size());
    overflows = false;
    assertFalse(commits.submit(empty, Runnable::run).isDone());
    assertEquals(1, log.size());
  }

  private Snapshot rows() {
    if (overflows) {
      throw new StackOverflowError("too deep");
    }
    return Snapshot.empty();
  }
}
