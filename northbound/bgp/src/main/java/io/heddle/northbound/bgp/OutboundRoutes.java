package io.heddle.northbound.bgp;

import com.google.common.hash.Hashing;
import io.heddle.model.bgp.AddressFamily;
import io.heddle.model.bgp.Announcement;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.bgp.Attributes;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.bgp.Destination;
import io.heddle.model.net.Address;
import io.heddle.model.net.Community;
import io.heddle.northbound.bgp.wire.Encoding;
import io.heddle.northbound.bgp.wire.Message.Entry;
import io.heddle.northbound.bgp.wire.Path;
import io.heddle.northbound.bgp.wire.UpdateWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a peer has got in one session (Adj-RIB-Out), and the destinations that may differ from that.
 * A slow peer gets only the newest routes of each, so it needs no queue.
 */
final class OutboundRoutes {
  /** Added to the metrics of a member that may be outdated, so that peers prefer the others. */
  static final long OUTDATED = 1_000_000;

  /** Destinations per batch. */
  private static final int BATCH = 2_000;

  private final Announcements announcements;
  private final PeerProfile.Transport transport;
  private final Encoding encoding;
  private final UpdateWriter writer;
  private final Map<Destination, List<Sent>> sent = new HashMap<>();
  private final Set<Destination> pending = new LinkedHashSet<>();

  /** Pending destinations that are sent even if the peer has them. */
  private final Set<Destination> requested = new HashSet<>();

  private PeerProfile.Export export;
  private boolean outdated;
  private int count;

  private record Sent(Entry entry, Attributes attributes) {}

  private record Group(AddressFamily family, Attributes attributes) {}

  OutboundRoutes(
      Announcements announcements, PeerProfile settings, Encoding encoding, boolean outdated) {
    this.announcements = announcements;
    this.transport = settings.transport();
    this.export = settings.export();
    this.encoding = encoding;
    this.outdated = outdated;
    this.writer = new UpdateWriter(encoding);
    changed(announcements.destinations());
  }

  int size() {
    return count;
  }

  boolean hasPending() {
    return !pending.isEmpty();
  }

  void changed(Set<Destination> destinations) {
    for (var destination : destinations) {
      if (destination.vrf().equals(transport.vrf())
          && encoding.families().contains(destination.key().family())) {
        pending.add(destination);
      }
    }
  }

  void configure(PeerProfile.Export now, boolean outdatedNow) {
    if (!now.equals(export) || outdatedNow != outdated) {
      // The local preference is not part of what is compared.
      if (now.localPreference() != export.localPreference()) {
        requested.addAll(sent.keySet());
      }
      export = now;
      outdated = outdatedNow;
      changed(announcements.destinations());
    }
  }

  /** Sends all routes of a family again. */
  void refresh(AddressFamily family) {
    sent.keySet().stream().filter(to -> to.key().family() == family).forEach(requested::add);
    pending.addAll(requested);
  }

  /** Returns the updates for some pending destinations. New routes precede withdrawals. */
  List<byte[]> next() {
    var reached = new LinkedHashMap<Group, List<Entry>>();
    var withdrawn = new EnumMap<AddressFamily, List<Entry>>(AddressFamily.class);
    var some = pending.iterator();
    for (int i = 0; i < BATCH && some.hasNext(); i++) {
      compare(some.next(), reached, withdrawn);
      some.remove();
    }
    var messages = new ArrayList<byte[]>();
    reached.forEach(
        (group, entries) ->
            messages.addAll(writer.announce(group.family(), path(group.attributes()), entries)));
    withdrawn.forEach((family, entries) -> messages.addAll(writer.withdraw(family, entries)));
    return messages;
  }

  private void compare(
      Destination destination,
      Map<Group, List<Entry>> reached,
      Map<AddressFamily, List<Entry>> withdrawn) {
    var family = destination.key().family();
    var before = sent.getOrDefault(destination, List.of());
    var after = wanted(destination);
    boolean again = requested.remove(destination);
    for (var route : after) {
      if (again || !before.contains(route)) {
        reached
            .computeIfAbsent(new Group(family, route.attributes()), group -> new ArrayList<>())
            .add(route.entry());
      }
    }
    for (var route : before) {
      if (after.stream().noneMatch(other -> other.entry().pathId() == route.entry().pathId())) {
        withdrawn.computeIfAbsent(family, same -> new ArrayList<>()).add(route.entry());
      }
    }
    count += after.size() - before.size();
    sent.compute(destination, (same, old) -> after.isEmpty() ? null : after);
  }

  /** One route for each next hop, or without ADD-PATH only the best one. */
  private List<Sent> wanted(Destination destination) {
    var family = destination.key().family();
    if (!destination.key().subnet().map(export.filter()::passes).orElse(true)) {
      return List.of();
    }
    boolean several = encoding.withPathIds().contains(family);
    var routes = new ArrayList<Sent>(1);
    var nextHops = new HashSet<Address>();
    var ids = new HashSet<Integer>();
    for (var one : preferredFirst(destination)) {
      var nextHop = one.attributes().nextHop();
      if (routes.size() < (several ? BgpLimits.NEXT_HOPS : 1)
          && encoding.allows(family, nextHop)
          && nextHops.add(nextHop)) {
        // The same after a restart, so that the route replaces its stale predecessor.
        int id = several ? (int) (mix(nextHop, 0) >>> 32) : 0;
        while (!ids.add(id)) {
          id++;
        }
        routes.add(new Sent(new Entry(one.nlri(), id), exported(one.attributes())));
      }
    }
    return List.copyOf(routes);
  }

  /** Of equal routes, each destination prefers another one, which spreads the load. */
  private List<Announcement> preferredFirst(Destination destination) {
    var all = announcements.of(destination);
    if (all.size() < 2) {
      return all;
    }
    int seed = destination.key().toString().hashCode();
    return all.stream()
        .sorted(
            Comparator.<Announcement>comparingLong(one -> one.attributes().metric())
                .thenComparingLong(one -> mix(one.attributes().nextHop(), seed))
                .thenComparing(Announcement::source))
        .toList();
  }

  private static long mix(Address address, int seed) {
    return Hashing.murmur3_128(seed).hashBytes(address.bytes()).asLong();
  }

  private Attributes exported(Attributes own) {
    var tagged = export.communities().isEmpty() ? own : own.withCommunities(export.communities());
    return outdated ? tagged.withMetric(own.metric() + OUTDATED) : tagged;
  }

  private Path path(Attributes attributes) {
    // Peers need no policy to honour a shutdown in internal BGP (RFC 8326 section 4.2).
    boolean shutdown = attributes.communities().contains(Community.GRACEFUL_SHUTDOWN);
    return transport.internal()
        ? Path.internal(attributes, shutdown ? 0 : export.localPreference())
        : Path.external(attributes, transport.localAs());
  }
}
