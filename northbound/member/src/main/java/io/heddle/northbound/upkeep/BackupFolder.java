package io.heddle.northbound.upkeep;

import io.heddle.model.state.RevisionJump;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.northbound.access.PrivateFile;
import io.heddle.northbound.rowfile.UnusableFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** One series of backups of one member. Other series and members may use the same folder. */
final class BackupFolder {
  /** The time between attempts after a failure. */
  static final Duration RETRY = Duration.ofSeconds(15);

  /** Limit: the space that a backup must leave free, because the log may be on the same disk. */
  private static final long RESERVE_BYTES = 256L << 20;

  /** An unfinished file of this age was left by a crash. */
  private static final Duration ABANDONED = Duration.ofHours(1);

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Path folder;
  private final String member;
  private final String label;
  private final Pattern names;

  /**
   * @param label follows the revision in the names of this series; empty for scheduled backups
   */
  BackupFolder(Path folder, String member, String label) {
    this.folder = folder;
    this.member = member;
    this.label = label;
    this.names =
        Pattern.compile(
            Pattern.quote(member) + "-(\\d{8}T\\d{6}Z)-r\\d{1,18}" + label + "\\.backup");
  }

  /** Returns the backups by the times in their names, which copying does not change. */
  NavigableMap<Instant, Path> backups() throws IOException {
    var backups = new TreeMap<Instant, Path>();
    if (Files.isDirectory(folder)) {
      try (var files = Files.newDirectoryStream(folder)) {
        files.forEach(file -> time(file).ifPresent(time -> backups.put(time, file)));
      }
    }
    return backups;
  }

  /** Writes a backup, which appears only when it is complete and is durable on return. */
  Path write(Snapshot snapshot, Instant now) throws IOException {
    if (!Files.isDirectory(folder)) {
      Files.createDirectories(
          folder,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    deleteAbandoned(now);
    var earlier = backups();
    long needed =
        RESERVE_BYTES + (earlier.isEmpty() ? 0 : Files.size(earlier.lastEntry().getValue()));
    if (Files.getFileStore(folder).getUsableSpace() < needed) {
      throw new IOException("less than " + (needed >> 20) + " MiB are free");
    }
    var file =
        folder.resolve(
            member + "-" + TIME.format(now) + "-r" + snapshot.revision() + label + ".backup");
    PrivateFile.write(file, out -> SnapshotFile.write(snapshot, out));
    try (var entries = FileChannel.open(folder)) {
      entries.force(true);
    }
    return file;
  }

  /**
   * Deletes the oldest backups. The one just written stays, even if the clock has gone back. So do
   * those with a later revision or from before a recovery, because this store may lack their rows.
   */
  void prune(Path written, int keep) throws IOException {
    long present = revision(written);
    var others =
        backups().descendingMap().entrySet().stream()
            .filter(
                old ->
                    !RevisionJump.mayHaveFollowed(revision(old.getValue()), old.getKey(), present))
            .map(Map.Entry::getValue)
            .filter(file -> !file.equals(written) && revision(file) <= present);
    for (var file : others.skip(keep - 1L).toList()) {
      Files.deleteIfExists(file);
    }
  }

  /** Returns the revision in the name of one of the {@link #backups}. */
  static long revision(Path file) {
    return Long.parseLong(file.getFileName().toString().replaceFirst(".*Z-r(\\d+).*", "$1"));
  }

  /** Returns the cause of a failure, and the remedy. */
  String explain(IOException failure) {
    var cause =
        failure instanceof FileAlreadyExistsException
            ? failure.getMessage() + " is no folder"
            : UnusableFile.unwritable(folder, failure);
    return cause + "; free space, let Heddle write there, or change backup.folder";
  }

  private void deleteAbandoned(Instant now) throws IOException {
    try (var files = Files.newDirectoryStream(folder, PrivateFile.UNFINISHED)) {
      for (var file : files) {
        if (file.toFile().lastModified() < now.minus(ABANDONED).toEpochMilli()) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  private Optional<Instant> time(Path file) {
    var name = names.matcher(file.getFileName().toString());
    try {
      return name.matches()
          ? Optional.of(Instant.from(TIME.parse(name.group(1))))
          : Optional.empty();
    } catch (DateTimeException foreignFile) {
      return Optional.empty();
    }
  }
}
