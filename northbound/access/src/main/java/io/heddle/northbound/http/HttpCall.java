package io.heddle.northbound.http;

import io.heddle.northbound.access.Credentials;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * An HTTP request without its body.
 *
 * @param headers by their names in lower case
 * @param credentials the client's certificate, bearer token and address
 */
public record HttpCall(
    String method, URI uri, Map<String, List<String>> headers, Credentials credentials) {
  /** Returns the values of all headers with this name. */
  public List<String> header(String name) {
    return headers.getOrDefault(name.toLowerCase(Locale.ROOT), List.of());
  }
}
