package io.heddle.it;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.heddle.it.LabMember.Ports;
import io.heddle.model.store.Store;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An archive of the controller's classes for later Java processes (JEP 350). Loading classes takes
 * half of the time of a start, and the tests start many processes.
 *
 * @param path the tests' class path
 * @param options Java options that select the archive
 */
record SharedClasses(String path, List<String> options) {
  private static final Path TARGET = Path.of("target");
  private static final SharedClasses ALL = all();

  /** The first process that needs the archive after a build creates it. */
  static SharedClasses get() {
    return ALL;
  }

  private static SharedClasses all() {
    var path = System.getProperty("java.class.path");
    try (var files = Files.newDirectoryStream(TARGET, "*-tests.jar")) {
      for (var jar : files) {
        if (isPackaged()) {
          return of(packed(path, jar));
        }
      }
      // A build that packages nothing has folders of classes, and so no archive.
      return new SharedClasses(path, List.of());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isPackaged() {
    return Store.class.getResource("Store.class").getProtocol().equals("jar");
  }

  /**
   * Replaces the folder of the test classes with their jar, because only classes in jars can be
   * shared.
   */
  private static String packed(String path, Path jar) {
    var folder = TARGET.resolve("test-classes").toAbsolutePath();
    return Stream.of(path.split(File.pathSeparator, -1))
        .map(entry -> Path.of(entry).equals(folder) ? jar.toAbsolutePath().toString() : entry)
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static SharedClasses of(String path) throws IOException {
    var archive = TARGET.resolve("classes-" + Runtime.version().feature() + ".jsa");
    var lock = TARGET.resolve("classes.lock");
    try (var file = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        var mine = file.lock()) {
      if (!isNewerThan(archive, path)) {
        leave(archive, path);
      }
    }
    return new SharedClasses(path, List.of("-XX:SharedArchiveFile=" + archive.toAbsolutePath()));
  }

  private static boolean isNewerThan(Path archive, String path) throws IOException {
    if (!Files.exists(archive)) {
      return false;
    }
    var made = Files.getLastModifiedTime(archive);
    for (var entry : path.split(File.pathSeparator, -1)) {
      if (Files.getLastModifiedTime(Path.of(entry)).compareTo(made) >= 0) {
        return false;
      }
    }
    return true;
  }

  private static List<String> arguments(Path folder) {
    var ports = Ports.free();
    return Stream.of(
            folder.resolve("data"),
            ports.openflow(),
            ports.ovsdb(),
            ports.grpc(),
            ports.northbound(),
            ports.southbound())
        .map(Object::toString)
        .toList();
  }

  private static void leave(Path archive, String path) throws IOException {
    var folder = Files.createTempDirectory(TARGET.toAbsolutePath(), "classes");
    var left = folder.resolve("left.jsa");
    var first = new SharedClasses(path, List.of("-XX:ArchiveClassesAtExit=" + left));
    var log = folder.resolve("controller.log");
    var controller = JavaProcess.start(first, log, LabMember.class, arguments(folder));
    controller.awaitReady();
    controller.stop();
    Files.move(left, archive, StandardCopyOption.REPLACE_EXISTING);
    MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
  }
}
