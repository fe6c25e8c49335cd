package io.heddle.northbound.bgp;

import io.heddle.model.bgp.AddressFamily;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.bgp.Destination;
import io.heddle.model.bgp.Nlri;
import io.heddle.model.net.Community;
import io.heddle.northbound.bgp.wire.Message;
import io.heddle.northbound.bgp.wire.Message.Entry;
import io.heddle.northbound.bgp.wire.Path;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/** The routes of one peer (Adj-RIB-In). They outlast its sessions during a graceful restart. */
final class InboundRoutes {
  private final UUID peer;
  private final ReceivedRoutes all;
  private final Announcements own;

  /** The routes, by key and path identifier. */
  private final Set<Entry> entries = new HashSet<>();

  /** Those that the current session has not confirmed. */
  private final Set<Entry> stale = new HashSet<>();

  private PeerProfile settings;
  private boolean overflowed;

  InboundRoutes(UUID peer, PeerProfile settings, ReceivedRoutes all, Announcements own) {
    this.peer = peer;
    this.settings = settings;
    this.all = all;
    this.own = own;
  }

  int size() {
    return entries.size();
  }

  /** Whether routes were ignored because of the limit. */
  boolean hasOverflowed() {
    return overflowed;
  }

  /** Notes that the peer will send all routes again. */
  void expectAll() {
    overflowed = false;
  }

  /** Drops the routes that new settings do not allow. */
  void configure(PeerProfile now) {
    if (!now.transport().vrf().equals(settings.transport().vrf())) {
      clear();
    }
    settings = now;
    removeIf(entry -> !passes(entry.nlri()));
    removeIf(entry -> entries.size() > now.maxRoutes());
  }

  /**
   * @param identifier this member's BGP identifier
   */
  void apply(Message.Update update, int identifier) {
    update.withdrawn().forEach(entry -> remove(key(entry)));
    for (var reach : update.reached()) {
      boolean loop = isLoop(reach.path(), identifier);
      for (var entry : reach.entries()) {
        if (loop || !passes(entry.nlri()) || isOwn(destination(key(entry)), reach.path())) {
          remove(key(entry));
        } else {
          put(entry, reach.path());
        }
      }
    }
  }

  /** Drops own routes that have returned before this member compiled them. */
  void dropOwn(Set<Destination> announced) {
    for (var destination : announced) {
      for (var route : all.of(destination)) {
        if (route.peer().equals(peer) && isOwn(destination, route.path())) {
          remove(new Entry(destination.key(), route.pathId()));
        }
      }
    }
  }

  /** Keeps the routes of these families for now, and drops the others. */
  void markStale(Set<AddressFamily> kept) {
    retain(kept);
    stale.addAll(entries);
  }

  void retain(Set<AddressFamily> families) {
    removeIf(entry -> !families.contains(entry.nlri().family()));
  }

  void dropStale(Set<AddressFamily> families) {
    if (!stale.isEmpty()) {
      removeIf(entry -> families.contains(entry.nlri().family()) && stale.contains(entry));
    }
  }

  /**
   * Makes the stale routes of a family the last resort, unless they forbid it (RFC 9494 section
   * 4.2).
   */
  void demote(AddressFamily family) {
    for (var key : stale.stream().filter(key -> key.nlri().family() == family).toList()) {
      var destination = destination(key);
      for (var route : all.of(destination)) {
        if (!route.peer().equals(peer) || route.pathId() != key.pathId()) {
          continue;
        }
        if (route.path().has(Community.NO_LLGR)) {
          remove(key);
        } else {
          all.put(
              destination,
              new ReceivedRoutes.Received(
                  peer, key.pathId(), route.nlri(), route.path().with(Community.LLGR_STALE)));
        }
      }
    }
    all.publish();
  }

  void clear() {
    retain(Set.of());
  }

  private boolean isLoop(Path path, int identifier) {
    return path.asPath().contains(settings.transport().localAs())
        || path.originator().equals(OptionalInt.of(identifier));
  }

  /** A route reflector sends each member the routes of the others, with their identifiers. */
  private boolean isOwn(Destination destination, Path path) {
    return path.originator().isPresent()
        && own.of(destination).stream()
            .anyMatch(one -> one.attributes().nextHop().equals(path.attributes().nextHop()));
  }

  private boolean passes(Nlri nlri) {
    return nlri.subnet().map(settings.learnFilter()::passes).orElse(true);
  }

  private void put(Entry entry, Path path) {
    var key = key(entry);
    var destination = destination(key);
    if (!entries.contains(key)) {
      if (entries.size() >= settings.maxRoutes()) {
        overflowed = true;
        return;
      }
      // A change of a destination costs as much as it has paths.
      if (all.of(destination).stream().filter(route -> route.peer().equals(peer)).count()
          >= BgpLimits.NEXT_HOPS) {
        return;
      }
      entries.add(key);
    }
    stale.remove(key);
    all.put(destination, new ReceivedRoutes.Received(peer, entry.pathId(), entry.nlri(), path));
  }

  private void removeIf(Predicate<Entry> unwanted) {
    for (var key : List.copyOf(entries)) {
      if (unwanted.test(key)) {
        remove(key);
      }
    }
    all.publish();
  }

  private void remove(Entry key) {
    if (entries.remove(key)) {
      stale.remove(key);
      all.remove(destination(key), peer, key.pathId());
    }
  }

  private Destination destination(Entry key) {
    return new Destination(settings.transport().vrf(), key.nlri());
  }

  private static Entry key(Entry entry) {
    return new Entry(entry.nlri().key(), entry.pathId());
  }
}
