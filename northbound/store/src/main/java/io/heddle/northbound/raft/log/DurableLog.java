package io.heddle.northbound.raft.log;

import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.Indexed;
import io.atomix.storage.journal.JournalReader;
import io.atomix.storage.journal.SegmentedJournal;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;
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
  private final SegmentedJournal<RaftLogEntry> files;
  private final LogTail tail;
  private final LogReader lookups;
  private final DurableLogWriter writer;

  /** The library never closes its readers. */
  private final Set<LogReader> readers = Collections.newSetFromMap(new WeakHashMap<>());

  /**
   * @param tailBytes size of the newest entries that are kept in memory
   */
  public DurableLog(RaftLog log, Path folder, DurableLogWriter.Author author, int tailBytes) {
    super(journal(log), false);
    this.log = log;
    this.tail = new LogTail(tailBytes);
    this.files = journal(log);
    this.lookups = openReader(1);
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

  /** The index of the first entry, or of the next one if the log is empty. */
  public long firstIndex() {
    return files.segments().iterator().next().index();
  }

  public long lastIndex() {
    return log.writer().getLastIndex();
  }

  /** The entry at an index, if the log holds it. */
  public Optional<Indexed<RaftLogEntry>> entry(long index) {
    return index < firstIndex() || index > lastIndex()
        ? Optional.empty()
        : Optional.of(lookups.read(index));
  }

  /** The file that gets the next entry. */
  Path newestFile() {
    return files.segments().stream()
        .reduce((older, newer) -> newer)
        .orElseThrow()
        .file()
        .file()
        .toPath();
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

  /** Closes the files of all readers, before the library drops some of them unclosed. */
  public void releaseBuffers() {
    each(LogReader::close);
  }

  /** Runs a removal of entries. The library's readers would keep them in their buffers. */
  void remove(Runnable removal) {
    releaseBuffers();
    removal.run();
    tail.truncate(lastIndex());
    tail.compact(firstIndex());
    each(LogReader::entriesRemoved);
  }

  @Override
  public void compact(long index) {
    if (isCompactable(index)) {
      writer.compact(getCompactableIndex(index));
    }
  }

  private void each(Consumer<LogReader> action) {
    Set.copyOf(readers).forEach(action);
  }
}
