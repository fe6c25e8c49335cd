package io.heddle.northbound.raft.log;

import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.JournalReader;
import io.atomix.storage.journal.SegmentedJournal;
import io.heddle.northbound.raft.settings.RaftLimits;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Consumer;

/**
 * The Raft log. Entries are on disk before they count as written ({@link DurableLogWriter}), and
 * the newest are read from memory. The library's readers read 8 MiB from the file, twice the
 * largest entry, to return one entry, which takes some milliseconds. Each committed entry is read
 * once to apply it and once for each other member.
 */
public final class DurableLog extends RaftLog {
  private final RaftLog log;
  private final LogTail tail;
  private final DurableLogWriter writer;

  /** The library never closes its readers. */
  private final Set<LogReader> readers = Collections.newSetFromMap(new WeakHashMap<>());

  public DurableLog(RaftLog log, Path folder, DurableLogWriter.Author author) {
    this(log, folder, author, RaftLimits.TAIL_BYTES);
  }

  /**
   * @param tailBytes size of the newest entries that are kept in memory
   */
  DurableLog(RaftLog log, Path folder, DurableLogWriter.Author author, int tailBytes) {
    super(journal(log), false);
    this.log = log;
    this.tail = new LogTail(tailBytes);
    this.writer = new DurableLogWriter(log, folder, this, author);
  }

  /** The library creates the journal itself and keeps it private. */
  @SuppressWarnings("unchecked")
  private static SegmentedJournal<RaftLogEntry> journal(RaftLog log) {
    try {
      var field = RaftLog.class.getDeclaredField("journal");
      field.setAccessible(true);
      return (SegmentedJournal<RaftLogEntry>) field.get(log);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Heddle does not support this release of Atomix", e);
    }
  }

  @Override
  public DurableLogWriter writer() {
    return writer;
  }

  LogTail tail() {
    return tail;
  }

  @Override
  public LogReader openReader(long index) {
    return openReader(index, JournalReader.Mode.ALL);
  }

  @Override
  public LogReader openReader(long index, JournalReader.Mode mode) {
    var reader = new LogReader(this, index);
    readers.add(reader);
    return reader;
  }

  /** Opens a reader that always reads from the file. */
  RaftLogReader openFile(long index) {
    return log.openReader(index);
  }

  /** The entries after the index were removed. */
  void truncated(long index) {
    tail.truncate(index);
    each(reader -> reader.truncated(index));
  }

  /** The log was emptied and continues with the entry at the index. */
  void reset(long index) {
    tail.clear();
    each(reader -> reader.movedTo(index));
  }

  @Override
  public void compact(long index) {
    super.compact(index);
    long first = getCompactableIndex(index);
    tail.compact(first);
    each(reader -> reader.compacted(first));
  }

  private void each(Consumer<LogReader> action) {
    Set.copyOf(readers).forEach(action);
  }
}
