package io.heddle.northbound.raft.cluster;

import io.heddle.model.replay.OldRule;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.schema.FormatVersion;
import io.heddle.northbound.raft.log.DurableFiles;
import io.heddle.northbound.raft.log.LogCheck;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Properties;

/**
 * The data folder of one member: a lock that ends with the process, a file with the format version
 * and the member's name, and the files of Raft.
 */
public final class StoreFolder implements AutoCloseable {
  public static final String RAFT = "raft";
  private static final String LOCK = "lock";
  private static final String VERSION = "version";
  private static final String REFUSES_OVERLONG = "overlong=refused\n";

  private final Path folder;
  private final FileChannel channel;
  private final FileLock lock;
  private String member = "";
  private volatile int format = ReplayRules.FIRST_VERSION;
  private boolean acceptsOverlong;

  private StoreFolder(Path folder, FileChannel channel, FileLock lock) {
    this.folder = folder;
    this.channel = channel;
    this.lock = lock;
  }

  /**
   * @param formatVersion the format versions that this build supports
   * @throws StoreOpenException if the folder is locked, belongs to another member, has an
   *     unsupported format or cannot be used
   */
  public static StoreFolder open(Path folder, String member, FormatVersion formatVersion) {
    try {
      Files.createDirectories(folder);
      var opened = lock(folder);
      try {
        opened.member = member;
        opened.claim(formatVersion);
        Files.createDirectories(opened.raft());
        DurableFiles.flush(folder);
        return opened;
      } catch (IOException | RuntimeException e) {
        opened.close();
        throw e;
      }
    } catch (IOException e) {
      throw new StoreOpenException(
          Reason.INACCESSIBLE, "The data folder " + folder + " cannot be used: " + e, e);
    }
  }

  private static StoreFolder lock(Path folder) throws IOException {
    var channel =
        FileChannel.open(folder.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      var lock = channel.tryLock();
      if (lock == null) {
        throw locked(folder, "another process");
      }
      return new StoreFolder(folder, channel, lock);
    } catch (OverlappingFileLockException e) {
      channel.close();
      throw locked(folder, "this process already");
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  private static StoreOpenException locked(Path folder, String by) {
    return new StoreOpenException(
        Reason.LOCKED,
        "The data folder " + folder + " is in use by " + by + ". Stop it, or use another folder.");
  }

  private void claim(FormatVersion formatVersion) throws IOException {
    var file = folder.resolve(VERSION);
    if (Files.exists(file)) {
      check(file, formatVersion);
      acceptsOverlong = acceptsOverlong(folder);
      if (!acceptsOverlong && !hasRefusal(folder)) {
        write(format);
      }
      return;
    }
    if (Files.exists(raft())) {
      throw new StoreOpenException(
          Reason.OTHER_FORMAT,
          "The data folder "
              + folder
              + " contains data but no file \""
              + VERSION
              + "\" with its format.");
    }
    write(format);
    DurableFiles.flush(folder.toAbsolutePath().getParent());
  }

  private void write(int version) throws IOException {
    var text =
        "# The format version of this folder's data, and the member that it belongs to.\nformat="
            + version
            + "\nmember="
            + member
            + "\n"
            + (acceptsOverlong ? "" : REFUSES_OVERLONG);
    DurableFiles.replace(folder.resolve(VERSION), text.getBytes(StandardCharsets.UTF_8));
    format = version;
  }

  /** See {@link #acceptsOverlong(Path)}. */
  public boolean acceptsOverlong() {
    return acceptsOverlong;
  }

  /**
   * Whether release 0.4.0 has used the folder. Despite {@link OldRule#OVERLONG_REFUSED}, it accepts
   * transactions that 0.3.0 refuses, and the log does not name the release. So a member continues
   * like its former release. Logs have bounds since 0.4.0, and later releases mark the other
   * folders before they open their logs.
   */
  public static boolean acceptsOverlong(Path folder) {
    return LogCheck.hasBounds(folder.resolve(RAFT)) && !hasRefusal(folder);
  }

  private static boolean hasRefusal(Path folder) {
    try {
      return new String(Files.readAllBytes(folder.resolve(VERSION)), StandardCharsets.UTF_8)
          .contains(REFUSES_OVERLONG);
    } catch (IOException unreadable) {
      // Only a damaged store is read without this file.
      return false;
    }
  }

  /** The highest cluster version that this folder ever had (see {@link FormatVersion#of}). */
  public int format() {
    return format;
  }

  /**
   * Raises the format version, so that builds that do not support it refuse the folder. It is on
   * disk when this returns.
   */
  public synchronized void raise(int version) {
    if (version <= format) {
      return;
    }
    try {
      write(version);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void check(Path file, FormatVersion formatVersion) throws IOException {
    var found = new Properties();
    try (var reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
      found.load(reader);
    } catch (IllegalArgumentException e) {
      throw new StoreOpenException(Reason.DAMAGED, file + " cannot be read: " + e.getMessage(), e);
    }
    format = format(file, found.getProperty("format", "unknown"));
    var refusal = formatVersion.refuses(format);
    if (refusal.isPresent()) {
      throw new StoreOpenException(
          Reason.OTHER_FORMAT,
          "This Heddle cannot use the cluster's data in the folder %s: %s."
              .formatted(folder, refusal.get()));
    }
    var owner = found.getProperty("member", "unknown");
    if (!owner.equals(member)) {
      throw new StoreOpenException(
          Reason.OTHER_MEMBER,
          "The data folder %s belongs to member %s, not to %s.".formatted(folder, owner, member));
    }
  }

  private static int format(Path file, String found) {
    try {
      return Integer.parseInt(found);
    } catch (NumberFormatException e) {
      throw new StoreOpenException(
          Reason.OTHER_FORMAT,
          file + " contains the format \"" + found + "\", which is not a number.",
          e);
    }
  }

  public Path path() {
    return folder;
  }

  /** Whether there are any files of the log. */
  public boolean hasLog() throws IOException {
    try (var files = Files.list(raft())) {
      return files.findAny().isPresent();
    }
  }

  /** Deletes the log, its snapshots and the checkpoint. */
  public void clearLog() {
    try (var files = Files.list(raft())) {
      for (var file : files.toList()) {
        Files.delete(file);
      }
      DurableFiles.flush(raft());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Path raft() {
    return folder.resolve(RAFT);
  }

  @Override
  public void close() {
    if (!channel.isOpen()) {
      // If a store cannot be opened, this is called twice.
      return;
    }
    try {
      lock.release();
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
