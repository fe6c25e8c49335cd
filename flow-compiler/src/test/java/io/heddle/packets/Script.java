package io.heddle.packets;

import io.heddle.framework.packet.Packet;
import io.heddle.model.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One data file, with one command per line. After a line of four dashes follows the expected output
 * of the command above, up to an empty line, a comment or the next command.
 *
 * @param path the path of the file
 */
public record Script(Path path, List<Entry> entries) {
  private static final String ANSWER = "----";
  private static final Pattern PACKET = Pattern.compile("\\s((eth|hex)\\s.*)");
  private static final Set<String> ASKING =
      Set.of(
          "send", "inject", "trace", "recirculations", "decide", "problems", "learned", "explain");

  /** The data files, from this module's folder. */
  public static final Path FOLDER = SourceTree.path("flow-compiler/src/test/resources/packets");

  public Script {
    entries = List.copyOf(entries);
  }

  /**
   * One line.
   *
   * @param number counts from 1
   * @param command empty for comments and empty lines
   * @param expected the lines of the expected output
   */
  public record Entry(int number, String line, String command, List<String> expected) {
    public Entry {
      expected = List.copyOf(expected);
    }

    /** Returns whether the command has output. */
    public boolean asks() {
      return Script.asks(verb(command));
    }

    public boolean sends() {
      return command.startsWith("send ");
    }

    /** Returns the packet of a command that has one. */
    public Packet packet() {
      return Packet.parse(command.substring(packetAt(command)));
    }

    Entry answered(List<String> answer) {
      return new Entry(number, line, command, answer);
    }
  }

  public static List<Path> all(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(f -> f.toString().endsWith(".packets")).sorted().toList();
    }
  }

  public static String name(Path file) {
    return file.getFileName().toString();
  }

  /** Returns whether a file's name begins with one of these prefixes, which commas separate. */
  public static boolean isNamed(Path file, String prefixes) {
    return Stream.of(prefixes.split(",", -1)).anyMatch(name(file)::startsWith);
  }

  public static Script read(Path path) throws IOException {
    return parse(path, Files.readAllLines(path));
  }

  /**
   * Returns the file that has these lines.
   *
   * @param path names it in messages, and need not exist
   */
  public static Script parse(Path path, List<String> lines) {
    var entries = new ArrayList<Entry>();
    int i = 0;
    while (i < lines.size()) {
      var line = lines.get(i);
      int number = ++i;
      var expected = new ArrayList<String>();
      if (i < lines.size() && lines.get(i).equals(ANSWER)) {
        i++;
        while (i < lines.size() && isAnswer(lines.get(i))) {
          expected.add(lines.get(i++));
        }
      }
      entries.add(new Entry(number, line, line.startsWith("#") ? "" : line.strip(), expected));
    }
    return new Script(path, entries);
  }

  private static boolean isAnswer(String line) {
    return !line.isBlank() && !line.startsWith("#") && !TestScene.COMMANDS.contains(verb(line));
  }

  static boolean asks(String verb) {
    return ASKING.contains(verb);
  }

  static String verb(String line) {
    return line.split("\\s", 2)[0];
  }

  /** The position of the packet in a command that sends one. */
  static int packetAt(String command) {
    var matcher = PACKET.matcher(command);
    if (!matcher.find()) {
      throw new IllegalArgumentException("there is no packet in: " + command);
    }
    return matcher.start(1);
  }

  /** Executes the command of a line, and returns the line with the actual output. */
  public Entry play(Entry entry, TestScene scene) {
    try {
      return entry.command().isEmpty() ? entry : entry.answered(scene.perform(entry.command()));
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError(path + ":" + entry.number() + ": " + entry.line() + ": " + e, e);
    }
  }

  /** Executes all commands, and returns the file with the actual output. */
  public Script play(TestScene scene) {
    return with(entries.stream().map(entry -> play(entry, scene)).toList());
  }

  /** The same file with other output. */
  public Script with(List<Entry> answered) {
    return new Script(path, answered);
  }

  public void write() throws IOException {
    Files.writeString(path, text());
  }

  public String text() {
    var text = new StringBuilder();
    for (var entry : entries) {
      text.append(entry.line()).append('\n');
      if (entry.asks()) {
        text.append(ANSWER).append('\n');
        entry.expected().forEach(line -> text.append(line).append('\n'));
      }
    }
    return text.toString();
  }
}
