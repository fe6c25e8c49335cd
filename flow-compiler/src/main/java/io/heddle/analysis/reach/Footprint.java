package io.heddle.analysis.reach;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Sets;
import io.heddle.analysis.reach.AccessDifference.Ends;
import io.heddle.analysis.reach.Profile.OfRouter;
import io.heddle.analysis.reach.network.EndDecisions;
import io.heddle.analysis.reach.network.Party;
import io.heddle.analysis.reach.network.Rewrites;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.analysis.reach.sets.PacketSpace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The connections about which a router, or the port at one end, decides differently after a change.
 * A connection whose fate is not decided may change only if it is among them.
 */
final class Footprint {
  /** Number of translations on the way of one packet that are followed. */
  private static final int TRANSLATIONS = 4;

  /**
   * One place that decides differently.
   *
   * @param packets the first packets of the connections, as their clients send them
   * @param clients the parties whose connections as clients may pass that place
   * @param replies whether the place also decides about replies
   */
  private record Mark(PacketSet packets, Set<Party> clients, Set<Party> servers, boolean replies) {}

  private final ChangeScope scope;
  private final PacketSpace space;
  private final Set<Rewrites> translations = Sets.newIdentityHashSet();
  private final List<Mark> marks = new ArrayList<>();
  private final ListMultimap<Party, Mark> byClient = ArrayListMultimap.create();
  private final ListMultimap<Party, Mark> byServer = ArrayListMultimap.create();

  /**
   * @param earlier the decisions at the parties whose rows have changed, before the change
   */
  Footprint(
      Profile before,
      Profile after,
      ChangeScope scope,
      Map<Party, EndDecisions> earlier,
      Map<Party, EndDecisions> later) {
    this.scope = scope;
    this.space = after.outsideSources().space();
    for (var profile : List.of(before, after)) {
      profile.switches().values().forEach(in -> translations.add(in.services()));
      for (var router : profile.routers().values()) {
        translations.addAll(router.destinations());
        translations.addAll(router.sources());
      }
    }
    later.forEach((party, is) -> markEnd(party, earlier.get(party), is));
    for (var uuid :
        new TreeSet<>(Sets.intersection(before.routers().keySet(), after.routers().keySet()))) {
      var was = before.routers().get(uuid);
      var is = after.routers().get(uuid);
      if (!was.equals(is)) {
        var places = Sets.union(inside(uuid, before), inside(uuid, after));
        var near = scope.parties(places);
        var packets = differ(was.sets(), is.sets()).or(differ(was.replies(), is.replies()));
        mark(packets, near, near, true);
        // Only the address of another router can come in by an inner port, and lead outside.
        if (Sets.intersection(places, after.routers().keySet()).size() > 1) {
          mark(differ(was.strays(), is.strays()), near, Set.of(), true);
        }
      }
    }
  }

  /** The pairs between which the marked connections may be. */
  Stream<Ends> pairs(boolean replies) {
    return marks.stream().filter(mark -> mark.replies() || !replies).flatMap(this::pairs);
  }

  /** Whether a place decides differently about connections of a party, wherever they go. */
  boolean marksClient(Party party) {
    return byClient.containsKey(party);
  }

  /** The marked connections between two parties. */
  PacketSet between(Ends ends, boolean replies) {
    return space.union(
        Stream.concat(byClient.get(ends.from()).stream(), byServer.get(ends.to()).stream())
            .filter(mark -> mark.replies() || !replies)
            .map(Mark::packets)
            .distinct()
            .toList());
  }

  private Stream<Ends> pairs(Mark mark) {
    // Each end by itself, because a NAT rule marks all packets from an address, and all to one.
    var asClients =
        mark.clients().stream()
            .flatMap(
                from ->
                    scope
                        .receivers(mark.packets().and(scope.addresses(from, HeaderField.SOURCE)))
                        .stream()
                        .map(to -> new Ends(from, to)));
    var asServers =
        mark.servers().stream()
            .flatMap(
                to ->
                    scope
                        .senders(
                            mark.packets()
                                .and(untranslated(scope.addresses(to, HeaderField.DESTINATION))))
                        .stream()
                        .map(from -> new Ends(from, to)));
    return Stream.concat(asClients, asServers)
        .filter(ends -> scope.stays(ends.from()) && scope.stays(ends.to()));
  }

  private void markEnd(Party party, EndDecisions was, EndDecisions is) {
    if (scope.stays(party)) {
      var one = Set.of(party);
      mark(differ(was.sending(), is.sending()), one, Set.of(), false);
      mark(differ(was.receiving(), is.receiving()), Set.of(), one, false);
      mark(differ(was.asClient(), is.asClient()), one, Set.of(), true);
      mark(differ(was.asServer(), is.asServer()), Set.of(), one, true);
    }
  }

  private PacketSet differ(Map<Object, PacketSet> was, Map<Object, PacketSet> is) {
    return ChangeScope.difference(was, is, space);
  }

  private void mark(PacketSet packets, Set<Party> clients, Set<Party> servers, boolean replies) {
    if (!packets.isEmpty()) {
      var sent = untranslated(packets);
      var mark =
          new Mark(
              sent,
              clients.size() > 1 ? Sets.intersection(scope.senders(sent), clients) : clients,
              servers.size() > 1 ? Sets.intersection(scope.receivers(sent), servers) : servers,
              replies);
      marks.add(mark);
      mark.clients().forEach(party -> byClient.put(party, mark));
      mark.servers().forEach(party -> byServer.put(party, mark));
    }
  }

  /** Adds the packets that any translations turn into these. */
  private PacketSet untranslated(PacketSet packets) {
    var all = packets;
    var added = packets;
    for (int i = 0; i < TRANSLATIONS && !added.isEmpty(); i++) {
      var earlier = new ArrayList<PacketSet>();
      var addresses =
          Map.of(
              HeaderField.SOURCE, added.only(HeaderField.SOURCE),
              HeaderField.DESTINATION, added.only(HeaderField.DESTINATION));
      // Most marks have all sources already, so the SNAT of other tenants can add nothing.
      var missing =
          Map.of(
              HeaderField.SOURCE,
              added.withSome(HeaderField.SOURCE).withSome(HeaderField.SOURCE_PORT).minus(all),
              HeaderField.DESTINATION,
              added
                  .withSome(HeaderField.DESTINATION)
                  .withSome(HeaderField.DESTINATION_PORT)
                  .minus(all));
      for (var table : translations) {
        if (table.targets().overlaps(addresses.get(table.field()))
            && table.selected().overlaps(missing.get(table.field()))) {
          earlier.add(table.leadingTo(added));
        }
      }
      added = space.union(earlier).minus(all);
      all = all.or(added);
    }
    return all;
  }

  /** The switches behind a router, and behind the routers that it is connected with inside. */
  private static Set<UUID> inside(UUID router, Profile profile) {
    var places = new HashSet<>(profile.routers().get(router).inside());
    for (int known = -1; known != places.size(); ) {
      known = places.size();
      profile.routers().values().stream()
          .map(OfRouter::inside)
          .filter(others -> !Collections.disjoint(others, places))
          .forEach(places::addAll);
    }
    return places;
  }
}
