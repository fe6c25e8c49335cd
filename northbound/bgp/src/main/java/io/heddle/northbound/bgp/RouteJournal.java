package io.heddle.northbound.bgp;

import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.bgp.Destination;
import io.heddle.northbound.bgp.message.RouteChanges;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * This member's destinations in the order of their last change, also those without routes. Another
 * member that knows a position gets all that it lacks, however many messages were lost.
 */
final class RouteJournal {
  /** Messages are small, because they share the connection and a thread with heartbeats. */
  private static final int MESSAGE_BYTES = 32 * 1024;

  private final long id;
  private final MemberRoutes own;
  private final NavigableMap<Long, Destination> changes = new TreeMap<>();
  private final Map<Destination, Long> positions = new HashMap<>();
  private long latest;
  private long messages;

  RouteJournal(long id, MemberRoutes own) {
    this.id = id;
    this.own = own;
    own.destinations().forEach(this::changed);
  }

  long id() {
    return id;
  }

  long latest() {
    return latest;
  }

  /** Whether it has so many withdrawn destinations that a new journal should replace it. */
  boolean isWasteful() {
    return changes.size() - own.destinations().size() > BgpLimits.LEARNED_ROUTES;
  }

  void changed(Destination destination) {
    Long position = ++latest;
    var before = positions.put(destination, position);
    if (before != null) {
      changes.remove(before);
    }
    changes.put(position, destination);
  }

  /** Returns a message with the first changes after a position. */
  RouteChanges after(long position) {
    var message =
        RouteChanges.newBuilder()
            .setJournal(id)
            .setNumber(++messages)
            .setAfter(position)
            .setUpTo(position)
            .setLatest(latest)
            .addAllSessions(own.sessions());
    var routes = new RouteMessages(message);
    for (var change : changes.tailMap(position, false).entrySet()) {
      if (routes.bytes() >= MESSAGE_BYTES) {
        break;
      }
      routes.add(change.getValue(), own.of(change.getValue()));
      message.setUpTo(change.getKey());
    }
    return message.build();
  }
}
