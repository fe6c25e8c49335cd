package io.heddle.northbound.grpc;

import io.heddle.northbound.access.BearerToken;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads lines of a log file. When the file is full, the logging system renames it to {@code
 * NAME.NUMBER} and begins a new one, so reading continues there.
 */
final class LogFile {
  private static final Pattern POSITION = Pattern.compile("(.*):([0-9]{1,18}):([0-9]{1,18})");

  /** Number of attempts to read files that are renamed meanwhile. */
  private static final int ATTEMPTS = 3;

  private final Path path;
  private final String member;
  private final int mostBytes;

  /**
   * @param member the name of this member, so that positions of others are recognised
   * @param mostBytes maximum size of the lines that are returned at once
   */
  LogFile(Path path, String member, int mostBytes) {
    this.path = path;
    this.member = member;
    this.mostBytes = mostBytes;
  }

  /**
   * Lines of the log.
   *
   * @param lines oldest first, without tokens
   * @param position where they end
   * @param more whether there are more lines after them already
   */
  record Page(List<String> lines, String position, boolean more) {}

  /** One file, identified by its inode, which it keeps when it is renamed. */
  private record Part(Path path, long inode, long size) {}

  /** Complete lines from one file. */
  private record Lines(List<String> texts, long end) {}

  /**
   * The lines after a position. Without a position that this log knows, the newest lines.
   *
   * @param most maximum number of lines
   * @throws IOException if the log cannot be read
   */
  Page read(String after, int most) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return page(after, most);
      } catch (NoSuchFileException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private Page page(String after, int most) throws IOException {
    var parts = parts();
    var position = POSITION.matcher(after);
    if (position.matches() && position.group(1).equals(member)) {
      long inode = Long.parseLong(position.group(2));
      long offset = Long.parseLong(position.group(3));
      for (int i = 0; i < parts.size(); i++) {
        if (parts.get(i).inode() == inode && parts.get(i).size() >= offset) {
          return following(parts.subList(i, parts.size()), offset, most);
        }
      }
    }
    return newest(parts, most);
  }

  private Page following(List<Part> parts, long offset, int most) throws IOException {
    var part = parts.get(0);
    var lines = lines(part, offset, most);
    if (lines.texts().isEmpty() && parts.size() > 1) {
      return following(parts.subList(1, parts.size()), 0, most);
    }
    boolean more = lines.texts().size() == most || lines.end() < part.size() || parts.size() > 1;
    return new Page(lines.texts(), position(part, lines.end()), more && !lines.texts().isEmpty());
  }

  private Page newest(List<Part> parts, int most) throws IOException {
    var last = parts.get(parts.size() - 1);
    var end = tail(last);
    var texts = new ArrayList<>(end.texts());
    // Just after the file was renamed, the new one has few lines.
    if (texts.size() < most && parts.size() > 1) {
      texts.addAll(0, tail(parts.get(parts.size() - 2)).texts());
    }
    var newest = texts.subList(Math.max(0, texts.size() - most), texts.size());
    return new Page(List.copyOf(newest), position(last, end.end()), false);
  }

  /** The last lines of a file. The first of them is left out if only its end was read. */
  private Lines tail(Part part) throws IOException {
    long begin = Math.max(0, part.size() - mostBytes / 2);
    var lines = lines(part, begin, Integer.MAX_VALUE);
    return begin == 0 || lines.texts().size() < 2
        ? lines
        : new Lines(lines.texts().subList(1, lines.texts().size()), lines.end());
  }

  private Lines lines(Part part, long from, int most) throws IOException {
    var buffer = ByteBuffer.allocate((int) Math.min(mostBytes, part.size() - from));
    try (var channel = FileChannel.open(part.path(), StandardOpenOption.READ)) {
      if (inode(part.path()) != part.inode()) {
        throw new NoSuchFileException(part.path().toString());
      }
      while (buffer.hasRemaining() && channel.read(buffer, from + buffer.position()) > 0) {
        // Continues until the buffer is full.
      }
    }
    var texts = new ArrayList<String>();
    int begin = 0;
    for (int i = 0; i < buffer.position() && texts.size() < most; i++) {
      boolean tooLong = begin == 0 && i == mostBytes - 1;
      if (buffer.get(i) == '\n' || tooLong) {
        int length = (buffer.get(i) == '\n' ? i : i + 1) - begin;
        var text = new String(buffer.array(), begin, length, StandardCharsets.UTF_8);
        texts.add(BearerToken.hidden(text));
        begin = i + 1;
      }
    }
    return new Lines(texts, from + begin);
  }

  private String position(Part part, long offset) {
    return member + ":" + part.inode() + ":" + offset;
  }

  /** The files of the log, the current one last. */
  private List<Part> parts() throws IOException {
    var older = new ArrayList<Path>();
    var name = path.getFileName().toString();
    try (var files = Files.newDirectoryStream(path.toAbsolutePath().getParent(), name + ".*")) {
      files.forEach(older::add);
    }
    var parts = new ArrayList<Part>();
    for (var file : older) {
      part(file).ifPresent(parts::add);
    }
    var current = part(path);
    if (current.isEmpty() && parts.isEmpty()) {
      throw new NoSuchFileException(path.toString());
    }
    parts.sort(Comparator.comparing(part -> part.path().toFile().lastModified()));
    current.ifPresent(parts::add);
    return parts;
  }

  /** Empty if the file was renamed or deleted meanwhile. */
  private static Optional<Part> part(Path file) throws IOException {
    try {
      return Optional.of(new Part(file, inode(file), Files.size(file)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private static long inode(Path file) throws IOException {
    return (Long) Files.getAttribute(file, "unix:ino");
  }
}
