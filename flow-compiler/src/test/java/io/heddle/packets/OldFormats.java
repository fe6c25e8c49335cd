package io.heddle.packets;

import com.google.common.collect.HashMultiset;
import io.heddle.packets.Script.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The list {@code old-formats.txt}, which has the old format version of each packet file and the
 * results that differ there. Thread-safe.
 */
public final class OldFormats {
  private static final String SECTION = "== ";
  private static final String NEWEST = "newest ";

  /**
   * @param differences see {@link #difference}
   */
  private record Section(int formatVersion, List<String> differences) {}

  private final Path path;
  private final List<String> head = new ArrayList<>();
  private final Map<String, Section> sections = new TreeMap<>();

  /** Reads the list that belongs to a directory of packet files. */
  public OldFormats(Path folder) {
    this.path = folder.resolveSibling("old-formats.txt");
    var current = head;
    for (var line : lines(path)) {
      if (line.startsWith(SECTION)) {
        var words = line.split(" ", -1);
        current = new ArrayList<>();
        sections.put(words[1], new Section(Integer.parseInt(words[2]), current));
      } else {
        current.add(line);
      }
    }
  }

  private static List<String> lines(Path path) {
    try {
      return Files.readAllLines(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the format version at which OVN and a kernel have last confirmed all files. */
  int newest() {
    var line = head.stream().filter(one -> one.startsWith(NEWEST)).findFirst().orElseThrow();
    return Integer.parseInt(line.substring(NEWEST.length()));
  }

  synchronized Set<String> files() {
    return Set.copyOf(sections.keySet());
  }

  /** Returns the old installation of a file; empty if the file is as new as the newest format. */
  public synchronized Optional<Installation> installation(Path file) {
    return Optional.ofNullable(sections.get(Script.name(file)))
        .map(section -> Installation.ofFormat(section.formatVersion()));
  }

  synchronized List<String> differences(Path file) {
    return List.copyOf(sections.get(Script.name(file)).differences());
  }

  /** Replaces the differences of a file, and writes the list. */
  synchronized void replace(Path file, List<String> differences) throws IOException {
    sections.computeIfPresent(
        Script.name(file), (name, old) -> new Section(old.formatVersion(), differences));
    var lines = new ArrayList<>(head);
    sections.forEach(
        (name, section) -> {
          lines.add(SECTION + name + " " + section.formatVersion());
          lines.addAll(section.differences());
        });
    Files.write(path, lines);
  }

  /** Returns the command, the missing lines and the added lines; nothing for the same result. */
  static List<String> difference(Entry question, List<String> actual) {
    if (question.expected().equals(actual)) {
      return List.of();
    }
    var lines = new ArrayList<>(List.of(question.command()));
    without(question.expected(), actual).forEach(line -> lines.add("-" + line));
    without(actual, question.expected()).forEach(line -> lines.add("+" + line));
    return lines;
  }

  private static List<String> without(List<String> lines, List<String> others) {
    var unmatched = HashMultiset.create(others);
    var rest = new ArrayList<>(lines);
    rest.removeIf(unmatched::remove);
    return rest;
  }
}
