package io.heddle.model.net;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A BGP community.
 *
 * @param parts two numbers of 16 bits (RFC 1997), or three of 32 bits (RFC 8092)
 */
public record Community(List<Long> parts) {
  private static final Pattern NUMBERS = Pattern.compile("[0-9]{1,10}(:[0-9]{1,10}){1,2}");
  private static final Map<String, Community> WELL_KNOWN =
      Map.of("no-export", of(0xffffff01), "no-advertise", of(0xffffff02));

  /** The route's sender is in maintenance (RFC 8326). */
  public static final Community GRACEFUL_SHUTDOWN = of(0xffff0000);

  /** The route has outlasted its session (RFC 9494). */
  public static final Community LLGR_STALE = of(0xffff0006);

  /** The route must not outlast a graceful restart (RFC 9494). */
  public static final Community NO_LLGR = of(0xffff0007);

  public Community {
    parts = List.copyOf(parts);
  }

  /** A community of 32 bits. */
  public static Community of(int bits) {
    return new Community(List.of((long) (bits >>> 16), (long) (bits & 0xffff)));
  }

  public static Optional<Community> parse(String text) {
    if (!NUMBERS.matcher(text).matches()) {
      return Optional.ofNullable(WELL_KNOWN.get(text));
    }
    var parts = Arrays.stream(text.split(":", -1)).map(Long::valueOf).toList();
    long most = parts.size() == 2 ? 0xffff : 0xffff_ffffL;
    return parts.stream().allMatch(part -> part <= most)
        ? Optional.of(new Community(parts))
        : Optional.empty();
  }

  /** Parses the elements of a field, and skips empty ones. */
  public static List<Community> all(List<String> texts) {
    return texts.stream().flatMap(text -> parse(text).stream()).distinct().toList();
  }

  public boolean isLarge() {
    return parts.size() == 3;
  }

  @Override
  public String toString() {
    return WELL_KNOWN.entrySet().stream()
        .filter(known -> known.getValue().equals(this))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseGet(() -> parts.stream().map(String::valueOf).collect(Collectors.joining(":")));
  }
}
