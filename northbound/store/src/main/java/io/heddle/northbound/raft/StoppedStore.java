package io.heddle.northbound.raft;

import static com.google.common.base.Preconditions.checkState;

import io.atomix.primitive.service.PrimitiveService;
import io.atomix.primitive.service.impl.DefaultBackupInput;
import io.atomix.primitive.service.impl.DefaultCommit;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.storage.log.entry.CloseSessionEntry;
import io.atomix.protocols.raft.storage.log.entry.CommandEntry;
import io.atomix.storage.buffer.HeapBuffer;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.StoreReader;
import io.heddle.northbound.raft.cluster.ClusterIdentity;
import io.heddle.northbound.raft.cluster.StoreFolder;
import io.heddle.northbound.raft.log.LogSegment;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.Checkpoint;
import io.heddle.northbound.raft.state.Checkpoints;
import io.heddle.northbound.raft.state.Replica;
import io.heddle.northbound.raft.state.RowsPrimitive;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Reads the rows of a store that does not run, without changing a file. It applies the whole log,
 * because a follower cannot know which of its last entries the leader has acknowledged.
 */
public final class StoppedStore implements StoreReader {
  /** Of log files and of snapshot files. */
  private static final int HEADER_BYTES = 64;

  /** Position of the byte that marks a snapshot file as complete. */
  private static final int COMPLETE = 20;

  /** An entry's length and checksum. */
  private static final int ENTRY_HEAD = 8;

  public StoppedStore() {}

  @Override
  public Snapshot rows(Path folder) throws IOException {
    return read(folder);
  }

  /**
   * @throws IOException if the store runs, is damaged or is incomplete; the message names the cause
   */
  public static Snapshot read(Path folder) throws IOException {
    try (var lock = FileChannel.open(folder.resolve("lock"))) {
      if (lock.tryLock(0, Long.MAX_VALUE, true) == null) {
        throw new OverlappingFileLockException();
      }
      if (ClusterIdentity.read(folder).filter(identity -> !identity.founded()).isPresent()) {
        throw new IOException("the store in " + folder + " has not finished joining its cluster");
      }
      var rows = new Replay(folder.resolve(StoreFolder.RAFT)).rows();
      var refusal = FormatVersion.OWN.refuses(FormatVersion.of(rows));
      if (refusal.isPresent()) {
        throw new IOException("the store in " + folder + " cannot be used: " + refusal.get());
      }
      return rows;
    } catch (OverlappingFileLockException e) {
      throw new IOException("the store in " + folder + " is in use; stop Heddle first", e);
    } catch (RuntimeException e) {
      throw new IOException("the store in " + folder + " is damaged: " + e.getMessage(), e);
    }
  }

  /** Damage is an {@link IllegalStateException}. */
  private static final class Replay {
    private final Path raft;
    private final Replica replica;
    private final PrimitiveService service;

    /**
     * The last command of each session. Atomix skips repeated ones, and those of closed sessions.
     */
    private final Map<Long, Long> sequences = new HashMap<>();

    /** The last entry that the replica contains. */
    private long applied;

    Replay(Path raft) {
      this.raft = raft;
      var start = Checkpoint.read(raft);
      var unwritten = new Checkpoints(raft, start);
      unwritten.close();
      this.replica =
          new Replica(start, unwritten, (batch, rows) -> Optional.empty(), (batch, outcomes) -> {});
      this.service = new RowsPrimitive(replica, () -> false).newService(null);
      this.applied = start.index();
    }

    Snapshot rows() throws IOException {
      long checkpoint = applied;
      long last = 0;
      for (var file : numbered("snapshot").descendingMap().entrySet()) {
        var bytes = Files.readAllBytes(file.getValue());
        if (bytes.length > COMPLETE && bytes[COMPLETE] == 1) {
          last = file.getKey();
          if (last > applied) {
            restore(bytes);
            applied = last;
          }
          break;
        }
      }
      var files = numbered("log");
      checkState(!files.isEmpty(), "its log has no files");
      for (var file : files.values()) {
        last = Math.max(last, apply(file));
      }
      checkState(
          last >= checkpoint,
          "its log ends with entry %s, but entry %s was applied",
          last,
          checkpoint);
      return replica.snapshot();
    }

    /** Skips the description of the service and its sessions, which precede the rows. */
    private void restore(byte[] file) {
      var in = HeapBuffer.wrap(file).skip(HEADER_BYTES + 2 * Integer.BYTES + Long.BYTES);
      in.readString();
      in.readString();
      in.skip(in.readInt() + Long.BYTES);
      in.readString();
      in.readString();
      for (int left = in.skip(2 * Long.BYTES).readInt(); left > 0; left--) {
        long session = in.readLong();
        in.readString();
        in.readString();
        sequences.put(session, in.skip(4 * Long.BYTES).readLong());
        in.skip(2 * Long.BYTES);
      }
      service.restore(new DefaultBackupInput(in, service.serializer()));
      checkState(replica.damage().isEmpty(), "%s", replica.damage().orElse(""));
    }

    /** Returns the last entry of the file. */
    private long apply(Path file) throws IOException {
      var bytes = ByteBuffer.wrap(Files.readAllBytes(file));
      var segment = LogSegment.read(file);
      if (segment.isEmpty()) {
        checkState(isBlank(bytes, 0), "the header of %s cannot be read", file);
        return 0;
      }
      checkState(
          segment.get().index() <= applied + 1, "entry %s is missing before %s", applied + 1, file);
      checkState(bytes.limit() >= segment.get().capacity(), "%s is shorter than it was", file);
      long end = segment.get().end().nextIndex();
      bytes.position(HEADER_BYTES);
      for (long index = segment.get().index(); index < end; index++) {
        var entry = new byte[bytes.getInt()];
        bytes.position(bytes.position() + Integer.BYTES).get(entry);
        apply(index, RaftNamespaces.RAFT_STORAGE.deserialize(ByteBuffer.wrap(entry)));
        applied = Math.max(applied, index);
      }
      // Only one unfinished write may follow.
      int torn = bytes.remaining() < ENTRY_HEAD ? 0 : bytes.getInt(bytes.position());
      checkState(
          torn >= 0
              && torn <= RaftLimits.ENTRY_BYTES
              && isBlank(bytes, bytes.position() + ENTRY_HEAD + torn),
          "entry %s in %s cannot be read",
          end,
          file);
      return end - 1;
    }

    private void apply(long index, Object entry) {
      if (entry instanceof CloseSessionEntry closing) {
        sequences.put(closing.session(), Long.MAX_VALUE);
      } else if (entry instanceof CommandEntry command
          && command.sequenceNumber() > sequences.getOrDefault(command.session(), 0L)) {
        sequences.put(command.session(), command.sequenceNumber());
        var operation = command.operation();
        service.apply(
            new DefaultCommit<>(
                index, operation.id(), operation.value(), null, command.timestamp()));
      }
    }

    private static boolean isBlank(ByteBuffer bytes, int from) {
      return IntStream.range(from, bytes.limit()).allMatch(at -> bytes.get(at) == 0);
    }

    private NavigableMap<Long, Path> numbered(String ending) throws IOException {
      var found = new TreeMap<Long, Path>();
      try (var files = Files.newDirectoryStream(raft, StoreSettings.GROUP + "-*." + ending)) {
        files.forEach(
            file ->
                found.put(
                    Long.parseLong(file.getFileName().toString().replaceAll("\\D", "")), file));
      }
      return found;
    }
  }
}
