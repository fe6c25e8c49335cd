package io.heddle.launcher;

import io.heddle.northbound.authority.ClusterFolder;
import io.heddle.northbound.recovery.StoreSeed;
import io.heddle.northbound.upkeep.BackupSchedule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The folder with all files that Heddle writes: {@code version} (the format of the other files),
 * {@code lock}, {@code store}, {@code log}, {@code console} (keys) and {@code run} (the container's
 * files, recreated at each start).
 */
final class DataFolder implements AutoCloseable {
  /** The format version. It must be raised if older versions of Heddle cannot read the files. */
  static final String VERSION = "heddle-data 1";

  /** The container's list of bundles. */
  private static final String BUNDLES = "startup.properties";

  private static final String KUBERNETES_BUNDLE = "io/heddle/northbound-kubernetes/";

  /**
   * Files that name the container's bundles, packages and commands. Those in the configuration of
   * another version would not fit this one.
   */
  private static final List<String> CONTAINER_FILES =
      List.of(BUNDLES, "config.properties", "org.apache.karaf.command.acl.heddle.cfg");

  /**
   * Entries that an empty folder may contain. The root of a file system has the first, and the
   * packages make the second before a start.
   */
  private static final Set<String> IGNORED = Set.of("lost+found", BackupSchedule.DEFAULT_FOLDER);

  private final Path path;

  /** Held until the process ends. The operating system releases the lock even after a crash. */
  private final FileChannel lock;

  private DataFolder(Path path, FileChannel lock) {
    this.path = path;
    this.lock = lock;
  }

  /** Creates the folder if it is missing, and locks it for this process. */
  static DataFolder take(Path path) throws StartFailure {
    try {
      create(path);
      checkVersion(path);
      var folder = new DataFolder(path, lock(path));
      Files.writeString(path.resolve("version"), VERSION + "\n");
      return folder;
    } catch (IOException e) {
      throw new StartFailure("the data folder " + path + " cannot be used: " + reason(e));
    }
  }

  Path path() {
    return path;
  }

  Path run() {
    return path.resolve("run");
  }

  Path log() {
    return path.resolve("log");
  }

  Path console() {
    return path.resolve("console");
  }

  /**
   * Empties {@code run}, because a killed container may leave an incomplete bundle cache. Closes
   * the folders that may have secrets to other users, because the data folder itself may be open to
   * them, and older versions created files that all can read.
   */
  void renew() throws StartFailure {
    try {
      delete(run());
      restrict(Files.createDirectories(run()));
      restrict(Files.createDirectories(log()));
      if (Files.isDirectory(path.resolve("store"))) {
        restrict(path.resolve("store"));
      }
      Files.createDirectories(run().resolve("tmp"));
    } catch (IOException e) {
      throw new StartFailure("the data folder " + path + " cannot be written: " + reason(e));
    }
  }

  /** The command history of the console, readable only by the folder's owner. */
  Path history() throws StartFailure {
    var file = console().resolve("history");
    try {
      if (!Files.exists(file)) {
        var mine = PosixFilePermissions.fromString("rw-------");
        Files.createFile(file, PosixFilePermissions.asFileAttribute(mine));
      }
      return file;
    } catch (IOException e) {
      throw new StartFailure("the data folder " + path + " cannot be written: " + reason(e));
    }
  }

  /**
   * Copies the configuration for this run, so that console commands can change it.
   *
   * @param shipped the distribution's own configuration, which has {@link #CONTAINER_FILES}
   */
  Path configuration(Path etc, Path shipped, LauncherSettings settings) throws StartFailure {
    var copy = run().resolve("etc");
    try (var files = Files.walk(etc, FileVisitOption.FOLLOW_LINKS)) {
      for (var file : files.toList()) {
        var target = copy.resolve(etc.relativize(file).toString());
        if (Files.isDirectory(file)) {
          Files.createDirectories(target);
        } else {
          // Does not copy the file attributes, because the original may be read-only.
          Files.write(target, Files.readAllBytes(file));
        }
      }
      for (var name : CONTAINER_FILES) {
        Files.write(copy.resolve(name), Files.readAllBytes(shipped.resolve(name)));
      }
      if (!settings.isTrue("kubernetes.enabled")) {
        leaveOut(KUBERNETES_BUNDLE, copy.resolve(BUNDLES));
      }
      Files.write(copy.resolve(LauncherSettings.FILE), settings.forContainer());
      addScript(copy.resolve("scripts"));
      return copy;
    } catch (IOException | UncheckedIOException e) {
      throw new StartFailure(
          "the configuration %s cannot be copied to %s: %s".formatted(etc, copy, e));
    }
  }

