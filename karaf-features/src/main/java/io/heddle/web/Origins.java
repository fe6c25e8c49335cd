package io.heddle.web;

import io.heddle.northbound.http.HttpCall;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Keeps the pages of other sites from reading this one. A browser on this machine is a local
 * client, and would lend its role to any site: directly, or under a DNS name that the site points
 * at this machine.
 *
 * @param names the DNS names of this server beside "localhost", in lower case
 */
record Origins(Set<String> names) {
  private static final Pattern HOST =
      Pattern.compile("(?:\\[(?<ipv6>[0-9a-f:.]+)]|(?<name>[-\\w.]+))(?::\\d{1,5})?");

  /** The values of Sec-Fetch-Site for requests of this page, and for those that a user typed. */
  private static final Set<String> OWN = Set.of("same-origin", "none");

  /**
   * @param names separated by commas
   */
  static Origins of(String names) {
    return new Origins(Set.copyOf(List.of(names.toLowerCase(Locale.ROOT).split("[,\\s]+", -1))));
  }

  /**
   * @param data whether the request is for data. Links on other sites may lead to the page itself
   * @throws Refusal if the request may come from another site
   */
  void check(HttpCall call, boolean data) {
    var hosts = call.header("Host");
    var host = hosts.size() == 1 ? hosts.get(0).toLowerCase(Locale.ROOT) : "";
    if (!isOwn(host)) {
      throw new Refusal(
          403,
          "This server does not know the name in the URL. Use its IP address, or add the name to"
              + " web.names (HEDDLE_WEB_NAMES).");
    }
    // A proxy may have removed TLS, so both schemes count.
    var own = Set.of("http://" + host, "https://" + host);
    if (!own.containsAll(call.header("Origin"))
        || (data && !OWN.containsAll(call.header("Sec-Fetch-Site")))) {
      throw new Refusal(403, "Requests of other sites are refused.");
    }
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
