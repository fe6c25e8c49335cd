package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotDescriptor;
import io.atomix.protocols.raft.storage.snapshot.SnapshotReader;
import io.atomix.protocols.raft.storage.snapshot.SnapshotStore;
import io.atomix.protocols.raft.storage.snapshot.SnapshotWriter;
import io.atomix.storage.buffer.HeapBuffer;
import io.atomix.utils.time.WallClockTimestamp;
import io.heddle.northbound.raft.log.DurableFiles;
import io.heddle.northbound.raft.state.Checkpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The library's snapshots, with these differences:
 *
 * <ul>
 *   <li>No snapshot is held in memory. Each is streamed into a {@link SnapshotDraft}, and this
 *       member's own ones on a thread for which no commit waits.
 *   <li>The name of a snapshot is on disk before the older snapshot and the log are deleted.
 *   <li>A snapshot that could not be written, perhaps because the disk was full, is given up. The
 *       library would wait for it for ever and never compact the log again. It takes the next one
 *       when the log has grown by a file.
 *   <li>Of two snapshots of the same entry, only the first is kept and completed. If nothing is
 *       committed for a while, a member may take a snapshot and receive the leader's snapshot of
 *       the same entry, which has the same file name. The library would write both into that file
 *       at the same time, delete it as not needed, then compact the log, and not apply the entries
 *       that follow.
 * </ul>
 */
