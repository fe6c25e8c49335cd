package io.heddle.northbound.raft.log;

import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogWriter;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.StorageException;
import io.atomix.storage.journal.Indexed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Supplier;

/**
 * Writes the log so that an entry is on disk before the leader counts it and before a follower
 * acknowledges it: before {@code append} returns, or soon after if the author flushes later. The
 * library's own flush-on-commit setting has no effect, and would come too late on a follower.
 *
 * <p>After a failed write or flush the content of the file is unknown, so the writer accepts
 * nothing more: an entry written after a broken one would be lost at the next start.
 */
public final class DurableLogWriter extends RaftLogWriter {
  /** The Raft member that writes to the log. */
  public interface Author {
    /**
     * Whether the author calls {@link #flushWritten} after this append itself, and counts no entry
     * before that.
     */
    boolean flushesLater();

    /**
     * Whether the author waits for free disk space. If not, a full disk is a failure like any
     * other.
     */
    boolean waitsForRoom();

    /** Called once, when a write has failed. */
    void failed();
  }

  private final RaftLogWriter writer;
  private final RaftLog log;
  private final Path folder;
  private final DurableLog readers;
  private final Author author;
  private final WrittenEntries written;
  private long segment = -1;

  /** The first entry that may not be on disk yet; 0 if all are. */
  private long unflushed;

  private volatile boolean failed;

  /**
   * @param readers is notified when the log is truncated or reset
   */
  DurableLogWriter(RaftLog log, Path folder, DurableLog readers, Author author) {
    // The parent would write to the journal directly; all of its methods are replaced.
    super(null, log);
    this.writer = log.writer();
    this.log = log;
    this.folder = folder;
    this.readers = readers;
    this.author = author;
    this.written = new WrittenEntries(folder);
  }

  /** Whether a write failed, after which only reopening the store helps. */
  public boolean hasFailed() {
    return failed;
  }

  @Override
  public <T extends RaftLogEntry> Indexed<T> append(T entry) {
    assertUsable();
    return durably(() -> writer.append(entry));
  }

  @Override
  public void append(Indexed<RaftLogEntry> entry) {
    assertUsable();
    durably(
        () -> {
          writer.append(entry);
          return entry;
        });
  }

  private void assertUsable() {
    if (failed) {
      throw new StorageException("an earlier write to the log failed");
    }
  }

  private <T extends RaftLogEntry> Indexed<T> durably(Supplier<Indexed<T>> append) {
    try {
      var entry = append.get();
      if (unflushed == 0) {
        unflushed = entry.index();
      }
      if (!author.flushesLater()) {
        flushWritten();
      }
      readers.tail().append(entry);
      return entry;
    } catch (StorageException.TooLarge e) {
      // Thrown before anything is written.
      throw e;
    } catch (StorageException.OutOfDiskSpace e) {
      // Also thrown before anything is written.
      if (!author.waitsForRoom()) {
        fail();
      }
      throw e;
    } catch (RuntimeException e) {
      fail();
      throw e;
    }
  }

  private void fail() {
    if (!failed) {
      failed = true;
      author.failed();
    }
  }

  /** Flushes all written entries to disk and checks them before it returns. */
  public void flushWritten() {
    if (unflushed == 0) {
      return;
    }
    assertUsable();
    try {
      writer.flush();
      flushFolder(writer.getLastIndex());
      written.check(unflushed, writer.getLastIndex());
      unflushed = 0;
    } catch (RuntimeException e) {
      fail();
      throw e;
    }
  }

  /** A new file's name is on disk only after its folder is flushed too. */
  private void flushFolder(long index) {
    long now = log.getCompactableIndex(index);
    if (now != segment) {
      try (var channel = FileChannel.open(folder, StandardOpenOption.READ)) {
        channel.force(true);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      segment = now;
    }
  }

  @Override
  public long getLastIndex() {
    return writer.getLastIndex();
  }

  @Override
  public Indexed<RaftLogEntry> getLastEntry() {
    return writer.getLastEntry();
  }

  @Override
  public long getNextIndex() {
    return writer.getNextIndex();
  }

  @Override
  public void commit(long index) {
    writer.commit(index);
  }

  @Override
  public void reset(long index) {
    written.forget();
    unflushed = 0;
    writer.reset(index);
    readers.reset(index);
  }

  @Override
  public void truncate(long index) {
    written.forget();
    unflushed = Math.min(unflushed, index + 1);
    writer.truncate(index);
    readers.truncated(index);
  }

  @Override
  public void flush() {
    writer.flush();
  }

  @Override
  public void close() {
    written.close();
    writer.close();
  }

  @Override
  public String toString() {
    return "durable " + writer;
  }
}
