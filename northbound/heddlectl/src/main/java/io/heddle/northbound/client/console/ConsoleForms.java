package io.heddle.northbound.client.console;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Translates the few command lines that differ between the console and {@code heddlectl}. */
final class ConsoleForms {
  /** Short for {@code heddle:cluster --remove}. */
  static final String CLUSTER_REMOVE = "heddle:cluster-remove";

  private ConsoleForms() {}

  static List<String> translate(List<String> typed, boolean terminal) {
    var words = new ArrayList<>(typed);
    switch (words.getFirst()) {
      case CLUSTER_REMOVE -> {
        words.set(0, "heddle:cluster");
        if (!words.contains("--help")) {
          words.add(1, "--remove");
        }
      }
      case "heddle:trace" -> {
        // A packet may take the place of the destination.
        for (int i = 1; i < words.size(); i++) {
          // Its quotes for the console's shell remain if the command names a file, and so runs
          // outside it.
          var word = words.get(i).replaceFirst("(?s)^'(.*)'$", "$1");
          if (word.matches("(?s)\\s*eth\\s.*")) {
            words.set(i, words.get(i - 1).equals("--packet") ? word : "--packet=" + word);
          }
        }
      }
      case "heddle:observe" -> {
        // A script gets a report, and does not wait for further connections.
        if (!terminal && Collections.disjoint(words, List.of("--once", "--start", "--stop"))) {
          words.add(1, "--once");
        }
      }
      default -> {}
    }
    return words;
  }
}
