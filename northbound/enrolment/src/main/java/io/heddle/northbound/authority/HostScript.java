package io.heddle.northbound.authority;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes one file of {@code heddle-join} and its parts, for machines without the package. */
final class HostScript {
  private static final Pattern PART = Pattern.compile("(\\.|cat) \"\\$parts/([-\\w.]+)\"");

  private HostScript() {}

  static String text() {
    var main = read("heddle-join").replaceFirst("(?m)^parts=.*\n", "");
    return PART.matcher(main)
        .replaceAll(
            use -> {
              var part = read(use.group(2));
              return Matcher.quoteReplacement(
                  use.group(1).equals(".")
                      ? part
                      : "printf %s '" + part.replace("'", "'\\''") + "'");
            });
  }

  private static String read(String name) {
    try (var in = HostScript.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
