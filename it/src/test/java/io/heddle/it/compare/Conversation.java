package io.heddle.it.compare;

import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * A request, and the reply of the machine that gets it.
 *
 * @param traits what the client, the destination and their routers are, for {@link
 *     KnownDifferences}
 */
record Conversation(Machine client, Datagram request, Set<Trait> traits) {
  /** A packet that a machine got, with its own MAC address as the destination. */
  record Arrival(String machine, Datagram datagram) {
    @Override
    public String toString() {
      return machine + " gets " + datagram.text();
    }
  }

  /** What arrived in one conversation: requests first. */
  record Course(List<Arrival> arrivals) {
    Course {
      var order = Comparator.<Arrival, Boolean>comparing(arrival -> arrival.datagram().reply());
      arrivals = arrivals.stream().sorted(order.thenComparing(Arrival::toString)).toList();
    }

    List<Arrival> requests() {
      return arrivals.stream().filter(arrival -> !arrival.datagram().reply()).toList();
    }

    @Override
    public String toString() {
      return arrivals.isEmpty()
          ? "nothing arrives"
          : String.join("; ", arrivals.stream().map(Arrival::toString).toList());
    }
  }

  /** Whether the client got exactly one reply, which fits its request. */
  boolean succeeds(Course course) {
    var replies = course.arrivals().stream().filter(arrival -> arrival.datagram().reply());
    return replies.toList().equals(List.of(new Arrival(client.name(), request.answer())));
  }

  /** The same from the next port, so that it is another connection. */
  Conversation again() {
    return new Conversation(client, request.from(request.sourcePort() + 1), traits);
  }

  @Override
  public String toString() {
    return client.name() + " sends " + request.text();
  }
}
