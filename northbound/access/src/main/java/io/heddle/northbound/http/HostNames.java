package io.heddle.northbound.http;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The names that the header Host may have. Otherwise a site could point its own DNS name at this
 * machine, and read the answers through a local browser (DNS rebinding).
 *
 * @param names the DNS names of this server beside "localhost", in lower case
 */
public record HostNames(Set<String> names) {
  /** The reason for a refusal. */
  public static final String UNKNOWN =
      "This server does not know the name in the URL. Use its IP address, or add the name to"
          + " web.names (HEDDLE_WEB_NAMES).";

  private static final Pattern HOST =
      Pattern.compile("(?:\\[(?<ipv6>[0-9a-f:.]+)]|(?<name>[-\\w.]+))(?::\\d{1,5})?");

  /**
   * @param names separated by commas
   */
  public static HostNames of(String names) {
    return new HostNames(Set.copyOf(List.of(names.toLowerCase(Locale.ROOT).split("[,\\s]+", -1))));
  }

  /** The request's header Host in lower case; empty unless it names this server. */
  public Optional<String> own(HttpCall call) {
    return Optional.of(call.header("Host"))
        .filter(hosts -> hosts.size() == 1)
        .map(hosts -> hosts.getFirst().toLowerCase(Locale.ROOT))
        .filter(this::isOwn);
  }

  private boolean isOwn(String host) {
    var parts = HOST.matcher(host);
    if (!parts.matches()) {
      return false;
    }
    var name = parts.group("name");
    return name == null
        || name.equals("localhost")
        || name.matches("\\d{1,3}(\\.\\d{1,3}){3}")
        || names.contains(name);
  }
}
