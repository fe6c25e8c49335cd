package io.heddle.northbound.raft.state;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.atomix.protocols.raft.storage.log.entry.CloseSessionEntry;
import io.atomix.protocols.raft.storage.log.entry.CommandEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.protocols.raft.storage.log.entry.TimestampedEntry;
import io.heddle.model.store.StoreReader.Salvaged;
import io.heddle.northbound.raft.log.ReadableLog;
import io.heddle.northbound.raft.settings.StoreSettings;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Finds the newest state in the files of a damaged store: the newest readable checkpoint or
 * snapshot, and then the log up to its first gap. Entries after a gap are left out, because they
 * may rely on the missing one. It needs neither Raft's server nor its other files.
 */
public final class Salvage {
  private final Path folder;
  private final Function<Checkpoint, Replica> replicas;
  private final List<String> report = new ArrayList<>();
  private Replica replica;
  private long index;
  private String source;

  /**
   * The entry of the newest readable snapshot. Entries without an effect may follow its last
   * commit: Raft's own, and repeated commands.
   */
  private long covered;

  /** Those of that snapshot. A command may be repeated after its first entry was compacted. */
  private SavedSessions sessions = SavedSessions.NONE;

  /**
   * @param replicas makes a replica that writes no file
   */
  public Salvage(Path folder, Function<Checkpoint, Replica> replicas) {
    this.folder = folder;
    this.replicas = replicas;
    var checkpoint = Checkpoint.read(folder);
    this.replica = replicas.apply(checkpoint);
    this.index = checkpoint.index();
    this.source = index == 0 ? "the log" : "the checkpoint and the log";
  }

  /**
   * @param decoder reads the bytes of an entry
   */
  public Salvaged run(Function<byte[], RaftLogEntry> decoder) throws IOException {
    boolean compacted = false;
    try (var files = Files.newDirectoryStream(folder, StoreSettings.GROUP + "-*.snapshot")) {
      for (var file : files) {
        compacted = true;
        consider(file);
      }
    }
    var log = new ReadableLog(folder, !compacted, decoder);
    report.addAll(log.faults());
    apply(log.entries());
    var rows = replica.snapshot();
    var rest = Checkpoint.rows(folder).filter(found -> found.revision() > rows.revision());
    if (rest.isPresent()) {
      report.add("The rows are from the readable part of the checkpoint.");
    } else {
      describe(log);
    }
    var newest = rest.orElse(rows);
    report.add("Commits after revision " + newest.revision() + " may be missing.");
    return new Salvaged(newest, List.copyOf(report));
  }

  private void consider(Path snapshot) throws AccessDeniedException {
    try {
      var bytes = Files.readAllBytes(snapshot);
      var saved =
          SavedState.find(bytes).orElseThrow(() -> new IOException("it is damaged or incomplete"));
      if (saved.index() > index) {
        var restored = replicas.apply(Checkpoint.NOTHING);
        restored.restore(saved);
        if (restored.damage().isPresent()) {
          throw new IOException(restored.damage().get());
        }
        replica = restored;
        index = saved.index();
        source = "the snapshot and the log";
      }
      var number = snapshot.getFileName().toString().replaceAll("\\D", "");
      long entry = Objects.requireNonNullElse(Longs.tryParse(number), 0L);
      if (entry > covered) {
        covered = entry;
        sessions = SavedSessions.read(bytes, entry, saved.index()).orElse(sessions);
      }
    } catch (AccessDeniedException e) {
      throw e;
    } catch (IOException e) {
      report.add(snapshot + " cannot be used: " + e.getMessage() + ".");
    }
  }

  private void apply(NavigableMap<Long, RaftLogEntry> entries) {
    long start = Math.max(index, covered);
    long end = start;
    while (entries.containsKey(end + 1)) {
      end++;
    }
    for (var command : executed(entries.headMap(end, true)).tailMap(start, false).entrySet()) {
      try {
        replica.apply(command.getKey(), command.getValue());
      } catch (IllegalStateException e) {
        report.add("Entry " + command.getKey() + " cannot be applied: " + e.getMessage() + ".");
        end = command.getKey() - 1;
        break;
      }
    }
    index = end;
  }

  /**
   * The commands that took effect. A member repeats a command in its session until it is applied,
   * and in a new session only if it has had no effect.
   */
  private NavigableMap<Long, byte[]> executed(NavigableMap<Long, RaftLogEntry> entries) {
    var numbers = new HashMap<Long, Long>();
    var places = new HashMap<ByteString, Long>();
    entries.forEach(
        (place, entry) -> {
          if (entry instanceof CloseSessionEntry closed) {
            numbers.put(closed.session(), Long.MAX_VALUE);
          } else if (entry instanceof CommandEntry command
              && command.sequenceNumber()
                  > numbers.computeIfAbsent(command.session(), sessions::done)) {
            numbers.put(command.session(), command.sequenceNumber());
            places.put(ByteString.copyFrom(command.operation().value()), place);
          }
        });
    var commands = new TreeMap<Long, byte[]>();
    places.forEach((bytes, place) -> commands.put(place, bytes.toByteArray()));
    return commands;
  }

  private void describe(ReadableLog log) {
    var time =
        log.entries().get(index) instanceof TimestampedEntry entry
            ? ", which was written at " + Instant.ofEpochMilli(entry.timestamp())
            : "";
    report.add("The rows are from " + source + " up to entry " + index + time + ".");
    if (log.last() > index) {
      report.add("The entries %d to %d are left out.".formatted(index + 1, log.last()));
    }
  }
}
