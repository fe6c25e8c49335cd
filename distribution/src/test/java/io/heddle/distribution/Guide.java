package io.heddle.distribution;

import io.heddle.model.ManualPages;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the steps of a page that users follow. A step is a fenced block whose first line names its
 * machines:
 *
 * <ul>
 *   <li>{@code sh} with "# on hv1 and hv2": commands. "each host" stands for hv1;
 *   <li>{@code ini} with "# on hv1, in PATH": the contents of a file.
 * </ul>
 *
 * <p>A {@code text} block after commands is an excerpt of their output. Commands that end with the
 * comment "# prints nothing" have no output.
 */
final class Guide {
  private static final Pattern BLOCK =
      Pattern.compile("(?ms)^```(sh|ini)\\n(.*?)^```\\n(?:```text\\n(.*?)^```\\n)?");
  private static final Pattern HEAD = Pattern.compile("# on (\\w+(?: and \\w+)*)(?:, in (\\S+))?");

  private Guide() {}

  /**
   * Commands for one machine.
   *
   * @param excerpt consecutive lines of their output. "…" stands for any text within a line, and
   *     alone for any lines. The number of spaces does not matter
   */
  record Step(String machine, String commands, Optional<String> excerpt) {
    boolean isShownBy(String output) {
      var printed = excerpt.orElseThrow();
      if (printed.isEmpty()) {
        return output.isEmpty();
      }
      var lines = printed.lines().map(Step::pattern).collect(Collectors.joining());
      return Pattern.compile("(?m)^" + lines).matcher(output).find();
    }

    private static String pattern(String line) {
      if (line.equals("…")) {
        return "(?:.*\\n)*?";
      }
      return Arrays.stream(line.strip().split(" +", -1))
          .map(word -> Pattern.quote(word).replace("…", "\\E.*\\Q"))
          .collect(Collectors.joining(" +", " *", " *\\n"));
    }
  }

  /** The steps of this page of the manual, in its order. */
  static List<Step> steps(String page) throws IOException {
    return parse(page, Files.readString(ManualPages.named(page)));
  }

  /** The steps between this heading and the next one. */
  static List<Step> steps(String page, String heading) throws IOException {
    return Stream.of(Files.readString(ManualPages.named(page)).split("(?m)^##+ ", -1))
        .filter(section -> section.startsWith(heading + "\n"))
        .map(section -> parse(page, section))
        .filter(steps -> !steps.isEmpty())
        .findFirst()
        .orElseThrow(() -> new AssertionError(page + " has no steps under " + heading));
  }

  private static List<Step> parse(String page, String text) {
    var steps = new ArrayList<Step>();
    for (var block : BLOCK.matcher(text).results().toList()) {
      var lines = block.group(2).split("\n", 2);
      var head = HEAD.matcher(lines[0].replace("each host", "hv1"));
      if (!head.matches()) {
        throw new AssertionError(page + ": a block names no machine: " + block.group(2));
      }
      var commands = block.group(1).equals("sh") ? lines[1] : writing(head.group(2), lines[1]);
      var excerpt = commands.endsWith("# prints nothing\n") ? "" : block.group(3);
      for (var machine : head.group(1).split(" and ", -1)) {
        steps.add(new Step(machine, commands, Optional.ofNullable(excerpt)));
      }
    }
    return steps;
  }

  private static String writing(String path, String contents) {
    return "cat >" + path + " <<'END'\n" + contents + "END\n";
  }
}
