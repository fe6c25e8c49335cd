package io.heddle.it.fabric;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The blocks of the how-tos for one design of the fabric, with the management addresses of the lab.
 */
final class Guide {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```\\w+\\n# (\\w+)\\n(.*?)^```");
  private static final Pattern MANAGEMENT = Pattern.compile("192\\.0\\.2\\.([\\d/]+)");

  private final String page;

  /**
   * @param addresses the replacements, by the text after "192.0.2."
   */
  Guide(boolean reflected, Map<String, String> addresses) throws IOException {
    var text = Files.readString(Path.of("docs/how-to/leaf-spine.md"));
    if (reflected) {
      text =
          text.replaceFirst("(?s)\n## Connect by external BGP.*?(?=\n## )", "")
              + Files.readString(Path.of("docs/how-to/bgp-route-reflectors.md"));
    }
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
