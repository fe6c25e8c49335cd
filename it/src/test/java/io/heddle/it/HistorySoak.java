package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store.UnavailableException;
import io.heddle.northbound.raft.TestCluster;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes a million rows, 100 per commit, over a few thousand switches. The disk usage of three
 * members must depend on the present rows, not on the history. A member that was away for most of
 * it gets a snapshot, because the log no longer has the entries that it missed. -Dheddle.rows=N
 * writes fewer rows.
 */
class HistorySoak {
  private static final int ROWS = Integer.getInteger("heddle.rows", 1_000_000);
  private static final int ROWS_PER_COMMIT = 100;
  private static final int SWITCHES = 5_000;
  private static final int IN_FLIGHT = 4;
  private static final int LOOKS = 20;

  /** Offset in a log file of the index of its first entry. */
  private static final int INDEX_OFFSET = 12;

  /** The library drops log entries half a minute after a snapshot covers them. */
  private static final long DROPPED_WITHIN = TimeUnit.SECONDS.toNanos(120);

  @TempDir Path data;

  /** How long a commit is retried: a busy machine may have no leader for a while. */
  private static final long PATIENCE = TimeUnit.MINUTES.toNanos(5);

  private static final long PAUSE_MILLIS = 500;

  private record UnderWay(Transaction transaction, CompletableFuture<Outcome> outcome) {}

  private final ArrayDeque<UnderWay> underWay = new ArrayDeque<>();
  private long written;
  private long largest;

  @Test
  @Timeout(3_600)
  void whatIsKeptIsBoundedAndWhoWasAwayGetsASnapshot() throws Exception {
    try (var members = new TestCluster(data)) {
      members.open("m1", "m2", "m3");
      int commits = ROWS / ROWS_PER_COMMIT;
      write(members, 0, commits / 10);
      long left = reached(members, "m3");
      members.close("m3");
      write(members, commits / 10, commits);
      awaitDropped(left);

      long start = System.nanoTime();
      members.open("m3");
      members.awaitRevision(members.store("m1").snapshot().revision());
      System.out.printf(
          "%,d rows, %d MB written; the most that a member had on disk: %d MB; %d MB in the end;"
              + " who was away was back after %d ms%n",
          ROWS,
          written >> 20,
          largest >> 20,
          kept("m1") >> 20,
          TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
      var rows = members.store("m1").snapshot().rows(LogicalSwitch.class);
      for (var member : List.of("m2", "m3")) {
        assertEquals(rows, members.store(member).snapshot().rows(LogicalSwitch.class));
      }
      assertTrue(first("m3") > left, "it had the log");
      assertTrue(kept("m1") < written / 2, kept("m1") + " bytes kept of " + written);
    }
  }

  private void write(TestCluster members, int from, int to) throws Exception {
    for (int number = from; number < to; number++) {
      var transaction = transaction(number);
      written += transaction.getSerializedSize();
      underWay.add(new UnderWay(transaction, members.store("m1").commit(transaction)));
      if (underWay.size() > IN_FLIGHT) {
        answer(members);
      }
      if (number % Math.max(1, ROWS / ROWS_PER_COMMIT / LOOKS) == 0) {
        largest = Math.max(largest, Math.max(kept("m1"), kept("m2")));
        System.out.printf("%,d rows, %d MB on disk%n", number * ROWS_PER_COMMIT, largest >> 20);
      }
    }
    while (!underWay.isEmpty()) {
      answer(members);
    }
  }

  private void answer(TestCluster members) throws Exception {
    var first = underWay.remove();
    long end = System.nanoTime() + PATIENCE;
    for (var answer = first.outcome(); ; answer = members.store("m1").commit(first.transaction())) {
      try {
        var outcome = answer.get(60, TimeUnit.SECONDS);
        assertInstanceOf(Outcome.Committed.class, outcome, outcome::toString);
        return;
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof UnavailableException) || System.nanoTime() > end) {
          throw e;
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    }
  }

  /** A transaction with rows of about 1 KB each. */
  private static Transaction transaction(int number) {
    var operations = new ArrayList<Operation>();
    for (int i = 0; i < ROWS_PER_COMMIT; i++) {
      int row = number * ROWS_PER_COMMIT + i;
      var written = LogicalSwitch.newBuilder().setName("s" + row % SWITCHES);
      for (int key = 0; key < 8; key++) {
        written.putExternalIds("key" + key, (row + " ").repeat(15));
      }
      operations.add(Edit.put(written.build()));
    }
    return Edit.transaction(operations);
  }

  private static long reached(TestCluster members, String member) {
    return members.store(member).cluster().members().stream()
        .filter(m -> m.name().equals(member))
        .findFirst()
        .flatMap(m -> m.told())
        .orElseThrow()
        .entry();
  }

  /** Waits until the logs of m1 and m2 begin after the successor of that entry. */
  private void awaitDropped(long entry) throws InterruptedException {
    long end = System.nanoTime() + DROPPED_WITHIN;
    while (first("m1") <= entry + 1 || first("m2") <= entry + 1) {
      assertTrue(System.nanoTime() < end, "the log is not compacted");
      TimeUnit.MILLISECONDS.sleep(200);
    }
  }

  /** The index of the first entry in a member's log. */
  private long first(String member) {
    try (var files = Files.newDirectoryStream(data.resolve(member).resolve("raft"), "*.log")) {
      long first = Long.MAX_VALUE;
      for (var file : files) {
        try (var in = new DataInputStream(Files.newInputStream(file))) {
          in.skipNBytes(INDEX_OFFSET);
          first = Math.min(first, in.readLong());
        } catch (NoSuchFileException dropped) {
          // The file was deleted in the meantime.
        }
      }
      return first;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Size in bytes of a member's files. */
  private long kept(String member) {
    try (var files = Files.newDirectoryStream(data.resolve(member).resolve("raft"))) {
      long bytes = 0;
      for (var file : files) {
        // A log file has its maximum size from the beginning.
        bytes += file.toFile().length();
      }
      return bytes;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
