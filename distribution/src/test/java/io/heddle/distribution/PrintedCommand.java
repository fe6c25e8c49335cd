package io.heddle.distribution;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A command of heddlectl or of the console, as a page prints it.
 *
 * @param words with their quotes. The first is "heddlectl", or the name of a console command
 */
record PrintedCommand(List<String> words) {
  private static final Pattern FENCE = Pattern.compile("(?ms)^ *```(\\w*)\\n(.*?)^ *```");
  private static final Pattern INDENTED = Pattern.compile("(?m)^ {4,}([^`\\n]+)$");
  private static final Pattern SPAN = Pattern.compile("`([^`]+)`");
  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|[^\\s'\"])+");
  private static final Pattern OPTION = Pattern.compile("--?[a-z][-a-z]*");
  private static final Pattern PLACEHOLDER = Pattern.compile("….*|.*…|^\\[|\\b[A-Z]{4,}\\b");
  private static final String CONSOLE = "(heddle|log|bundle|scr|shell|system):[a-z][-a-z]*";

  /** These options belong to no single command. */
  private static final Set<String> GLOBAL =
      Set.of("--server", "--token-file", "--ca", "--certificate", "--key", "--server-name");

  /** Returns the commands in the code blocks and the code spans of a page. */
  static Stream<PrintedCommand> in(String page) {
    var text = page.replaceAll("\\\\\\n", " ");
    var blocks =
        FENCE
            .matcher(text)
            .results()
            .flatMap(
                block ->
                    block
                        .group(2)
                        .lines()
                        .filter(
                            line ->
                                block.group(1).equals("sh")
                                    || line.matches(" *(\\$|heddlectl|heddle-console) .*")));
    var indented = INDENTED.matcher(prose(text)).results().map(line -> line.group(1));
    return Stream.of(blocks, indented, spans(text))
        .flatMap(lines -> lines)
        .flatMap(line -> of(line).stream());
  }

  /**
   * Returns the options that a page prints without a command. They may belong to other programs.
   */
  static Stream<String> loneOptions(String page) {
    return spans(page).filter(span -> span.startsWith("--")).flatMap(span -> options(words(span)));
  }

  /** Returns the command in a line for a shell, if there is one. */
  static Optional<PrintedCommand> of(String line) {
    var words =
        words(line.replace("$(", " ")).stream().takeWhile(word -> !word.startsWith("#")).toList();
    for (int i = 0; i < words.size(); i++) {
      var word = words.get(i);
      var rest =
          words.stream().skip(i + 1).takeWhile(next -> !next.matches("\\\\?[|<>&;].*")).toList();
      if (word.matches("(.*/)?heddle-console") && !rest.isEmpty()) {
        return of(
            rest.stream()
                .map(part -> part.replaceAll("^\"|\"$", ""))
                .collect(Collectors.joining(" ")));
      }
      boolean heddlectl = word.matches("(.*/)?heddlectl") && !rest.isEmpty();
      if (heddlectl || (i == 0 && word.matches(CONSOLE))) {
        var first = Stream.of(heddlectl ? "heddlectl" : word);
        return Optional.of(new PrintedCommand(Stream.concat(first, rest.stream()).toList()));
      }
    }
    return Optional.empty();
  }

  /** Such as "heddlectl migrate host" or "heddle:trace". */
  String name() {
    if (isOfConsole()) {
      return words.get(0);
    }
    var own = new ArrayList<>(words);
    while (own.size() > 2 && GLOBAL.contains(own.get(1))) {
      own.subList(1, 3).clear();
    }
    boolean step =
        own.size() > 2 && own.get(1).matches("migrate|bgp") && own.get(2).matches("[a-z]+");
    return String.join(" ", own.subList(0, Math.min(own.size(), step ? 3 : 2)));
  }

  /** Returns the name, and each option after the name of the command that it belongs to. */
  Stream<String> uses() {
    var options =
        options(words)
            .map(option -> (GLOBAL.contains(option) ? "heddlectl" : name()) + " " + option);
    return name().equals("heddlectl") ? options : Stream.concat(Stream.of(name()), options);
  }

  /** Whether it has arguments or options, and none of them is a placeholder such as FILE. */
  boolean isExample() {
    return !name().equals("heddlectl")
        && !toString().equals(name())
        && words.stream().noneMatch(PLACEHOLDER.asPredicate());
  }

  /** Examples of the same shape differ only in their values. */
  List<String> shape() {
    return Stream.concat(uses(), Stream.of("" + words.size())).toList();
  }

  /** Returns the line for a shell. Absolute paths lead into the working folder instead. */
  String forShell() {
    var line = toString().replace(" /", " ./");
    return isOfConsole() ? "heddle-console \"" + line.replace("\"", "\\\"") + "\"" : line;
  }

  @Override
  public String toString() {
    return String.join(" ", words);
  }

  private boolean isOfConsole() {
    return !words.get(0).equals("heddlectl");
  }

  private static String prose(String page) {
    return FENCE.matcher(page).replaceAll("");
  }

  private static Stream<String> spans(String page) {
    return SPAN.matcher(prose(page)).results().map(span -> span.group(1));
  }

  private static List<String> words(String line) {
    return WORD.matcher(line).results().map(MatchResult::group).toList();
  }

  private static Stream<String> options(List<String> words) {
    return words.stream()
        .map(word -> word.replaceAll("^\\[|[]=].*", ""))
        .filter(OPTION.asMatchPredicate());
  }
}
