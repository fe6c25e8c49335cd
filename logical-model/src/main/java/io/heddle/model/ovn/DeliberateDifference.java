package io.heddle.model.ovn;

import java.util.List;
import java.util.Locale;

/**
 * A case in which Heddle treats packets differently from OVN on purpose.
 *
 * @param rows names the condition for the rows that a loss concerns; empty for {@link
 *     Effect#BETTER}
 * @param text what each of the two does, in Markdown
 */
public record DeliberateDifference(Effect effect, String rows, String text) {
  /** The condition of a loss that depends only on the traffic or the underlay. */
  public static final String NOT_IN_ROWS = "NOT_IN_ROWS";

  /** What the difference means for a user of OVN. */
  public enum Effect {
    /** Heddle passes or answers packets that OVN drops. */
    LOOSER("Looser than OVN"),
    /** Something that works in OVN is missing or works less well. */
    RESTRICTION("More limited than OVN"),
    /** A network that works in OVN loses nothing. */
    BETTER("Better than OVN");

    private final String heading;

    Effect(String heading) {
      this.heading = heading;
    }

    /** The heading of its section in docs/ovn.md. */
    public String heading() {
      return heading;
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    public String link() {
      return "docs/ovn.md#" + heading.toLowerCase(Locale.ROOT).replace(' ', '-');
    }
  }

  /** Returns the lines of ovn-differences.txt. */
  public static List<DeliberateDifference> all() {
    return OvnCaveats.lines("/ovn-differences.txt").stream()
        .map(DeliberateDifference::parse)
        .toList();
  }

  /** Returns those that are not {@link Effect#BETTER}. */
  public static List<DeliberateDifference> losses() {
    return all().stream().filter(one -> one.effect != Effect.BETTER).toList();
  }

  private static DeliberateDifference parse(String line) {
    var parts = line.split(": ", 2);
    var words = parts[0].split(" ", 2);
    return new DeliberateDifference(
        Effect.valueOf(words[0].toUpperCase(Locale.ROOT)),
        words.length > 1 ? words[1] : "",
        parts[1]);
  }
}
