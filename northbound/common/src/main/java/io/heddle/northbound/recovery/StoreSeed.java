package io.heddle.northbound.recovery;

import com.google.common.collect.Lists;
import com.google.protobuf.Message;
import io.heddle.model.apply.Restoration;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.northbound.rowfile.PrivateFile;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.Identity;
import io.heddle.v1.Transaction;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The rows that {@code heddle recover} leaves in a new store's folder. The next start commits them
 * before any endpoint opens, so neither hosts nor clients see an empty network.
 */
public record StoreSeed(Path folder) {
  public static final String FILE = "seed";
  private static final int BATCH = 1000;

  /** Enough for the largest backup. */
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  public boolean exists() {
    return Files.exists(folder.resolve(FILE));
  }

  public Snapshot read() throws IOException {
    try (var in = new BufferedInputStream(Files.newInputStream(folder.resolve(FILE)))) {
      return SnapshotFile.read(in);
    }
  }

  public void write(Snapshot rows) throws IOException {
    PrivateFile.write(folder.resolve(FILE), out -> SnapshotFile.write(rows, out));
    flush();
  }

  /** Commits the rows, and deletes the file. After a crash, the next call completes that. */
  public void commitTo(Store store, Scheduler scheduler) throws IOException {
    var rows = read();
    copy(ClusterVersion.class, rows, store, scheduler);
    if (store.snapshot().revision() <= rows.revision()) {
      // An observation is not in the history, where a rollback would delete all networks.
      commit(
          Restoration.of(Files.readAllBytes(folder.resolve(FILE))).toBuilder()
              .setObservation(true)
              .build(),
          store,
          scheduler);
    }
    copy(Identity.class, rows, store, scheduler);
    Files.delete(folder.resolve(FILE));
    flush();
  }

  /** For the kinds that a restore leaves out. */
  private static void copy(
      Class<? extends Message> type, Snapshot rows, Store store, Scheduler scheduler)
      throws IOException {
    var puts =
        rows.rows(type).values().stream().map(row -> Edit.put(row.uuid(), row.value())).toList();
    for (var batch : Lists.partition(puts, BATCH)) {
      commit(Edit.observation(batch), store, scheduler);
    }
  }

  private static void commit(Transaction transaction, Store store, Scheduler scheduler)
      throws IOException {
    var outcome = store.commit(transaction);
    if (!scheduler.await(outcome, PATIENCE)) {
      throw new IOException("the store does not answer");
    }
    if (outcome.getNow(null) instanceof Outcome.Refused refused) {
      throw new IOException(refused.violations().toString());
    }
  }

  private void flush() throws IOException {
    try (var entries = FileChannel.open(folder)) {
      entries.force(true);
    }
  }
}
