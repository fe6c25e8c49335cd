package io.heddle.northbound.raft.simulation;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.Charset;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Iterator;
import java.util.stream.Stream;

/** Replaces {@link java.nio.file.Files}, with the {@link Disk} of the running process. */
public final class SimulatedFiles {
  private SimulatedFiles() {}

  public static Path createDirectories(Path folder, FileAttribute<?>... attributes) {
    Disk.current().createFolder(folder);
    return folder;
  }

  public static boolean exists(Path path, LinkOption... options) {
    return Disk.current().exists(path);
  }

  public static long size(Path path) throws IOException {
    return Disk.current().open(path, false).size();
  }

  public static Disk getFileStore(Path path) {
    return Disk.current();
  }

  public static void delete(Path path) throws IOException {
    if (!deleteIfExists(path)) {
      throw new NoSuchFileException(path.toString());
    }
  }

  public static boolean deleteIfExists(Path path) {
    boolean exists = exists(path);
    if (exists) {
      Disk.current().delete(path);
    }
    return exists;
  }

  public static Path move(Path from, Path to, CopyOption... options) throws IOException {
    Disk.current().rename(from, to);
    return to;
  }

  public static Stream<Path> list(Path folder) {
    return Disk.current().list(folder).stream();
  }

  public static DirectoryStream<Path> newDirectoryStream(Path folder) {
    return newDirectoryStream(folder, "*");
  }

  public static DirectoryStream<Path> newDirectoryStream(Path folder, String glob) {
    var matcher = folder.getFileSystem().getPathMatcher("glob:" + glob);
    return new DirectoryStream<>() {
      @Override
      public Iterator<Path> iterator() {
        return list(folder).filter(path -> matcher.matches(path.getFileName())).iterator();
      }

      @Override
      public void close() {}
    };
  }

  public static InputStream newInputStream(Path path, OpenOption... options) throws IOException {
    return Channels.newInputStream(Redirects.open(path));
  }

  public static BufferedReader newBufferedReader(Path path, Charset charset) throws IOException {
    return new BufferedReader(new InputStreamReader(newInputStream(path), charset));
  }

  public static byte[] readAllBytes(Path path) throws IOException {
    return newInputStream(path).readAllBytes();
  }

  public static OutputStream newOutputStream(Path path, OpenOption... options) throws IOException {
    return Channels.newOutputStream(Redirects.open(path, StandardOpenOption.CREATE).truncate(0));
  }

  public static Path write(Path path, byte[] bytes, OpenOption... options) throws IOException {
    newOutputStream(path).write(bytes);
    return path;
  }
}
