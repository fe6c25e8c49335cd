package io.heddle.northbound.raft.log;

import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.Indexed;
import io.atomix.storage.journal.JournalReader;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * Reads the log, from memory where possible. The file is open only while the next entry is not in
 * memory: at the start, and for a member that is far behind.
 */
final class LogReader extends RaftLogReader {
  private final DurableLog log;
  private Optional<RaftLogReader> file = Optional.empty();

  /** The entry that was read last. */
  private Optional<Indexed<RaftLogEntry>> known = Optional.empty();

  private long next;

  LogReader(DurableLog log, long index) {
    // The parent would read the file; all of its methods are replaced.
    super(null, log, JournalReader.Mode.ALL);
    this.log = log;
    reset(index);
  }

  @Override
  public long getFirstIndex() {
    return log.firstIndex();
  }

  @Override
  public long getCurrentIndex() {
    return next > getFirstIndex() ? next - 1 : 0;
  }

  /** {@code null}, as the callers expect, at the beginning of the log. */
  @Override
  public Indexed<RaftLogEntry> getCurrentEntry() {
    return next > getFirstIndex() ? read(next - 1) : null;
  }

  @Override
  public long getNextIndex() {
    return next;
  }

  @Override
  public boolean hasNext() {
    return next <= log.lastIndex();
  }

  @Override
  public Indexed<RaftLogEntry> next() {
    if (!hasNext()) {
      throw new NoSuchElementException("the log ends before " + next);
    }
    return read(next++);
  }

  /** Reads an entry that the log holds. */
  Indexed<RaftLogEntry> read(long index) {
    if (known.isPresent() && known.get().index() == index) {
      return known.get();
    }
    known = log.tail().entry(index);
    if (known.isPresent() || file.filter(open -> open.getNextIndex() != index).isPresent()) {
      close();
    }
    if (known.isEmpty()) {
      file = file.or(() -> Optional.of(log.openFile(index)));
      known = file.map(RaftLogReader::next);
    }
    return known.orElseThrow();
  }

  @Override
  public void reset() {
    reset(1);
  }

  @Override
  public void reset(long index) {
    next = Math.max(getFirstIndex(), Math.min(index, log.lastIndex() + 1));
  }

  /** Moves into the remaining entries, after some were removed at either end of the log. */
  void entriesRemoved() {
    known = Optional.empty();
    reset(next);
  }

  /** Closes the file. A later read opens it again. */
  @Override
  public void close() {
    file.ifPresent(RaftLogReader::close);
    file = Optional.empty();
  }

  @Override
  public String toString() {
    return "reader at " + next;
  }
}
