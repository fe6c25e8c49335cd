package io.heddle.northbound.rowfile;

import io.heddle.model.net.SimilarNames;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;
import java.util.Locale;
import java.util.Optional;

/** Finds kinds of rows by the names that users type. */
public final class KindNames {
  /** Shorter texts, such as "ls", are parts of too many names. */
  private static final int SHORTEST_PART = 3;

  private KindNames() {}

  /** Accepts "LogicalSwitch", "logical_switch", "logical-switch" and "logical switch" alike. */
  public static Optional<Kind> named(String text) {
    return Schema.rows().kinds().stream()
        .filter(kind -> plain(kind.name()).equals(plain(text)))
        .findFirst();
  }

  /** The name in lower case, without spaces, hyphens and underscores. */
  static String plain(String name) {
    return name.replaceAll("[ _-]", "").toLowerCase(Locale.ROOT);
  }

  public static String unknown(String text) {
    var names = Schema.rows().kinds().stream().map(Kind::name).toList();
    var similar = SimilarNames.hint(text, names);
    if (similar.isEmpty() && text.length() >= SHORTEST_PART) {
      var longer = names.stream().filter(name -> plain(name).contains(plain(text))).toList();
      similar = longer.isEmpty() ? "" : "; similar names: " + String.join(", ", longer);
    }
    return "no kind of row is called "
        + text
        + (similar.isEmpty() ? "; the kinds are " + String.join(", ", names) : similar);
  }
}
