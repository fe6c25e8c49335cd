package io.heddle.model.bgp;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The routes that {@code dynamic-routing-redistribute} can name. */
public enum RouteKind {
  CONNECTED,
  CONNECTED_AS_HOST,
  STATIC,
  NAT,
  LB;

  public static Optional<RouteKind> named(String word) {
    return Arrays.stream(values()).filter(kind -> kind.text().equals(word)).findFirst();
  }

  /** The word in the option. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
