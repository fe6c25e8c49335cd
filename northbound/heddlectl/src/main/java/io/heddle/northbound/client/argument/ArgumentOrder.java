package io.heddle.northbound.client.argument;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Accepts the options of a command before it, too: {@code heddlectl --json list LogicalSwitch}. */
public final class ArgumentOrder {
  /** Options of all commands that have a value in the next word. */
  private static final Set<String> WITH_VALUE =
      Set.of("-s", "--server", "--token-file", "--ca", "--certificate", "--key", "--server-name");

  private ArgumentOrder() {}

  /** Moves the command to the front. All options may follow it. */
  public static List<String> commandFirst(List<String> words, Set<String> commands) {
    boolean afterOption = false;
    for (int i = 0; i < words.size(); i++) {
      var word = words.get(i);
      if (WITH_VALUE.contains(word)) {
        i++;
        afterOption = false;
      } else if (commands.contains(word)) {
        var ordered = new ArrayList<>(words);
        ordered.add(0, ordered.remove(i));
        return ordered;
      } else if (!word.startsWith("-") && !afterOption) {
        // A mistyped command. The parser would take a later word for the command.
        return words.subList(0, i + 1);
      } else {
        // The next word may be the option's value.
        afterOption = word.startsWith("-") && word.indexOf('=') < 0;
      }
    }
    return words;
  }
}
