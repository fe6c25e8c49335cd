package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotDescriptor;
import io.atomix.protocols.raft.storage.snapshot.SnapshotReader;
import io.atomix.protocols.raft.storage.snapshot.SnapshotStore;
import io.atomix.protocols.raft.storage.snapshot.SnapshotWriter;
import io.atomix.utils.time.WallClockTimestamp;
import io.heddle.northbound.raft.log.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The library's snapshots, with three differences:
 *
 * <ul>
 *   <li>The name of a snapshot is on disk before the older snapshot and the log are deleted.
 *   <li>A snapshot that could not be written, perhaps because the disk was full, is given up. The
 *       library would wait for it for ever and never compact the log again. It takes the next one
 *       when the log has grown by a file.
 *   <li>Of two snapshots of the same entry, only the first is written and completed. If nothing is
 *       committed for a while, a member may take a snapshot and receive the leader's snapshot of
 *       the same entry, which has the same file name. The library would write both into that file
 *       at the same time, delete it as not needed, then compact the log, and not apply the entries
 *       that follow.
 * </ul>
 */
final class Snapshots extends SnapshotStore {
  private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

  private final RaftStorage storage;
  private final BooleanSupplier received;

  /** Snapshots that are written and not yet completed, by their entry. */
  private final NavigableMap<Long, Snapshot> written = new TreeMap<>();

  /**
   * @param received whether the calling thread is installing another member's snapshot; the library
   *     handles failures of those itself
   */
  Snapshots(RaftStorage storage, BooleanSupplier received) {
    super(storage);
    this.storage = storage;
    this.received = received;
  }

  @Override
  public Snapshot newTemporarySnapshot(long index, WallClockTimestamp timestamp) {
    var made = super.newTemporarySnapshot(index, timestamp);
    return new Temporary(made, received.getAsBoolean());
  }

  /**
   * Writes the snapshot, unless the same one is on disk already; writing it again would leave it
   * incomplete for a while. If two threads write the same one, the second waits and gets the
   * snapshot of the first.
   */
  private synchronized Snapshot persist(Snapshot made) {
    var current = getCurrentSnapshot();
    if (current != null) {
      written.headMap(current.index(), true).clear();
    }
    return holds(made.index(), current)
        ? current
        : written.computeIfAbsent(made.index(), index -> write(made));
  }

  private Snapshot write(Snapshot made) {
    var file = made.persist();
    try {
      DurableFiles.flush(storage.directory().toPath());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return file;
  }

  @Override
  protected synchronized void completeSnapshot(Snapshot snapshot) {
    if (!holds(snapshot.index(), getCurrentSnapshot())) {
      super.completeSnapshot(snapshot);
    }
  }

  private static boolean holds(long index, Snapshot current) {
    return current != null && current.index() == index;
  }

  private Path file(long index) {
    return storage.directory().toPath().resolve(storage.prefix() + "-" + index + ".snapshot");
  }

  private static SnapshotDescriptor descriptor(long index) {
    return SnapshotDescriptor.builder().withIndex(index).withTimestamp(0).build();
  }

  /** A snapshot that is in memory until it is persisted. */
  private final class Temporary extends Snapshot {
    private final Snapshot made;
    private final boolean wasReceived;

    /**
     * @param wasReceived whether it comes from another member
     */
    Temporary(Snapshot made, boolean wasReceived) {
      super(descriptor(made.index()), Snapshots.this);
      this.made = made;
      this.wasReceived = wasReceived;
    }

    @Override
    public Snapshot persist() {
      try {
        return Snapshots.this.persist(made);
      } catch (RuntimeException e) {
        discard();
        if (wasReceived) {
          throw e;
        }
        LOG.error("The snapshot of entry {} cannot be written, so the log is kept", index(), e);
        return new GivenUp();
      }
    }

    private void discard() {
      var file = file(index());
      try {
        Files.deleteIfExists(file);
      } catch (IOException e) {
        LOG.warn("{} cannot be deleted before the next start", file, e);
      }
    }

    @Override
    public SnapshotWriter openWriter() {
      return made.openWriter();
    }

    @Override
    public SnapshotReader openReader() {
      return made.openReader();
    }

    @Override
    public boolean isPersisted() {
      return false;
    }

    @Override
    public void close() {
      made.close();
    }
  }

  /**
   * Replaces a snapshot that could not be written. It is of entry 0, so the log is not compacted.
   */
  private final class GivenUp extends Snapshot {
    GivenUp() {
      super(descriptor(0), Snapshots.this);
    }

    @Override
    public Snapshot complete() {
      return this;
    }

    @Override
    public SnapshotWriter openWriter() {
      throw new IllegalStateException("this snapshot was given up");
    }

    @Override
    public SnapshotReader openReader() {
      throw new IllegalStateException("this snapshot was given up");
    }

    @Override
    public boolean isPersisted() {
      return true;
    }
  }
}
