package io.heddle.model.net;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Selects routes by entries of the form "[permit|deny] NETWORK [ge LENGTH] [le LENGTH]", which
 * match as in a router's prefix list. Their order does not matter: a route passes if no entry with
 * "deny" matches it, and another entry does or there is none.
 */
public record PrefixFilter(List<Range> permitted, List<Range> denied) {
  private static final Pattern ENTRY =
      Pattern.compile("(?:(permit|deny) +)?(\\S+)(?: +ge +([0-9]{1,3}))?(?: +le +([0-9]{1,3}))?");

  /** The parts of a network with these prefix lengths. */
  public record Range(Prefix within, int shortest, int longest) {
    public boolean matches(Prefix route) {
      return route.length() >= shortest && route.length() <= longest && within.contains(route);
    }
  }

  /** Parses the elements of a field, and skips empty ones. */
  public static PrefixFilter of(List<String> entries) {
    return new PrefixFilter(ranges(entries, false), ranges(entries, true));
  }

  public boolean passes(Prefix route) {
    return !any(denied, route) && (permitted.isEmpty() || any(permitted, route));
  }

  static boolean isEntry(String text) {
    return range(text).isPresent();
  }

  private static boolean any(List<Range> ranges, Prefix route) {
    for (var range : ranges) {
      if (range.matches(route)) {
        return true;
      }
    }
    return false;
  }

  private static List<Range> ranges(List<String> entries, boolean denying) {
    return entries.stream()
        .filter(entry -> entry.startsWith("deny") == denying)
        .flatMap(entry -> range(entry).stream())
        .toList();
  }

  private static Optional<Range> range(String text) {
    var entry = ENTRY.matcher(text);
    if (!entry.matches()) {
      return Optional.empty();
    }
    var least = Optional.ofNullable(entry.group(3)).map(Integer::valueOf);
    var most = Optional.ofNullable(entry.group(4)).map(Integer::valueOf);
    return Prefix.parseNetwork(entry.group(2))
        .map(
            within ->
                new Range(
                    within,
                    least.orElse(within.length()),
                    most.orElse(least.isPresent() ? within.network().bits() : within.length())))
        .filter(range -> range.within.length() <= range.shortest && range.shortest <= range.longest)
        .filter(range -> range.longest <= range.within.network().bits());
  }
}
