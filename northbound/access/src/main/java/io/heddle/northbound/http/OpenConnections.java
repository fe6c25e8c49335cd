package io.heddle.northbound.http;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps the connections of a listener within {@link HttpLimits}. It closes old connections instead
 * of refusing new ones, so that stalled clients lock no other client out. Only the listener's I/O
 * thread uses it.
 */
final class OpenConnections {
  /** In the order of their last response, or else of their arrival. */
  private final Set<HttpConnection> open = new LinkedHashSet<>();

  /** If that exceeds the limit, the address with the most connections loses one. */
  void add(HttpConnection connection) {
    open.add(connection);
    if (open.size() > HttpLimits.CONNECTIONS) {
      var counts = open.stream().collect(groupingBy(HttpConnection::client, counting()));
      Collections.min(
              open,
              Comparator.comparing((HttpConnection other) -> -counts.get(other.client()))
                  .thenComparing(HttpConnection::isAnswering))
          .abort();
    }
  }

  /** Makes room for the response of a connection, at the cost of the oldest unsent ones. */
  void responding(HttpConnection connection) {
    open.remove(connection);
    long unsent = open.stream().mapToLong(HttpConnection::unsent).sum();
    for (var other : List.copyOf(open)) {
      if (unsent > HttpLimits.UNSENT_BYTES && other.unsent() > 0) {
        unsent -= other.unsent();
        other.abort();
      }
    }
    open.add(connection);
  }

  /** Whether the bodies of requests exceed their limit. */
  boolean isFull() {
    return open.stream().mapToLong(HttpConnection::received).sum() > HttpLimits.UNANSWERED_BYTES;
  }

  void remove(HttpConnection connection) {
    open.remove(connection);
  }
}