final class Snapshots extends SnapshotStore {
  private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);
  private static final String DRAFT = ".draft";

  /** The Raft server that has the snapshots. */
  interface Server {
    /** Whether the calling thread is installing another member's snapshot. */
    boolean receives();

    /** The state that belongs to the snapshot that the calling thread has just taken. */
    Optional<Checkpoint> takeState();

    /** The thread on which the library completes its snapshots. */
    Executor stateThread();

    /** Deletes log files that a completed snapshot replaces. */
    void compact(long index);
  }

  private final RaftStorage storage;
  private final Server server;
  private final Executor writing;

  /** Snapshots that are written and not yet completed, by their entry. */
  private final NavigableMap<Long, Snapshot> written = new TreeMap<>();

  /** The entry of the library's newest snapshot. Its older ones that still wait are not written. */
  private final AtomicLong newestOwn = new AtomicLong();

  /** Held while an own snapshot is written. */
  private final Object ownWrite = new Object();

  private volatile boolean closed;

  /**
   * @param writing runs one task at a time
   */
  Snapshots(RaftStorage storage, Server server, Executor writing) {
    super(storage);
    this.storage = storage;
    this.server = server;
    this.writing = writing;
    try (var drafts = Files.newDirectoryStream(folder(), "*" + DRAFT)) {
      drafts.forEach(Snapshots::discard);
    } catch (IOException e) {
      LOG.warn("Unfinished snapshots cannot be deleted", e);
    }
  }

  @Override
  public Snapshot newTemporarySnapshot(long index, WallClockTimestamp timestamp) {
    return server.receives() ? new Received(index, timestamp) : new Own(index, timestamp);
  }

  /** Writes a snapshot that this member has taken. The result is empty if it is given up. */
  static CompletableFuture<Optional<Snapshot>> write(Snapshot own) {
    return ((Own) own).begin(() -> false);
  }

  /** Waits for the snapshot that is being written, because another server may open the folder. */
  @Override
  public void close() {
    synchronized (ownWrite) {
      closed = true;
    }
  }

  /**
   * Gives a finished draft its name, unless the same snapshot is on disk already; replacing that
   * would leave it incomplete for a while.
   */
  private synchronized Snapshot keep(SnapshotDraft draft, long index, WallClockTimestamp timestamp)
      throws IOException {
    var current = getCurrentSnapshot();
    if (current != null) {
      written.headMap(current.index(), true).clear();
    }
    var same = holds(index, current) ? current : written.get(index);
    if (same != null) {
      discard(draft.file());
      return same;
    }
    var name = folder().resolve(storage.prefix() + "-" + index + ".snapshot");
    Files.move(draft.file(), name, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.flush(folder());
    written.put(index, newSnapshot(index, timestamp));
    return written.get(index);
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

  private Path folder() {
    return storage.directory().toPath();
  }

  private static void discard(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn("{} cannot be deleted before the next start", file, e);
    }
  }

  /** A snapshot that the library writes in one or more pieces. */
  private abstract class Unfinished extends Snapshot {
    final SnapshotDraft draft;

    Unfinished(String origin, long index, WallClockTimestamp timestamp) {
      super(
          SnapshotDescriptor.builder()
              .withIndex(index)
              .withTimestamp(timestamp.unixTimestamp())
              .build(),
          Snapshots.this);
      var file = folder().resolve(origin + DRAFT);
      this.draft = new SnapshotDraft(file, index, timestamp.unixTimestamp());
    }

    abstract void take(byte[] piece);

    @Override
    public SnapshotWriter openWriter() {
      return new SnapshotWriter(HeapBuffer.allocate(), this);
    }

    @Override
    protected void closeWriter(SnapshotWriter writer) {
      var piece = new byte[writer.buffer().position()];
      writer.buffer().flip().read(piece);
      take(piece);
    }

    @Override
    public SnapshotReader openReader() {
      throw new IllegalStateException("the snapshot is not complete");
    }

    @Override
    public boolean isPersisted() {
      return false;
    }
  }

  /** A snapshot of the leader. The library handles its failures. */
  private final class Received extends Unfinished {
    Received(long index, WallClockTimestamp timestamp) {
      super("received", index, timestamp);
    }

    @Override
    void take(byte[] piece) {
      try {
        draft.append(piece);
      } catch (IOException e) {
        throw failed(e);
      }
    }

    @Override
    public Snapshot persist() {
      try {
        draft.finish();
        return keep(draft, index(), timestamp());
      } catch (IOException e) {
        throw failed(e);
      }
    }

    private UncheckedIOException failed(IOException cause) {
      delete();
      return new UncheckedIOException(cause);
    }

    @Override
    public void delete() {
      discard(draft.file());
    }
  }

  /**
   * A snapshot of this member. The library completes it some seconds after {@link #persist}, and
   * then compacts the log up to {@link #index}.
   */
  private final class Own extends Unfinished {
    private final CompletableFuture<Optional<Snapshot>> file = new CompletableFuture<>();
    private byte[] sessions;
    private Optional<Checkpoint> state = Optional.empty();
    private boolean keepsLog;

    Own(long index, WallClockTimestamp timestamp) {
      super("own", index, timestamp);
    }

    @Override
    void take(byte[] piece) {
      sessions = piece;
      state = server.takeState();
    }

    @Override
    public Snapshot persist() {
      newestOwn.set(index());
      var unused = begin(() -> descriptor.index() < newestOwn.get());
      return this;
    }

    CompletableFuture<Optional<Snapshot>> begin(BooleanSupplier obsolete) {
      writing.execute(
          () -> {
            synchronized (ownWrite) {
              try {
                file.complete(closed || obsolete.getAsBoolean() ? Optional.empty() : write());
              } finally {
                // Without memory, even the log of a failure may fail.
                state = Optional.empty();
                file.complete(Optional.empty());
              }
            }
          });
      return file;
    }

    private Optional<Snapshot> write() {
      try {
        draft.append(sessions);
        if (state.isPresent()) {
          if (ByteBuffer.wrap(sessions).getInt() != sessions.length - Integer.BYTES) {
            throw new IllegalStateException("the log has more than one service");
          }
          draft.append(state.get());
        }
        draft.finish();
        return Optional.of(keep(draft, descriptor.index(), timestamp()));
      } catch (IOException | RuntimeException | Error e) {
        discard(draft.file());
        LOG.error(
            "The snapshot of entry {} cannot be written, so the log is kept",
            descriptor.index(),
            e);
        return Optional.empty();
      }
    }

    /** If the file is not ready, it is completed and the log is compacted as soon as it is. */
    @Override
    public Snapshot complete() {
      var ready = file.getNow(Optional.empty());
      keepsLog = ready.isEmpty();
      if (keepsLog) {
        var unused = file.thenAcceptAsync(this::completeLate, server.stateThread());
      }
      ready.ifPresent(Snapshot::complete);
      return this;
    }

    private void completeLate(Optional<Snapshot> ready) {
      try {
        if (!closed && ready.isPresent()) {
          server.compact(ready.get().complete().index());
        }
      } catch (RuntimeException e) {
        LOG.error("The snapshot of entry {} cannot be completed", descriptor.index(), e);
      }
    }

    /** 0 after a completion without a file, so that the library compacts nothing. */
    @Override
    public long index() {
      return keepsLog ? 0 : descriptor.index();
    }
  }
}
