package io.heddle.it.fabric;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The blocks of docs/how-to/leaf-spine.md for one design, with the management addresses of the lab. */
final class Guide {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```\\w+\\n# (\\w+)\\n(.*?)^```");
  private static final Pattern MANAGEMENT = Pattern.compile("192\\.0\\.2\\.([\\d/]+)");

  private final String page;

  /**
   * @param addresses the replacements, by the text after "192.0.2."
   */
  Guide(boolean reflected, Map<String, String> addresses) throws IOException {
    var other = reflected ? "external BGP" : "route reflectors";
    var text =
        Files.readString(Path.of("docs/how-to/leaf-spine.md"))
            .replaceFirst("(?s)\n## Connect by " + other + ".*?(?=\n## )", "");
    page = MANAGEMENT.matcher(text).replaceAll(address -> addresses.get(address.group(1)));
  }

  /** The blocks that begin with a comment with this name. */
  List<String> blocks(String name) {
    return BLOCK
        .matcher(page)
        .results()
        .filter(block -> block.group(1).equals(name))
        .map(block -> block.group(2))
        .toList();
  }
}
