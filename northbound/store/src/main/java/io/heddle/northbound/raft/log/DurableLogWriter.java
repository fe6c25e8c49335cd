package io.heddle.northbound.raft.log;

import com.google.common.base.Throwables;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.impl.DefaultRaftMember;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogWriter;
import io.atomix.protocols.raft.storage.log.entry.ConfigurationEntry;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.StorageException;
import io.atomix.storage.journal.Indexed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Optional;

/**
 * Writes the log so that an entry is on disk before the leader counts it and before a follower
 * acknowledges it: before {@code append} returns, or soon after if the author flushes later. The
 * library's own flush-on-commit setting has no effect, and would come too late on a follower.
 *
 * <p>The library removes entries in several steps, and flushes none. So {@link LogBounds} announce
 * each removal first.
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

    /** Called once, when a write has failed. */
    void failed();

    default void appended(Indexed<? extends RaftLogEntry> entry) {}

    /** Called when the entries after the index are gone. */
    default void truncated(long index) {}
  }

  /** A change of this member's files. */
  public interface Write {
    void run() throws IOException;
  }

  private final RaftLogWriter writer;
  private final RaftLog files;
  private final Path folder;
  private final DurableLog log;
  private final Author author;
  private final WrittenEntries written;
  private final FileChannel boundsFile;
  private LogBounds bounds;
  private long segment = -1;
  private boolean unflushed;
  private volatile Optional<String> failure = Optional.empty();

  DurableLogWriter(RaftLog files, Path folder, DurableLog log, Author author) {
    // The parent would write to the journal directly; all of its methods are replaced.
    super(null, files);
    this.writer = files.writer();
    this.files = files;
    this.folder = folder;
    this.log = log;
    this.author = author;
    this.written = new WrittenEntries(folder);
    try {
      this.bounds =
          LogBounds.read(folder)
              .orElse(new LogBounds(log.firstIndex(), 0, log.lastIndex(), 0, false));
      // The library begins a log without files at entry 1.
      if (log.firstIndex() < bounds.first()) {
        log.remove(() -> writer.reset(bounds.first()));
      }
      DurableFiles.flush(folder);
      this.boundsFile =
          FileChannel.open(
              folder.resolve(LogBounds.FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether a write failed, after which only reopening the log helps. */
  public boolean hasFailed() {
    return failure.isPresent();
  }

  /** The cause of the failed write, if there was one. */
  public Optional<String> failure() {
    return failure;
  }

  /** Runs a write to the log, or to a file that Raft needs as much. Its failure ends all writes. */
  public void durably(Write write) {
    if (hasFailed()) {
      throw new StorageException("an earlier write to the log failed");
    }
    try {
      write.run();
    } catch (StorageException.TooLarge e) {
      // Thrown before anything is written.
      throw e;
    } catch (IOException | RuntimeException e) {
      throw fail(e);
    }
  }

  /**
   * Ends all writes. The result is never {@code OutOfDiskSpace}, for which the library would block
   * its thread until it has compacted the log.
   */
  public StorageException fail(Exception failed) {
    if (!hasFailed()) {
      var cause = Throwables.getRootCause(failed);
      failure = Optional.of(Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
      author.failed();
    }
    return new StorageException(failure.orElseThrow(), failed);
  }

  @Override
  public <T extends RaftLogEntry> Indexed<T> append(T entry) {
    // With a single unflushed entry, LogCheck can distinguish a torn write from damage.
    flushWritten();
    durably(() -> log.tail().append(writer.append(unchanging(entry))));
    unflushed = true;
    var appended = writer.getLastEntry();
    if (!author.flushesLater()) {
      flushWritten();
    }
    author.appended(appended);
    return appended.cast();
  }

  /** The library puts objects into an entry that it changes at the next promotion. */
  private static RaftLogEntry unchanging(RaftLogEntry entry) {
    if (!(entry instanceof ConfigurationEntry change)) {
      return entry;
    }
    var members = new ArrayList<RaftMember>();
    for (var member : change.members()) {
      members.add(
          new DefaultRaftMember(member.memberId(), member.getType(), member.getLastUpdated()));
    }
    return new ConfigurationEntry(change.term(), change.timestamp(), members);
  }

  @Override
  public void append(Indexed<RaftLogEntry> entry) {
    throw new UnsupportedOperationException("Raft's roles append only at the end");
  }

  /** Flushes the last entry to disk and checks it before it returns. */
  public void flushWritten() {
    if (unflushed) {
      durably(
          () -> {
            long last = getLastIndex();
            writer.flush();
            // A new file's name is on disk only after its folder is flushed too.
            if (segment != files.getCompactableIndex(last)) {
              DurableFiles.flush(folder);
              segment = files.getCompactableIndex(last);
            }
            written.check(last);
            note(bounds.withLast(last));
            unflushed = false;
          });
    }
  }

  private void note(LogBounds next) throws IOException {
    DurableFiles.write(boundsFile, ByteBuffer.wrap(next.encode()), 0);
    bounds = next;
  }

  private void announce(LogBounds next) throws IOException {
    note(next);
    boundsFile.force(true);
  }

  @Override
  public long getLastIndex() {
    return writer.getLastIndex();
  }

  /**
   * The entry that elections compare; {@code null}, as the callers expect, if there never was one.
   * The library looks only into the newest file, and accepts any candidate if that file is empty.
   */
  @Override
  public Indexed<RaftLogEntry> getLastEntry() {
    var last = writer.getLastEntry();
    if (last != null || getLastIndex() == 0) {
      return last;
    }
    return getLastIndex() < log.firstIndex() ? entryBeforeLog() : entryBeforeNewestFile();
  }

  private Indexed<RaftLogEntry> entryBeforeNewestFile() {
    return log.entry(getLastIndex()).orElseThrow();
  }

  /**
   * The library's snapshots have no term. A log that was emptied for one keeps the term of its
   * former last entry, so it still protects all that this member has acknowledged.
   */
  private Indexed<RaftLogEntry> entryBeforeLog() {
    return new Indexed<>(getLastIndex(), new InitializeEntry(bounds.termBefore(), 0), 0);
  }

  @Override
  public long getNextIndex() {
    return writer.getNextIndex();
  }

  /** The last entry that is known to be committed, also from before a restart. */
  public long committed() {
    return bounds.committed();
  }

  @Override
  public void commit(long index) {
    writer.commit(index);
    if (index > committed()) {
      durably(() -> note(bounds.withCommitted(index)));
    }
  }

  /** Empties the log, which continues at the index. A snapshot must hold the earlier entries. */
  @Override
  public void reset(long index) {
    truncate(index - 1);
    if (index > log.firstIndex()) {
      long term = Optional.ofNullable(getLastEntry()).map(last -> last.entry().term()).orElse(0L);
      cut(new LogBounds(index, term, index - 1, committed(), true), () -> writer.reset(index));
      author.truncated(0);
    }
  }

  @Override
  public void truncate(long index) {
    if (index < committed()) {
      throw new IllegalStateException("cannot remove the committed entry " + (index + 1));
    }
    flushWritten();
    // The newest file may be empty, and begin after the index.
    if (index < getLastIndex() || (index == getLastIndex() && writer.getLastEntry() == null)) {
      cut(bounds.withLast(index).withCutting(true), () -> writer.truncate(index));
      author.truncated(index);
    }
  }

  private void cut(LogBounds remaining, Runnable removal) {
    durably(
        () -> {
          announce(remaining);
          written.forget();
          log.remove(removal);
          // The library clears only the next 8 MiB.
          LogSegment.read(log.newestFile()).orElseThrow().clearAfter(remaining.last());
          DurableFiles.flush(folder);
          segment = -1;
          announce(remaining.withCutting(false));
        });
  }

  /**
   * Removes the files before the one that begins with the entry. It also works after a failed
   * write, because the log itself may have filled the disk.
   */
  void compact(long first) {
    if (!boundsFile.isOpen() || bounds.cutting()) {
      return;
    }
    try {
      announce(bounds.withFirst(first));
      log.remove(() -> files.compact(first));
    } catch (IOException | RuntimeException e) {
      throw fail(e);
    }
  }

  @Override
  public void flush() {
    flushWritten();
  }

  /** The library closes the files of the log itself. */
  @Override
  public void close() {
    try (written;
        boundsFile) {
      failure = failure.or(() -> Optional.of("the log is closed"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String toString() {
    return "durable " + writer;
  }
}
