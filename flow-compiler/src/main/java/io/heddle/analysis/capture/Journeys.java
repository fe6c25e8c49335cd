package io.heddle.analysis.capture;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.collect.LinkedHashMultiset;
import io.heddle.analysis.explain.Question;
import io.heddle.model.analysis.CaptureLimits;
import io.heddle.model.net.Address;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Pairs the copies of packets, and puts those of each packet into the order of its way. Copies
 * arrive in any order, so their points and TTLs tell it.
 */
final class Journeys {
  /** A packet at a point. Routers lower its TTL. */
  private record Seen(Point point, int ttl) {}

  private static final Comparator<Seen> ORDER =
      Comparator.comparingInt((Seen seen) -> -seen.ttl())
          .thenComparing(seen -> seen.point().kind());

  /**
   * A packet as it began.
   *
   * @param server the destination of a request, or the source of a reply
   * @param port the destination port of a request
   * @param size of the IP packet, in bytes
   * @param asks see {@link Frame#asks}
   */
  record Sent(
      boolean reply,
      Optional<Question.Protocol> protocol,
      Address server,
      int port,
      int size,
      boolean asks,
      boolean answers) {}

  /**
   * One packet's way.
   *
   * @param points from its beginning, as far as it has come
   */
  record Journey(Sent sent, List<Point> points, boolean arrived) {}

  /** The packets with one key. Some, such as repeated datagrams, are identical. */
  private static final class Copies {
    final List<Seen> seen = new ArrayList<>();
    final List<Sent> sent = new ArrayList<>(1);

    /** Whether a copy has reached a VM at an end while packets were followed. */
    boolean delivered;
  }

  private final Points points;
  private final Map<Long, Copies> byKey = new LinkedHashMap<>();
  private final Interner<Seen> places = Interners.newStrongInterner();
  private int followed;
  private int copies;
  private boolean fragments;

  Journeys(Points points) {
    this.points = points;
  }

  /**
   * Whether it follows no further packets. There is room for the remaining copies of the others.
   */
  boolean isFull() {
    return followed >= CaptureLimits.FOLLOWED_PACKETS
        || copies >= 10 * CaptureLimits.FOLLOWED_PACKETS;
  }

  /**
   * @param judged whether packets, or else replies, that begin now are followed
   */
  void add(long key, Point point, Frame frame, Predicate<Boolean> judged) {
    if (!frame.travels()) {
      return;
    }
    var packet = byKey.computeIfAbsent(key, _ -> new Copies());
    packet.seen.add(places.intern(new Seen(point, frame.ttl())));
    copies++;
    fragments |= frame.isFragment();
    packet.delivered |= point.kind() == Point.Kind.TO_VM && judged.test(false);
    boolean reply = !points.begin(false, point);
    if (points.begin(reply, point) && judged.test(reply)) {
      followed++;
      var server = reply ? frame.source() : frame.destination();
      packet.sent.add(
          new Sent(
              reply,
              frame.protocol(),
              server,
              frame.destinationPort(),
              frame.size(),
              frame.asks(),
              frame.answers()));
    }
  }

  /** Why the lack of packets or replies proves nothing; empty if it does. */
  Optional<String> doubt() {
    if (fragments) {
      return Optional.of("the packets are fragments, of which only the first ones are followed");
    } else if (byKey.values().stream().anyMatch(Journeys::isAmbiguous)) {
      return Optional.of("the replies look exactly like their packets");
    }
    return byKey.values().stream()
        .filter(packet -> packet.delivered && packet.seen.stream().noneMatch(this::begins))
        .findAny()
        .map(
            _ ->
                "packets have arrived by another way, such as another gateway; repeat the capture");
  }

  private boolean begins(Seen seen) {
    return points.begin(false, seen.point()) || points.begin(true, seen.point());
  }

  private static boolean isAmbiguous(Copies packet) {
    return packet.sent.stream().map(Sent::reply).distinct().count() > 1;
  }

  List<Journey> all() {
    var journeys = new ArrayList<Journey>();
    for (var packet : byKey.values()) {
      var left = LinkedHashMultiset.create(packet.seen);
      for (var sent : isAmbiguous(packet) ? List.<Sent>of() : packet.sent) {
        var way = way(sent.reply(), new LinkedHashSet<>(left.elementSet()));
        way.forEach(left::remove);
        if (!way.isEmpty()) {
          var passed = way.stream().map(Seen::point).toList();
          journeys.add(new Journey(sent, passed, points.end(sent.reply(), passed.getLast())));
        }
      }
    }
    return journeys;
  }

  /** Leaves out the copies that a flood has made elsewhere. */
  private List<Seen> way(boolean reply, Set<Seen> left) {
    var way = new ArrayList<Seen>();
    var next = first(left, seen -> points.begin(reply, seen.point()));
    while (next.isPresent()) {
      var now = next.get();
      way.add(now);
      left.remove(now);
      left.removeIf(seen -> seen.ttl() > now.ttl());
      next =
          points.end(reply, now.point())
              ? Optional.empty()
              : first(left, seen -> follows(seen.point(), now.point()))
                  // Some parts of a way have no points, such as direct routes.
                  .or(
                      () ->
                          first(
                              left,
                              seen ->
                                  seen.point().kind().entersHost()
                                      && !points.begin(reply, seen.point())))
                  .or(() -> first(left, seen -> points.end(reply, seen.point())));
    }
    return way;
  }

  private static boolean follows(Point next, Point now) {
    return now.kind().leavesHost()
        ? next.follows(now)
        : next.host().equals(now.host()) && !next.kind().entersHost();
  }

  private static Optional<Seen> first(Set<Seen> left, Predicate<Seen> wanted) {
    return left.stream().filter(wanted).min(ORDER);
  }
}