  /** Removes an optional bundle from the list, so that it costs neither time nor memory. */
  private static void leaveOut(String bundle, Path list) throws IOException {
    Files.writeString(list, Files.readString(list).replaceAll("(?m)^.*" + bundle + ".*$", ""));
  }

  /**
   * Adds the script that each console session runs. Configurations kept from older versions lack
   * it.
   */
  private static void addScript(Path scripts) throws IOException {
    Files.createDirectories(scripts);
    try (var script = DataFolder.class.getResourceAsStream("heddle.script")) {
      Files.write(scripts.resolve("heddle.script"), script.readAllBytes());
    }
  }

  private static void create(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      restrict(Files.createDirectories(path));
    }
  }

  private static void restrict(Path folder) throws IOException {
    try {
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    } catch (FileSystemException e) {
      // A mounted volume may belong to another user. The umask still protects new files.
      System.err.println("Heddle cannot close a folder to other users: " + reason(e));
    }
  }

  private static void checkVersion(Path path) throws IOException, StartFailure {
    var file = path.resolve("version");
    if (Files.exists(file)) {
      var version = Files.readString(file).strip();
      // A crash between creating and writing the file leaves it empty.
      if (!version.isEmpty() && !version.equals(VERSION)) {
        throw new StartFailure(
            "the data folder %s has the format \"%s\", but this Heddle uses \"%s\""
                .formatted(path, version, VERSION));
      }
      return;
    }
    if (Files.exists(path.resolve("store").resolve(StoreSeed.FILE))) {
      return;
    }
    try (var files = Files.list(path)) {
      var foreignFiles =
          files
              .map(f -> f.getFileName().toString())
              .filter(
                  f -> !f.equals("lock") && !f.equals(ClusterFolder.NAME) && !IGNORED.contains(f))
              .collect(Collectors.toCollection(java.util.TreeSet::new));
      if (!foreignFiles.isEmpty()) {
        throw new StartFailure(
            "the folder %s is neither empty nor a data folder of Heddle: it contains %s"
                .formatted(path, foreignFiles.first()));
      }
    }
  }

  private static FileChannel lock(Path path) throws IOException, StartFailure {
    var file = path.resolve("lock");
    var channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    if (channel.tryLock() == null) {
      var owner = Files.readString(file).strip();
      channel.close();
      throw new StartFailure("the data folder " + path + " is in use by process " + owner);
    }
    channel.truncate(0);
    var pid = ProcessHandle.current().pid() + "\n";
    channel.write(ByteBuffer.wrap(pid.getBytes(StandardCharsets.US_ASCII)), 0);
    return channel;
  }

  /** Releases the lock. Only tests do this before the process ends. */
  @Override
  public void close() throws IOException {
    lock.close();
  }

  private static void delete(Path path) throws IOException {
    if (!Files.exists(path)) {
      return;
    }
    try (var files = Files.walk(path)) {
      for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** The message of many file system exceptions is only the path, without the reason. */
  private static String reason(IOException e) {
    if (e instanceof AccessDeniedException) {
      return "permission denied for " + e.getMessage();
    }
    if (e instanceof NoSuchFileException) {
      return "there is no " + e.getMessage();
    }
    return e instanceof FileAlreadyExistsException
        ? e.getMessage() + " is a file, not a folder"
        : String.valueOf(e.getMessage());
  }
}
