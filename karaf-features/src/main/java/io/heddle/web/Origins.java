package io.heddle.web;

import io.heddle.northbound.http.HostNames;
import io.heddle.northbound.http.HttpCall;
import java.util.Set;

/**
 * Keeps the pages of other sites from reading this one. A browser on this machine is a local
 * client, and would lend its role to any site: directly, or under a DNS name that the site points
 * at this machine.
 */
record Origins(HostNames names) {
  /** The values of Sec-Fetch-Site for requests of this page, and for those that a user typed. */
  private static final Set<String> OWN = Set.of("same-origin", "none");

  /**
   * @param data whether the request is for data. Links on other sites may lead to the page itself
   * @throws Refusal if the request may come from another site
   */
  void check(HttpCall call, boolean data) {
    var host = names.own(call).orElseThrow(() -> new Refusal(403, HostNames.UNKNOWN));
    // A proxy may have removed TLS, so both schemes count.
    var own = Set.of("http://" + host, "https://" + host);
    if (!own.containsAll(call.header("Origin"))
        || (data && !OWN.containsAll(call.header("Sec-Fetch-Site")))) {
      throw new Refusal(403, "Requests of other sites are refused.");
    }
  }
}
