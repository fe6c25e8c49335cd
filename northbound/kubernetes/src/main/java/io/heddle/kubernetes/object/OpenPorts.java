package io.heddle.kubernetes.object;

import com.google.common.base.CharMatcher;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Reads the annotation {@link Pod#OPEN_PORTS}, a YAML list of protocols and ports. */
public final class OpenPorts {
  private static final int MOST = 100;

  /**
   * The parser is recursive, and each level of nesting needs one of these. An entry has up to four.
   */
  private static final CharMatcher NESTING = CharMatcher.anyOf("[{-?:");

  private OpenPorts() {}

  /** Returns a match for each entry; none if one is invalid. */
  public static List<String> matches(String yaml) {
    if (NESTING.countIn(yaml) > 4 * MOST) {
      return List.of();
    }
    try {
      var parsed =
          new Load(LoadSettings.builder().setMaxAliasesForCollections(0).build())
              .loadFromString(yaml);
      var entries = Fields.of(Collections.singletonMap("all", parsed)).at("all").list();
      var matches = entries.stream().flatMap(entry -> match(entry).stream()).limit(MOST).toList();
      return matches.size() == entries.size() ? matches : List.of();
    } catch (RuntimeException invalid) { // The parser does not wrap all of its failures.

      return List.of();
    }
  }

  /** Returns whether the result of {@link #matches} has a port. */
  public static boolean has(List<String> matches, Protocol protocol, int port) {
    return matches.contains(match(protocol, port));
  }

  public static String match(Protocol protocol, int port) {
    return protocol.word() + ".dst == " + port;
  }

  private static Optional<String> match(Fields entry) {
    int port = entry.at("port").number(0);
    return entry.at("protocol").text().equalsIgnoreCase("icmp")
        ? Optional.of("icmp")
        : Protocol.read(entry.at("protocol"))
            .filter(any -> 0 < port && port <= Policy.LAST_PORT)
            .map(protocol -> match(protocol, port));
  }
}
