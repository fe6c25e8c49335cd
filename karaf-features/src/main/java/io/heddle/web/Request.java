package io.heddle.web;

import io.heddle.v1.Origin;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A request for data.
 *
 * @param administrator who the client is, if it has the role "admin"
 */
record Request(Map<String, String> parameters, Optional<Origin> administrator) {
  /**
   * @param query of the URL, still encoded; null if it has none
   */
  static Request of(String query, Optional<Origin> administrator) {
    var parameters = new HashMap<String, String>();
    for (var pair : Objects.requireNonNullElse(query, "").split("&", -1)) {
      var parts = pair.split("=", 2);
      if (parts.length == 2) {
        parameters.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
      }
    }
    return new Request(parameters, administrator);
  }

  /** Whether the client may see the names and addresses of other clients. */
  boolean audits() {
    return administrator.isPresent();
  }

  /** Empty if the parameter is missing. */
  String text(String name) {
    return parameters.getOrDefault(name, "");
  }

  /** 0 if the parameter is missing. */
  long number(String name) {
    if (!text(name).matches("\\d{0,18}")) {
      throw new IllegalArgumentException(name + " must be a number");
    }
    return text(name).isEmpty() ? 0 : Long.parseLong(text(name));
  }
}
