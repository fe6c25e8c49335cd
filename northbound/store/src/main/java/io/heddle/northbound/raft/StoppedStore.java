package io.heddle.northbound.raft;

import com.google.common.base.Throwables;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.StoreReader;
import io.heddle.northbound.raft.cluster.ClusterIdentity;
import io.heddle.northbound.raft.cluster.Divergence;
import io.heddle.northbound.raft.cluster.MemberLinks;
import io.heddle.northbound.raft.cluster.StoreFolder;
import io.heddle.northbound.raft.log.LogCheck;
import io.heddle.northbound.raft.server.OpenLog;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.Checkpoint;
import io.heddle.northbound.raft.state.Checkpoints;
import io.heddle.northbound.raft.state.ExecutionRules;
import io.heddle.northbound.raft.state.Replica;
import io.heddle.northbound.raft.state.Salvage;
import io.heddle.northbound.raft.transport.Transport;
import io.heddle.runtime.Scheduler;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the rows of a store that does not run. It opens a temporary copy as a start would, so it
 * changes no file. It applies the whole log, because a follower cannot know which of its last
 * entries the leader has acknowledged.
 */
public final class StoppedStore implements StoreReader {
  public StoppedStore() {}

  @Override
  public Snapshot rows(Path folder) throws IOException {
    return read(folder);
  }

  @Override
  public boolean hasDiverged(Path folder) {
    return Files.exists(folder.resolve(StoreFolder.RAFT).resolve(Divergence.FILE));
  }

  @Override
  public Salvaged salvage(Path folder) throws IOException {
    return locked(folder, () -> wholeOrSalvaged(folder));
  }

  /**
   * @throws IOException if the store runs, is damaged or is incomplete; the message names the cause
   */
  public static Snapshot read(Path folder) throws IOException {
    return locked(folder, () -> new Salvaged(whole(folder), List.of())).rows();
  }

  private interface Reading {
    Salvaged run() throws IOException;
  }

  private static Salvaged locked(Path folder, Reading reading) throws IOException {
    // A copy of a folder may lack this file.
    var lockFile = folder.resolve("lock");
    try (var lock = Files.exists(lockFile) ? FileChannel.open(lockFile) : null) {
      if (lock != null && lock.tryLock(0, Long.MAX_VALUE, true) == null) {
        throw new OverlappingFileLockException();
      }
      var found = reading.run();
      var refusal = FormatVersion.OWN.refuses(FormatVersion.of(found.rows()));
      if (refusal.isPresent()) {
        throw new IOException("the store in " + folder + " cannot be used: " + refusal.get());
      }
      return found;
    } catch (OverlappingFileLockException e) {
      throw new IOException("the store in " + folder + " is in use; stop Heddle first", e);
    }
  }

  private static Salvaged wholeOrSalvaged(Path folder) throws IOException {
    try {
      return new Salvaged(whole(folder), List.of());
    } catch (IOException e) {
      var raft = folder.resolve(StoreFolder.RAFT);
      var rules = rules(folder);
      var found =
          new Salvage(raft, start -> replica(raft, start, rules))
              .run(RaftNamespaces.RAFT_STORAGE::deserialize);
      if (Configuration.size(found.rows()) == 0) {
        throw new LostException(e.getMessage() + ", and no networks can be salvaged", e);
      }
      var report = new ArrayList<>(List.of("Warning: " + e.getMessage() + "."));
      report.addAll(found.report());
      return new Salvaged(found.rows(), List.copyOf(report));
    }
  }

  private static Snapshot whole(Path folder) throws IOException {
    var raft = folder.resolve(StoreFolder.RAFT);
    var copy = Files.createTempDirectory("heddle-store");
    try {
      if (ClusterIdentity.read(folder).filter(identity -> !identity.founded()).isPresent()) {
        throw new LostException("the store in " + folder + " has not finished joining its cluster");
      }
      copy(raft, copy);
      return replay(copy, rules(folder));
    } catch (RuntimeException e) {
      var cause = Throwables.getRootCause(e);
      var why = String.valueOf(cause.getMessage()).replace(copy.toString(), raft.toString());
      throw cause instanceof IOException
          ? new IOException("the store in " + folder + " cannot be read: " + why, e)
          : new LostException("the store in " + folder + " is damaged: " + why, e);
    } finally {
      MoreFiles.deleteRecursively(copy, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  private static void copy(Path raft, Path copy) throws IOException {
    var files = MoreFiles.listFiles(raft);
    if (files.stream().noneMatch(file -> file.toString().matches(".*\\.(log|snapshot)"))) {
      throw new IllegalStateException("its log has no files");
    }
    for (var file : files) {
      // A stream, so that the copy of a read-only file can be written.
      try (var content = Files.newInputStream(file)) {
        Files.copy(content, copy.resolve(file.getFileName()));
      } catch (IOException e) {
        throw new IOException("cannot copy " + file + " to " + copy + ": " + e.getMessage(), e);
      }
    }
  }

  private static ExecutionRules rules(Path folder) {
    return new ExecutionRules(FormatVersion.VERSION, StoreFolder.acceptsOverlong(folder));
  }

  private static Replica replica(Path raft, Checkpoint start, ExecutionRules rules) {
    var unwritten =
        new Checkpoints(raft, start, RaftLimits.CHECKPOINT_LOG_BYTES, Scheduler.system());
    unwritten.close();
    return new Replica(
        start, rules, unwritten, (batch, rows) -> Optional.empty(), (batch, outcomes) -> {});
  }

  private static Snapshot replay(Path raft, ExecutionRules rules) {
    var start = Checkpoint.read(raft);
    var replica = replica(raft, start, rules);
    if (LogCheck.check(raft, start.index(), false)) {
      replica.expectSnapshot();
    }
    var settings = StoreSettings.alone(raft);
    try (var links = new MemberLinks(settings, Transport.of(settings), Scheduler.system())) {
      var log = new OpenLog(settings, raft, replica, () -> true, links);
      try {
        log.replay(Long.MAX_VALUE, settings.members()).join();
      } finally {
        log.close();
      }
    }
    if (replica.damage().isPresent()) {
      throw new IllegalStateException(replica.damage().get());
    }
    return replica.snapshot();
  }
}
