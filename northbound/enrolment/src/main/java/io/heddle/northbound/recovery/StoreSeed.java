package io.heddle.northbound.recovery;

import com.google.common.collect.Lists;
import io.heddle.model.apply.Restoration;
import io.heddle.model.cluster.FormatRaise;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.RevisionJump;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.northbound.access.PrivateFile;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.Identity;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;

/**
 * The rows that {@code heddle recover} leaves in a new store's folder. The next start commits them
 * before any endpoint opens, so neither hosts nor clients see an empty network.
 */
public record StoreSeed(Path folder) {
  public static final String FILE = "seed";
  private static final int BATCH = 1000;

  public boolean exists() {
    return Files.exists(folder.resolve(FILE));
  }

  /** The seed while it is written, beside the store that it will replace. */
  public StoreSeed next() {
    return new StoreSeed(folder.resolveSibling(folder.getFileName() + ".new"));
  }

  /** Moves {@link #next} here if the former store is gone, also after a crash in between. */
  public void settle() throws IOException {
    if (next().exists() && Files.notExists(folder)) {
      Files.move(next().folder, folder);
      flush(folder.toAbsolutePath().getParent());
    } else if (next().exists()) {
      Files.delete(next().folder.resolve(FILE));
    }
  }

  public Snapshot read() throws IOException {
    try (var in = new BufferedInputStream(Files.newInputStream(folder.resolve(FILE)))) {
      return SnapshotFile.read(in);
    }
  }

  public void write(Snapshot rows) throws IOException {
    PrivateFile.write(folder.resolve(FILE), out -> SnapshotFile.write(rows, out));
    flush(folder);
  }

  /**
   * Commits the rows after a {@link RevisionJump}, and deletes the file. After a crash, the next
   * call completes that.
   */
  public void commitTo(Store store, Scheduler scheduler) throws IOException {
    commit(read(), store, scheduler);
    Files.delete(folder.resolve(FILE));
    flush(folder);
  }

  /** Commits recovered rows to a new store, or completes an interrupted call. */
  public static void commit(Snapshot rows, Store store, Scheduler scheduler) throws IOException {
    // A new store has one commit, which has raised its format. The jump adds at least two.
    if (store.snapshot().revision() <= rows.revision() + 1) {
      var file = new ByteArrayOutputStream();
      SnapshotFile.write(
          rows.at(RevisionJump.from(rows.revision(), scheduler.clock().instant())), file);
      // The history begins after this observation, so no rollback can delete all networks.
      commit(
          Restoration.of(file.toByteArray()).toBuilder().setObservation(true).build(),
          store,
          scheduler);
    }
    // A restore leaves out the rows about the cluster.
    var version = FormatRaise.row(FormatVersion.of(store.snapshot()), rows);
    var puts = new ArrayList<Operation>();
    store
        .snapshot()
        .rows(ClusterVersion.class)
        .keySet()
        .forEach(uuid -> puts.add(Edit.put(uuid, version)));
    rows.rows(Identity.class).values().forEach(row -> puts.add(Edit.put(row.uuid(), row.value())));
    for (var batch : Lists.partition(puts, BATCH)) {
      commit(Edit.observation(batch), store, scheduler);
    }
  }

  private static void commit(Transaction transaction, Store store, Scheduler scheduler)
      throws IOException {
    var outcome = store.commit(transaction);
    if (!scheduler.await(outcome, Timings.RESTORE)) {
      throw new IOException("the store does not answer");
    }
    if (outcome.getNow(null) instanceof Outcome.Refused refused) {
      throw new IOException(refused.violations().toString());
    }
  }

  private static void flush(Path folder) throws IOException {
    try (var entries = FileChannel.open(folder)) {
      entries.force(true);
    }
  }
}
